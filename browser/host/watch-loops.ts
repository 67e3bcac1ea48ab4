import type { Node } from 'acorn';

import { LOOPS, childrenOf, parseCode } from '#grader/run/explain/find-loop';
import type { StackFrame } from '#harness/workers/pool/protocol';

/**
 * Code that does not pause for this time is in a loop. Real time: the thread runs only code that was stopped before.
 */
const SPIN_MS = 2_000;
const PAUSE_CHECK_MS = 100;
/** The clock is read once in so many rounds. */
const ROUNDS = 16;

/** `code` with a call at the beginning of each round of each loop. All lines stay on their lines. */
export function withRounds(code: string, call: string): string {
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
  // Stable: what an outer loop inserts at a place comes before the text of an inner one, except for an end, which has
  // no order.
  insertions.sort(([left], [right]) => left - right);
  let result = '';
  let end = 0;
  for (const [at, text] of insertions) {
    result += code.slice(end, at) + text;
    end = at;
  }
  return result + code.slice(end);
}

/**
 * A function for `withRounds` that reports once where the code is if it does not pause. Nobody outside can see where a
 * thread of a browser is, but the thread can send a message while it spins.
 */
export function spinReporter(report: (stack: readonly StackFrame[]) => void): () => void {
  let pausedAt = performance.now();
  let rounds = 0;
  let isReported = false;
  setInterval(() => (pausedAt = performance.now()), PAUSE_CHECK_MS);
  return () => {
    if (isReported || ++rounds % ROUNDS !== 0 || performance.now() - pausedAt < SPIN_MS) return;
    isReported = true;
    report(readStack(new Error().stack ?? '').slice(1));
  };
}

const CHROMIUM_FRAME = /^\s*at (?:(?:async )?(?<name>.*) \()?(?<file>.+?):(?<line>\d+):(?<column>\d+)\)?$/;
/** Of Firefox and Safari. */
const OTHER_FRAME = /^(?<name>[^@]*)@(?<file>.+?):(?<line>\d+):(?<column>\d+)$/;

export function readStack(stack: string): readonly StackFrame[] {
  return stack.split('\n').flatMap((text) => {
    const { name, file, line, column } = (CHROMIUM_FRAME.exec(text) ?? OTHER_FRAME.exec(text))?.groups ?? {};
    return file === undefined
      ? []
      : [{ name: name || '(anonymous)', file, line: Number(line), column: Number(column) }];
  });
}
