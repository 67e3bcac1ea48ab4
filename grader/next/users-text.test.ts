/** Goal: a terminal shows the text that the rendered page shows, and code or comments are never its structure. */
import { hintsIn } from './hint-tag';
import { detailsOf } from './outline';
import { findSection } from './page-section';
import { taskOf } from './task-order';
import { findOwnTask, findTask } from './task-section';

const hint = (text: string): string => `<details>\n<summary>Hint</summary>\n\n${text}\n\n</details>`;

test.each([
  ['It needs 2 * f + 1 of the 3 * f + 1 votes.', 'It needs 2 * f + 1 of the 3 * f + 1 votes.'],
  ['It takes n\\*m\\*k steps, _at most_, in snake_case_names.', 'It takes n*m*k steps, at most, in snake_case_names.'],
  ['Use ``a`b`` and `log[i](x)`.', 'Use a`b and log[i](x).'],
  ['See [the wiki](https://a.example/Raft_(algorithm)) and [it][paper].', 'See the wiki and it.'],
  ['A Promise<void> if a &lt; b, <kbd>Ctrl</kbd>.<!-- Secret. -->', 'A Promise<void> if a < b, Ctrl.'],
])('%s is shown as on the page in a section, a task and a hint', (source, text) => {
  const page = `### Task 1: \`run\`\n\n${source}\n\n${hint(source)}\n\n[paper]: https://a.example\n`;
  const expected = { heading: 'Task 1: run', quote: text, hints: [text] };
  expect(findSection(page, 'task-1-run', { isOwnLab: true })).toMatchObject(expected);
  expect(findOwnTask(page, 'run')).toMatchObject(expected);
});

test('the hint of a doc comment keeps its formula, and the numbers and levels of its list', () => {
  const lines = ['@hint', 'Count 2 * f * n:', '', '3. One', '   * inner', '3. Two', '', '~~~', '**a**', '~~~'];
  const source = `/**\n${lines.map((line) => ` * ${line}`).join('\n')}\n */\nexport function f() {}\n`;
  expect(hintsIn('a.ts', source)[0]!.text).toBe('Count 2 * f * n:\n3. One\n   - inner\n4. Two\n**a**');
});

test('a section begins with its first paragraph, and not with a comment, an image or code', () => {
  const page = '## Safety\n<!-- A note. -->\n\n![](a.png)\n\n```\ncode\n```\n\n> One leader.';
  expect(findSection(page, 'safety')!.quote).toBe('One leader.');
});

test('a code block has no tasks and no hints', () => {
  const example = '### Task 0\n\n`run`, `adds`\n\nAbout: [A](#a): x.\n';
  const block = `~~~md\n${example}\n${hint('Code.')}\n~~~`;
  const page = `## A\n\nText.\n\n${block}\n\n### Task 1 ###\n\nWrite \`run\` for \`adds\`.`;
  expect(findTask(page, 'run')).toMatchObject({ heading: 'Task 1', quote: 'Write run for adds.' });
  expect(taskOf(page, 'sums/adds', [])).toBe(0);
  expect(findSection(page, 'a', { topics: ['x'] })!.hints).toEqual([]);
});

test('a group of hints may be wrapped and written without empty lines', () => {
  const page = '## A\n\nText.\n\n## B\nAbout: [A](#a):\nx, y.\n<details><summary>Why</summary>One?</details>';
  expect(findSection(page, 'a', { topics: ['y'] })!.hint).toBe('One?');
});

test.each([
  ['a list', `1. Why?\n\n   ${hint('Because.').replaceAll('\n', '\n   ')}`, 1],
  ['other HTML', `<div>\n${hint('Because.')}\n</div>`, 1],
  ['inline code of two lines', 'Write `a\nb <details>` and `</details>`.', 0],
  ['a comment', 'Text <!-- <details></details> --> and\n\n<!--\n<details>\n</details>\n-->', 0],
])('the number of <details> blocks in %s is right', (_, page, count) => {
  const blocks = detailsOf(page).map(({ begin, end }) => page.slice(begin, end));
  expect(blocks).toEqual(Array(count).fill(expect.stringMatching(/^<details>[^]*<\/details>$/)));
});
