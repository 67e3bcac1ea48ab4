import type { Diagnosis } from '#harness/verdict/cause';

import type { CommentHint } from './hint-tag';
import { headingsOf } from './outline';
import { taskOf } from './task-order';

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
): readonly string[] {
  const sections = page.split(/^(?=###? )/m);
  const headings = headingsOf(page);
  const heading = headings.find((each) => each.anchor === anchor);
  const next = heading && headings.find(({ begin, level }) => begin > heading.begin && level <= 3);
  const property = heading && page.split('\n').slice(heading.begin, next?.begin).join('\n');
  const groups = sections.filter((section) => /^About: .*/m.exec(section)?.[0].includes(`](#${anchor})`));
  const task = sections.filter((section) => section.startsWith('### Task '))[taskOf(page, id)];
  const named = [
    ...all.filter(({ name }) => stack.some((frame) => frame.name === name)),
    ...[property, ...groups, task].flatMap((text = '') => all.filter(({ name }) => isNamedIn(text, name))),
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

/** Whether a text has the name as inline code, with or without its class and its arguments. */
export function isNamedIn(text: string, name: string): boolean {
  const forms = name.endsWith('.ts') ? [name] : [name, name.split('.').at(-1)!];
  return forms.some((form) => text.includes(`\`${form}\``) || text.includes(`\`${form}(`));
}
