import { isNamedIn } from './comment-hints';
import type { Block } from './markdown-blocks';
import { sectionsOf } from './outline';
import { type PageSection, findSection, withoutDetails } from './page-section';
import { tasksOn } from './task-order';

/**
 * Finds the task on a page that asks for a function, with the sentences about that function. For a student who has not
 * started yet, this is more useful than the properties or a hint.
 *
 * @param name the function's name: `campaign`, or `StandaloneStorage.start`
 * @returns `undefined` if no task names the function
 */
export function findTask(page: string, name: string): PageSection | undefined {
  const method = name.split('.').at(-1)!;
  const names = ({ text, code }: Block): boolean => (method === 'constructor' ? text : code).includes(method);
  const task = tasksOn(page).find(({ opening }) => opening.some(names));
  if (task === undefined) return undefined;
  const quote = passageAbout(task.opening, names);
  return { heading: task.text, anchor: task.anchor, task: undefined, quote, hint: undefined, hints: [] };
}

/**
 * Like `findTask`, for the page of an own lab, which may have any structure. It finds the first section that names the
 * function in code style, and prefers one whose heading begins with "Task". The section has its hints.
 */
export function findOwnTask(page: string, name: string): PageSection | undefined {
  const names = ({ code }: Pick<Block, 'code'>): boolean =>
    isNamedIn(code, name) || isNamedIn(code, name.replace(/\.constructor$/, ''));
  const naming = sectionsOf(page).filter((section) => [section, ...withoutDetails(section.blocks)].some(names));
  const task = naming.find(({ text }) => text.startsWith('Task')) ?? naming[0];
  if (task === undefined) return undefined;
  return { ...findSection(page, task.anchor, { isOwnLab: true })!, quote: passageAbout(task.blocks, names) };
}

/** The list item or paragraph of a task that names a function. */
function passageAbout(task: readonly Block[], names: (block: Block) => boolean): string {
  const items = withoutDetails(task).filter(({ kind }) => kind === 'item');
  // A table or a code block cannot be quoted as a sentence. Instead, quote how the task begins.
  const prose = withoutDetails(task).filter(({ kind }) => kind === 'paragraph');
  return (items.find(names) ?? prose.find(names) ?? prose[0])?.text ?? '';
}
