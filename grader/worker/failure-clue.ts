/** Marks the line of the solution that threw an error, lacks an `await`, or opened a reader that stayed open. */
import type { Clue, Place } from '#harness/report/story/clue';
import type { PrintedFrame } from '#harness/trace/stack-frame';
import { type CauseKind, type Diagnosis, throwingFrame } from '#harness/verdict/cause';
import { showPath } from '#harness/workers/loader/show-path';
import { withSlashes } from '#server/system/paths';

import { callInSource, functionInSource } from './call-in-source';

/** Apart from a throw, the other causes get no mark, because their stack may show only correct code. */
const CLAIMS = new Map<CauseKind, string>([
  ['missing await', 'Nothing awaits this call.'],
  ['open reader', 'This line opened a reader that was never closed.'],
  ['open iterator', 'This line opened an iterator that was never closed.'],
]);

/**
 * @param failure as `studentView` returns it, so that its stack has only frames of the solution
 * @param partFolder the solution's folder of the test's part
 */
export function failureClue({ cause, stack = [] }: Diagnosis, partFolder?: string): Clue | undefined {
  const refused = cause?.kind === 'uncaught error' && partFolder !== undefined && refusedCall(stack, partFolder);
  if (refused) return refused;
  const claim = throwingFrame({ cause, stack }) ? 'The error came from this line.' : cause && CLAIMS.get(cause.kind);
  if (claim === undefined || stack.length === 0) return undefined;
  const isLeak = cause?.kind === 'open reader' || cause?.kind === 'open iterator';
  const at = isLeak ? stack.findIndex((frame, i) => i === stack.length - 1 || !leavesItToCaller(frame)) : 0;
  const [place, ...outer] = stack.slice(at).map(placeOf);
  const caller = outer.find((each) => each.function !== place!.function || each.file !== place!.file);
  const through = at === 0 ? '' : ` It calls \`${placeOf(stack[at - 1]!).function}\`.`;
  return { kind: 'fact', claim: claim + through, place: place!, ...(caller !== undefined && { caller }) };
}

/**
 * An error with a code belongs to the interface of a function. So if an earlier part throws one, the mistake is in the
 * line of this part that made the call, or did not catch the error.
 */
function refusedCall(stack: readonly PrintedFrame[], partFolder: string): Clue | undefined {
  const at = stack.findIndex(({ file }) => withSlashes(file).startsWith(`${withSlashes(showPath(partFolder))}/`));
  if (at <= 0) return undefined;
  const claim = `This line calls \`${placeOf(stack[at - 1]!).function}\`, which threw the error.`;
  return { kind: 'fact', claim, place: placeOf(stack[at]!) };
}

/** A one-line helper does what its caller has decided. A caller that receives a reader or a generator must end it. */
function leavesItToCaller(frame: PrintedFrame): boolean {
  const { isOneLineHelper = false, cleansUpLater = false } = functionInSource(frame) ?? {};
  return isOneLineHelper || cleansUpLater || callInSource(frame)?.isReturned === true;
}

function placeOf(frame: PrintedFrame): Place {
  return { file: frame.file, line: frame.line, function: functionInSource(frame)?.name ?? frame.method };
}
