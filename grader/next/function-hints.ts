import { printCommentHint } from './comment-hints';
import type { StubPlace } from './find-stub';
import type { CommentHint } from './hint-tag';
import { type PageSection, anchorAbout, findSection } from './page-section';
import { stubComment } from './stub-comment';
import { findTask } from './task-section';

export interface MissingFunction {
  /** The function's name, for example `StandaloneStorage.write`. */
  readonly name: string;
  /** `undefined` if the student has deleted the stub. */
  readonly stub: StubPlace | undefined;
}

/**
 * Collects the help for a function that the student has yet to write: its doc comment, the task that asks for it, and
 * the section of the lab page that explains it.
 *
 * @param page the page's path, for example `docs/lab1.md`
 * @param text the page's content
 */
export function functionHints({ name, stub }: MissingFunction, page: string, text: string): readonly string[] {
  const comment = stub && stubComment(stub);
  const explaining = anchorAbout(text, '', name);
  const sections = [findTask(text, name), explaining === '' ? undefined : findSection(text, explaining)];
  return [
    ...(comment === undefined ? [] : [`The comment above ${name} says:\n${comment}`]),
    ...sections
      .filter((section): section is PageSection => section !== undefined)
      .map((section) => readIn(page, section)),
  ];
}

/** The hints for a function of an own lab: those of its task, and then its `@hint`, unless a guided stub shows that. */
export function ownFunctionHints(
  { name, stub }: MissingFunction,
  task: PageSection | undefined,
  ofComments: readonly CommentHint[],
): readonly string[] {
  const isVisible = stub !== undefined && /^@hint\b/m.test(stubComment(stub) ?? '');
  const own = isVisible ? [] : ofComments.filter((hint) => hint.name === name);
  return [...(task?.hints ?? []), ...own.map(printCommentHint)];
}

function readIn(page: string, { heading, line, beginning }: PageSection): string {
  return `Read "${heading}", ${page}:${line}. It says:\n${beginning}`;
}
