import type { PageSection } from './page-section';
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
  const blocks = textOfTask(lines, at).split(/\n\n|\n(?=- |\d+\. )/);
  const items = blocks.filter((block) => /^(?:-|\d+\.) /.test(block));
  // A table or a code block cannot be quoted as a sentence. Instead, quote how the task begins.
  const prose = blocks.filter((block) => /^\s*(?:\w|`\w)/.test(block));
  const about = items.find(names) ?? prose.find(names) ?? prose[0] ?? '';
  return {
    heading: lines[at]!.replace('### ', ''),
    line: at + 1,
    beginning: plain(about.replace(/^(?:-|\d+\.) /, '').split(/\s*\n\s*/)),
    hint: undefined,
    hints: [],
  };
}

function textOfTask(lines: readonly string[], at: number): string {
  const end = lines.findIndex((line, i) => i > at && /^###? /.test(line));
  return lines.slice(at + 1, end < 0 ? undefined : end).join('\n');
}
