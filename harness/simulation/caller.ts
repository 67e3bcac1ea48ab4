import { textOf } from '#harness/simulation/failure-from';

/** The maximum number of stack frames in the description of a caller. */
const NAMED_MAX = 2;

/** Matches the paths of the harness and the grader, whose stack frames are skipped. */
const OURS = /[\\/](harness|grader)[\\/]/;

/**
 * Describes the code that called the currently running method of a simulated interface, such as the engine: `applyRead
 * (apply.ts:33), called by applyCommitted (apply.ts:20)`. Empty if the stack has no such frame.
 */
export function callerOfInterface(): string {
  const frames = textOf(new Error('to see the stack')).split('\n').slice(1);
  const named = frames
    .filter((frame) => !OURS.test(frame))
    .map(nameOf)
    .filter((name) => name !== '');
  return named.slice(0, NAMED_MAX).join(', called by ');
}

function nameOf(frame: string): string {
  const [, name = 'a function', place = ''] = /at (?:async )?(?:(.*?) \()?.*?([^\\/(]+\.ts:\d+)/.exec(frame) ?? [];
  return place === '' ? '' : `${name} (${place})`;
}

/**
 * The innermost source line of the solution on the current stack: `{ line: 'labs/lab2a/replicate.ts:40' }`. Empty if
 * the stack has no frame of the solution.
 */
export function lineOfSolution(): { readonly line?: string } {
  const [line] = /(?:labs|reference)\/lab\w+\/[^\s():]+\.ts:\d+/.exec(textOf(new Error('to see the stack'))) ?? [];
  return line === undefined ? {} : { line };
}
