/** The causes of a failure that deleted code can explain. This file does not import the compiler. */
import type { Cause, CauseKind } from '#harness/verdict/cause';

const KINDS: readonly CauseKind[] = ['missing file', 'missing export', 'missing function', 'programming error'];

/** Whether a test has failed because it missed a file or a declaration with a known name. */
export function isMissedName(cause: Cause | undefined): cause is Cause & { readonly name: string } {
  return cause?.name !== undefined && KINDS.includes(cause.kind);
}
