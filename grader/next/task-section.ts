import { isNamedIn } from './comment-hints';
import { headingsOf } from './outline';
import { type PageSection, findSection, withoutDetails } from './page-section';
import { plain } from './plain-text';

/**
 * Finds the task on a page that asks for a function, with the sentences about that function. For a student who has not
 * started yet, this is more useful than the properties or a hint.
 *
 * @param name the function's name: `campaign`, or `StandaloneStorage.start`
 * @returns `undefined` if no task names the function
 */
export function findTask(page: string, name: string): PageSection | undefined {
  const method = name.split('.').at(-1)!;
  const names = (text: string): boolean => text.includes(method === 'constructor' ? method : `\`${method}\``);
  const lines = page.split('\n');
  const at = lines.findIndex((line, i) => line.startsWith('### Task ') && names(textOfTask(lines, i)));
  if (at < 0) return undefined;
  return {
    heading: lines[at]!.replace('### ', ''),
    line: at + 1,
    beginning: passageAbout(textOfTask(lines, at), names),
    hint: undefined,
    hints: [],
  };
}

/**
 * Like `findTask`, for the page of an own lab, which may have any structure. It finds the first section that names the
 * function in code style, and prefers one whose heading begins with "Task". The section has its hints.
 */
export function findOwnTask(page: string, name: string): PageSection | undefined {
  const names = (text: string): boolean => isNamedIn(text, name) || isNamedIn(text, name.replace(/\.constructor$/, ''));
  const lines = page.split(/\r?\n/);
  const naming = headingsOf(page)
    .map((heading, i, all) => ({
      ...heading,
      body: withoutDetails(lines.slice(heading.end, all[i + 1]?.begin)).join('\n'),
    }))
    .filter(({ source, body }) => names(source) || names(body));
  const task = naming.find(({ text }) => text.startsWith('Task')) ?? naming[0];
  if (task === undefined) return undefined;
  return { ...findSection(page, task.anchor, { isOwnLab: true })!, beginning: passageAbout(task.body, names) };
}

/** The list item or paragraph of a task that names a function. */
function passageAbout(task: string, names: (text: string) => boolean): string {
  const blocks = task.split(/\n\n|\n(?=- |\d+\. )/);
  const items = blocks.filter((block) => /^(?:-|\d+\.) /.test(block));
  // A table or a code block cannot be quoted as a sentence. Instead, quote how the task begins.
  const prose = blocks.filter((block) => /^\s*(?:\w|`\w)/.test(block));
  const about = items.find(names) ?? prose.find(names) ?? prose[0] ?? '';
  return plain(about.replace(/^(?:-|\d+\.) /, '').split(/\s*\n\s*/));
}

function textOfTask(lines: readonly string[], at: number): string {
  const end = lines.findIndex((line, i) => i > at && /^###? /.test(line));
  return lines.slice(at + 1, end < 0 ? undefined : end).join('\n');
}
