import type { TestOrigin } from '#grader/catalogue/graded-test';
import { describeUnawaited } from '#grader/lab/unawaited';
import { nodesAround, parseCode } from '#grader/run/explain/find-loop';
import type { UnawaitedCall } from '#harness/scenario/context';
import { stackOf } from '#harness/simulation/failure-from';
import type { PrintedFrame } from '#harness/trace/stack-frame';
import { type Failure, MISTAKE_IN_TEST } from '#harness/verdict/verdict';

/**
 * A test that forgets an `await` checks too early, so it can fail a correct solution that is slower than its author's.
 * Therefore a violation has no verdict if the test has dropped a promise of the API before. Only the test's code tells
 * a dropped promise from one that is stored for later, or that `void` sends to the background.
 *
 * @returns the failure that replaces `failure`, for `mistakeInTest`; `undefined` if there is none
 */
export function forgottenAwait(
  origin: TestOrigin | undefined,
  failure: Failure,
  unawaited: readonly UnawaitedCall[] = [],
): Failure | undefined {
  if (origin === undefined || failure.verdict !== 'violation') return undefined;
  // A loop can make hundreds of calls at one place.
  for (const call of new Map(unawaited.map((each) => [each.origin.stack, each])).values()) {
    const stack = stackOf(call.origin);
    const frame = stack.find((each) => origin.codeOf(each) !== undefined);
    if (frame !== undefined && isWholeStatement(origin.codeOf(frame)!, frame))
      return { verdict: 'unknown', property: MISTAKE_IN_TEST, message: describeUnawaited(call), stack };
  }
  return undefined;
}

/** Whether the call at a frame is a statement of its own. */
function isWholeStatement(code: string, { line, column = 1 }: PrintedFrame): boolean {
  const around = nodesAround(parseCode(code), { line, column: column - 1 }).map(({ type }) => type);
  const outside = around.slice(0, around.lastIndexOf('CallExpression'));
  return outside.findLast((type) => type !== 'ChainExpression') === 'ExpressionStatement';
}
