import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { CATALOGUE } from '#grader/catalogue/catalogue';
import { EDITION } from '#grader/catalogue/course';
import { PROJECT_ROOT } from '#grader/root';
import { docsOf } from '#grader/run/explain/docs-of';

import { findSection, sectionName } from './page-section';

const PAGE = `# A page

## Group commit

A **round** must handle [all](x.md) peers
with \`work\`.

More.

## Hints

### Nothing works

About: [Requests](#requests), [Group commit](#group-commit): group commit.

<details>
<summary>1. A question</summary>

Which *one*?

</details>

<details>
<summary>2. What you need</summary>

Nothing.

</details>
`;

test('a section has its heading, its anchor, its first paragraphs, and the first hint about it, without marks', () => {
  expect(findSection(PAGE, 'group-commit', { topics: ['group commit'] })).toEqual({
    heading: 'Group commit',
    anchor: 'group-commit',
    task: undefined,
    quote: 'A round must handle all peers with work.\nMore.',
    hint: 'Which one?',
    hints: ['Which one?', 'Nothing.'],
  });
});

test('a section may have no hint, and a page may have no such heading', () => {
  expect(findSection(PAGE.replace('(#group-commit)', '(#other)'), 'group-commit')).toMatchObject({ hints: [] });
  expect(findSection(PAGE, 'nowhere')).toBeUndefined();
});

const TASKS = `## Task 1: the storage

### Durability

A client relies on an answer.

1. The power fails.

- Every write exists.
- It is \`synced\`.

A write is refused if:

- its key is long.

<details class="more">

- You may group writes.

</details>

## Hints

### It hangs
`;

test('a section of a task is named with that task', () => {
  const names = ['durability', 'task-1-the-storage', 'it-hangs'].map((each) => sectionName(findSection(TASKS, each)!));
  expect(names).toEqual(['"Durability" in Task 1', '"Task 1: the storage"', '"It hangs"']);
});

test('a section of a lesson is quoted by its open rules, and one of an own lab by its first paragraph', () => {
  const rules = '- Every write exists.\n- It is synced.\nA write is refused if:\n- its key is long.';
  expect(findSection(TASKS, 'durability')!.quote).toBe(rules);
  expect(findSection(TASKS, 'durability', { isOwnLab: true })!.quote).toBe('A client relies on an answer.');
});

test('a quote ends after a whole rule, and says that it has left out others', () => {
  const page = TASKS.replace('its key is long', 'its key is long'.repeat(50));
  expect(findSection(page, 'durability')!.quote).toBe(
    '- Every write exists.\n- It is synced.\nThe section has more rules.',
  );
});

test('the section of every graded test is found, and most have a hint', () => {
  const sections = CATALOGUE.map((test) => {
    const [page, anchor] = docsOf(test, '', EDITION).split('#');
    return findSection(readFileSync(join(PROJECT_ROOT, page!), 'utf8'), anchor!);
  });
  expect(sections.filter((section) => section === undefined || /^$|:$/.test(section.quote))).toEqual([]);
  expect(sections.filter((section) => section!.hints.length > 0).length).toBeGreaterThan(sections.length / 2);
});

test('a hint belongs to the error or the property that its group names, and other failures do not get it', () => {
  const about = (line: string, hint: string): string =>
    `About: ${line}\n\n<details>\n<summary>1. A question</summary>\n\n${hint}\n\n</details>\n`;
  const page =
    `${PAGE}\n${about('[Requests](#requests): ReaderClosed.', 'Closed?')}\n` +
    `${about('[More](#more): answers, last put.', 'Put?')}`;
  const hintOf = (...topics: string[]) => findSection(page, 'group-commit', { topics })?.hint;
  expect([hintOf('ReaderClosed', 'last put'), hintOf('last put'), hintOf('delete')]).toEqual([
    'Closed?',
    'Put?',
    undefined,
  ]);
  // On request, the section still has the hints after its question.
  expect(findSection(PAGE, 'group-commit', { topics: ['delete'] })?.hints).toEqual(['Nothing.']);
  expect(findSection(page.replace('## Group commit', '## More'), 'more', { topics: ['delete'] })?.hint).toBeUndefined();
  expect(findSection(page, 'group-commit', { topics: ['exception'], isCrash: true })?.hint).toBeUndefined();
});

test('a hint keeps its steps, the rows of its table and the lines of its code', () => {
  const hint = [
    'Do `a * b * c`',
    'now:',
    '',
    '1. One',
    '   more.',
    '2. Two.',
    '',
    '| Lock | Result |',
    '| --- | --- |',
  ];
  const text = [...hint, '| none | **roll `back`** |', '', '```ts', 'if (a)', '  b();', '```'].join('\n');
  expect(findSection(PAGE.replace('Nothing.', text), 'group-commit')?.hints[0]).toBe(
    'Do a * b * c now:\n1. One more.\n2. Two.\n- Lock: none; Result: roll back\nif (a)\n  b();',
  );
});

test('a paragraph that announces a list is shown with the list, and one that announces a table names the page', () => {
  const section = (block: string): string | undefined =>
    findSection(`## Cases\n\nThere are two cases:\n\n${block}\n\nMore.`, 'cases')?.quote;
  expect(section('- `one`,\n  the first\n- two')).toBe('There are two cases:\n- one, the first\n- two');
  expect(section('| case |\n| --- |')).toBe('There are two cases: see the page.');
});
