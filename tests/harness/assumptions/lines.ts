import type { Chatter, Line, Sent } from './chatter';

/**
 * The gap that counts as silence on a link, in virtual milliseconds. A fault that silences a link lasts at least 10 ms.
 */
const SILENCE = 6;

/**
 * The maximum latency of a message, in virtual milliseconds: 100 from a delay, 100 from reordering, 50 from a slow
 * store, and a margin.
 */
export const LATEST = 260;

/** All ordered pairs of stores: one pair per direction of each link. */
export function pairsOf(storeCount: number): (readonly [from: number, to: number])[] {
  const ids = Array.from({ length: storeCount }, (_, i) => i + 1);
  return ids.flatMap((from) => ids.filter((to) => to !== from).map((to) => [from, to] as const));
}

/** All sequences of `length` successive messages. */
export function runsOf(line: Line, length: number): Line[] {
  return line.slice(length - 1).map((_, i) => line.slice(i, i + length));
}

export function isLost({ receivedAt }: Sent): boolean {
  return receivedAt.length === 0;
}

/** Whether store `to` receives messages from store `from` without a gap from `start` to `end`. */
export function isNeverSilent(
  chatter: Chatter,
  [from, to]: readonly [number, number],
  start: number,
  end: number,
): boolean {
  const times = chatter
    .line(from, to)
    .flatMap(({ receivedAt }) => receivedAt)
    .filter((at) => at >= start && at <= end);
  const all = [start, ...times.sort((left, right) => left - right), end];
  return all.every((at, i) => i === 0 || at - all[i - 1]! <= SILENCE);
}

export function staysUp(chatter: Chatter, store: number, start: number, end: number): boolean {
  return chatter.restarts(store).every((at) => at < start || at > end);
}
