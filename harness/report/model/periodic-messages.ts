/**
 * Finds the periodic messages of a protocol that the report does not know. Their names say nothing: a heartbeat may be
 * an `append` without entries, and a `heartbeat` may carry entries. So they are recognized by rhythm and content.
 */
import type { SentMessage } from '#harness/report/model/messages';
import type { RunModel } from '#harness/report/model/run-model';

/**
 * The factor by which neighbouring intervals of a rhythm may differ. Equal messages may have a random timer. Messages
 * with a counter must be more regular, because a series of elections also looks like that.
 */
const JITTER = { equal: 2, counted: 1.25 };

type Traffic = Pick<RunModel, 'steps' | 'transmissions' | 'messages'> & { report: Pick<RunModel['report'], 'events'> };

/**
 * The numbers of the messages that repeat the previous message of their type and link in a steady rhythm, and of the
 * unchanged answers to them. The first message of a series is not among them, nor is one that accompanies a write.
 */
export function periodicMessages(run: Traffic): ReadonlySet<number> {
  const { events } = run.report;
  const writing = new Set(run.steps.filter((_, index) => events[index]!.kind === 'write'));
  const arrivals = run.transmissions.filter(({ end }) => end === 'received');
  const receivedIn = new Map(arrivals.map(({ message, endIndex }) => [run.steps[endIndex!]!, message]));
  const stored = new Set([...receivedIn].filter(([step]) => writing.has(step)).map(([, { number }]) => number));
  const places = placesInSeries(run.messages.values());
  const periodic = new Set<number>();
  for (const message of run.messages.values()) {
    const step = run.steps[message.sentIndex]!;
    const { series, index } = places.get(message)!;
    const repetition = repetitionAt(series, index);
    if (repetition === undefined || writing.has(step) || stored.has(message.number)) continue;
    const cause = receivedIn.get(step);
    const isPeriodic = cause === undefined ? hasRhythm(series, index, JITTER[repetition]) : periodic.has(cause.number);
    if (isPeriodic) periodic.add(message.number);
  }
  return periodic;
}

/** The place of each message among those with the same sender, receiver and type. */
function placesInSeries(messages: Iterable<SentMessage>): Map<SentMessage, { series: SentMessage[]; index: number }> {
  const all = new Map<string, SentMessage[]>();
  const places = new Map<SentMessage, { series: SentMessage[]; index: number }>();
  for (const message of messages) {
    const key = `${message.from}\n${message.to}\n${message.type}`;
    const series = all.get(key) ?? [];
    all.set(key, series);
    places.set(message, { series, index: series.push(message) - 1 });
  }
  return places;
}

/**
 * How a message repeats the previous one. `counted` means that they differ only in numbers that also changed the time
 * before, such as a round or a time.
 */
function repetitionAt(series: readonly SentMessage[], index: number): keyof typeof JITTER | undefined {
  const [first, second, third] = [index - 2, index - 1, index].map((i) => series[i]);
  if (second?.summary === third!.summary) return 'equal';
  if (first === undefined || second === undefined) return undefined;
  const changed = changedNumbers(second, third!);
  return changed !== '' && changed === changedNumbers(first, second) ? 'counted' : undefined;
}

/** The positions of the numbers in which the values of two messages differ. Empty if they differ in anything else. */
function changedNumbers({ values: before = [] }: SentMessage, { values: after = [] }: SentMessage): string {
  const changed = [...after.keys()].filter((i) => after[i] !== before[i]);
  const areNumbers = changed.every((i) => typeof before[i] === 'number' && typeof after[i] === 'number');
  return areNumbers && before.length === after.length ? changed.join() : '';
}

/** Whether the interval before a message is about as long as the previous or the next one. */
function hasRhythm(series: readonly SentMessage[], index: number, jitter: number): boolean {
  const intervalBefore = (i: number): number => (series[i]?.sentAt ?? NaN) - (series[i - 1]?.sentAt ?? NaN);
  const own = intervalBefore(index);
  const isSimilar = (other: number): boolean => other <= own * jitter && own <= other * jitter;
  return own > 0 && (isSimilar(intervalBefore(index - 1)) || isSimilar(intervalBefore(index + 1)));
}
