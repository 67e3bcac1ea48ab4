import type { Course } from '#grader/catalogue/course';
import type { Diagnosis } from '#harness/verdict/cause';

import type { CommentHint } from './hint-tag';
import { blocksBelow, sectionsOf } from './outline';
import { codeIn, hintGroupsOf } from './page-section';
import { taskOf, tasksOn, testsBeside } from './task-order';

export interface FailedTest extends Pick<Diagnosis, 'stack'> {
  readonly id: string;
  /** The heading of the violated property. */
  readonly anchor: string;
}

/**
 * Selects the hints of doc comments that fit a failure: those of the functions that its stack, the section of its
 * property, the page's hints about it, or the task of its test names, in this order. The hints of their classes and
 * files follow. If no function is named, all hints fit.
 *
 * @param all the hints of the test's part
 * @param page the text of the page that explains the property
 */
export function commentHints(
  all: readonly CommentHint[],
  page: string,
  { id, anchor, stack = [] }: FailedTest,
  course: Course,
): readonly string[] {
  const section = sectionsOf(page).find((each) => each.anchor === anchor);
  const property = section && blocksBelow(page, section, 3);
  const groups = hintGroupsOf(page).filter(({ links }) => links.includes(`#${anchor}`));
  const task = tasksOn(page)[taskOf(page, id, testsBeside(id, course))];
  const code = [property, ...groups.map(({ blocks }) => blocks), task?.opening].map((blocks) => codeIn(blocks ?? []));
  const named = [
    ...all.filter(({ name }) => stack.some((frame) => frame.name === name)),
    ...code.flatMap((spans) => all.filter(({ name }) => isNamedIn(spans, name))),
  ];
  const enclosing = all.filter(({ name }) =>
    named.some((each) => each.file === name || each.name.startsWith(`${name}.`)),
  );
  const fitting = named.length === 0 ? all : [...new Set([...named, ...enclosing])];
  return fitting.map(printCommentHint);
}

export function printCommentHint({ name, text }: CommentHint): string {
  return `One way to write ${name}:\n${text}`;
}

/** Whether some inline code is the name, with or without its class and its arguments. */
export function isNamedIn(code: readonly string[], name: string): boolean {
  const forms = name.endsWith('.ts') ? [name] : [name, name.split('.').at(-1)!];
  return forms.some((form) => code.some((span) => span === form || span.startsWith(`${form}(`)));
}
