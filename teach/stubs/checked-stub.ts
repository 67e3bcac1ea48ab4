import { withoutHints } from '#grader/next/hint-tag';

import { codeInStub } from './check-stub';
import { lineWith, unstubbable } from './errors';
import { stubFile } from './stub-file';

/**
 * The stub of a file of a solution, with the hints of its doc comments. An independent check has found no code in it.
 *
 * @throws UnstubbableReference if the file has a construct that no stub can be made from
 */
export function checkedStub(part: string, text: string): string {
  const stub = stubFile(part, text);
  refuseMisplacedTags(text, stub);
  const [complaint] = codeInStub(stub);
  if (complaint === undefined) return stub;
  throw unstubbable(lineWith(text, complaint.code), `the stub would show code: ${complaint.code} ${complaint.reason}`);
}

/** Throws if a hint would stay in the plain stub, or if a tag of the contract would be removed with a hint. */
function refuseMisplacedTags(text: string, stub: string): void {
  const stray = /^.*@hint\b.*$/m.exec(withoutHints(stub))?.[0];
  if (stray !== undefined)
    throw unstubbable(
      lineWith(text, stray.trim()),
      `put @hint on a line of its own in a doc comment, not in "${stray.trim()}"`,
    );
  const [passage, late] = /@hint\b(?:(?!\*\/)[^])*?\* (@(?:given|param|returns|throws))\b/.exec(stub) ?? [];
  if (passage !== undefined)
    throw unstubbable(lineWith(text, passage), `move ${late} before @hint, which ends a doc comment`);
}
