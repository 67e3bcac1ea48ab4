import { withoutHints } from '#grader/next/hint-tag';
import { assert } from '#kit/assert';

import { checkStub } from './check-stub';
import { UnstubbableReference } from './errors';
import { stubFile } from './stub-file';

/**
 * The stub of a file of a solution, with the hints of its doc comments. An independent check has found no code in it.
 *
 * @throws UnstubbableReference if the file has a construct that no stub can be made from
 */
export function checkedStub(part: string, text: string): string {
  const stub = stubFile(part, text);
  refuseMisplacedTags(stub);
  const complaints = checkStub(stub);
  assert(complaints.length === 0, `the stub contains more than it should: ${complaints.join('; ')}`);
  return stub;
}

/** Throws if a hint would stay in the plain stub, or if a tag of the contract would be removed with a hint. */
function refuseMisplacedTags(stub: string): void {
  const stray = /^.*@hint\b.*$/m.exec(withoutHints(stub))?.[0];
  if (stray !== undefined)
    throw new UnstubbableReference(`put @hint on a line of its own in a doc comment, not in "${stray.trim()}"`);
  const late = /@hint\b(?:(?!\*\/)[^])*?\* (@(?:given|param|returns|throws))\b/.exec(stub)?.[1];
  if (late !== undefined) throw new UnstubbableReference(`move ${late} before @hint, which ends a doc comment`);
}
