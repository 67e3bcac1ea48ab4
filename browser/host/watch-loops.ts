import { type Node, getLineInfo } from 'acorn';

import { LOOPS, parseCode } from '#grader/run/explain/find-loop';
import { stackFramesIn, standardStack } from '#harness/trace/stack-frame';
import type { CodePlace } from '#harness/workers/loader/code-place';
import { childrenOf } from '#harness/workers/loader/syntax-tree';
import type { StackFrame } from '#harness/workers/pool/protocol';

/**
 * Code that does not yield for this long is considered to be in an endless loop. Wall-clock time is good enough,
 * because this thread only reruns code that has already stalled once.
 */
export const SPIN_MS = 2_000;
const PAUSE_CHECK_MS = 100;
/** The clock is read only once in this many loop iterations. */
const ROUNDS = 16;

/** Inserts `call` at the start of each loop iteration in `code`. Line numbers are preserved. */
export function withRounds(code: string, call: string): string {
  let result = '';
  let end = 0;
  for (const [at, text] of insertionsInto(code, call)) {
    result += code.slice(end, at) + text;
    end = at;
  }
  return result + code.slice(end);
}

/** Maps a place in the result of `withRounds` to its place in `code`. */
export function placesWithoutRounds(code: string, call: string): (place: CodePlace) => CodePlace {
  const inserted = insertionsInto(code, call).map(([at, { length }]) => ({ ...getLineInfo(code, at), length }));
  return ({ line, column }) => {
    for (const one of inserted) if (one.line === line && one.column < column) column -= one.length;
    return { line, column };
  };
}

function insertionsInto(code: string, call: string): (readonly [at: number, text: string])[] {
  const insertions: (readonly [at: number, text: string])[] = [];
  const visit = (node: Node): void => {
    if (LOOPS.test(node.type)) {
      const { body } = node as Node & { body: Node };
      if (body.type === 'BlockStatement') insertions.push([body.start + 1, `${call};`]);
      else insertions.push([body.start, `{${call};`], [body.end, '}']);
    }
    childrenOf(node).forEach(visit);
  };
  visit(parseCode(code));
  // The sort is stable, so at the same position, an outer loop's insertion comes before an inner loop's. For closing
  // insertions, the order does not matter.
  return insertions.sort(([left], [right]) => left - right);
}

/**
 * A counter of events for `SimulationOptions.beats` that calls `sendHeartbeat` while it grows, at most once per
 * interval. No timer fires during a simulated run, so a long run would otherwise look like an endless loop.
 */
export function eventCounter(intervalMs: number, sendHeartbeat: () => void): Record<number, number> {
  let events = 0;
  let sentAt = performance.now();
  return {
    get 0(): number {
      return events;
    },
    set 0(count: number) {
      events = count;
      if (performance.now() - sentAt < intervalMs) return;
      sentAt = performance.now();
      sendHeartbeat();
    },
  };
}

/**
 * Returns a function for each loop iteration, which says for how many milliseconds the code has neither yielded nor
 * reached another event. To save time, it says 0 in most iterations.
 *
 * @param beats see `eventCounter`
 */
export function spinClock(beats: Record<number, number>): () => number {
  let pausedAt = performance.now();
  let events = beats[0];
  let rounds = 0;
  setInterval(() => (pausedAt = performance.now()), PAUSE_CHECK_MS);
  return () => {
    if (++rounds % ROUNDS !== 0) return 0;
    if (beats[0] !== events) [events, pausedAt] = [beats[0], performance.now()];
    return performance.now() - pausedAt;
  };
}

/**
 * A callback for `withRounds` that reports the stack of an endless loop once. A browser thread's stack cannot be
 * inspected from outside, but the thread can send a message while it spins.
 */
export function spinReporter(
  beats: Record<number, number>,
  report: (stack: readonly StackFrame[]) => void,
): () => void {
  const spinningMs = spinClock(beats);
  let isReported = false;
  return () => {
    if (isReported || spinningMs() < SPIN_MS) return;
    isReported = true;
    report(readStack(new Error().stack ?? '').slice(1));
  };
}

export function readStack(stack: string): readonly StackFrame[] {
  return stackFramesIn(standardStack(stack, '')).map(({ name, file, line, column = 1 }) => ({
    name: name || '(anonymous)',
    file,
    line,
    column,
  }));
}
