import { printCommentHint } from './comment-hints';
import type { StubPlace } from './find-stub';
import type { CommentHint } from './hint-tag';
import type { PageSection } from './page-section';
import { stubComment } from './stub-comment';

export interface MissingFunction {
  /** The function's name, for example `StandaloneStorage.write`. */
  readonly name: string;
  /** `undefined` if the student has deleted the stub. */
  readonly stub: StubPlace | undefined;
}

/**
 * Collects the help for a function that the student has yet to write: its doc comment, and the task that asks for it.
 *
 * @param page the page's path, for example `docs/lab1.md`
 */
export function functionHints(
  { name, stub }: MissingFunction,
  task: PageSection | undefined,
  page: string,
): readonly string[] {
  const comment = stub && stubComment(stub);
  return [
    ...(comment === undefined ? [] : [`The comment above ${name} says:\n${comment}`]),
    ...(task === undefined ? [] : [`"${task.heading}" explains the rules for ${name}.\nRead: ${page}#${task.anchor}`]),
    `Write a first version of ${name}, and run the test. If it fails, you get hints about that failure.`,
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
