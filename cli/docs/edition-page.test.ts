import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { PARTS, PART_FOLDERS, pageFile } from '#kit/parts';

import { pageFor, withReference } from './edition-page';

const edition = (...folders: string[]) => ({ kind: 'students', reference: new Set(folders) }) as const;

test('a passage stays only if the edition has the reference of all its parts', () => {
  const page = 'Write it.<!-- if reference lab1,lab2aa -->\nOr assume it.<!-- end -->\n';
  expect(pageFor(edition('lab1', 'lab2a'), page)).toBe('Write it.\nOr assume it.\n');
  expect(pageFor(edition('lab1'), page)).toBe('Write it.\n');
});

test('passages can be nested, and can have a text for other editions', () => {
  const page = '<!-- if checkout -->a <!-- if reference -->b<!-- else: c --> d<!-- else: e -->';
  expect(pageFor({ ...edition('lab1'), kind: 'checkout' }, page)).toBe('a b d');
  expect(pageFor({ ...edition(), kind: 'checkout' }, page)).toBe('a c d');
  expect(pageFor(edition('lab1'), page)).toBe('e');
});

test('a marked row is left out without a gap in its table', () => {
  const page = '| a |\n| b <!-- only if reference --> |\n| c |\n';
  expect(pageFor(edition(), page)).toBe('| a |\n| c |\n');
  expect(pageFor(edition('lab1'), page)).toBe('| a |\n| b |\n| c |\n');
});

test('without the reference, a command runs the code of the student', () => {
  expect(pageFor(edition(), '$ npx typekv cluster --solution reference --detach\n')).toBe(
    '$ npx typekv cluster --detach\n',
  );
});

test('a comment with an unknown condition stays, so that somebody sees it', () => {
  const page = '<!-- if chekout -->a<!-- end -->\n';
  expect(pageFor(edition(), page)).toBe(page);
});

test('only instructors with the reference have the answers', () => {
  const answer = '<details class="answer">\n<summary>Answer</summary>\n\nBecause.\n\n</details>';
  const page = `1. Why?\n\n${answer}\n\n2. How?\n\n${answer.replace(/^(?=.)/gm, '   ')}\n`;
  expect(pageFor({ ...edition('lab1'), kind: 'instructors' }, page)).toBe(page);
  for (const other of [edition('lab1'), { ...edition(), kind: 'checkout' } as const])
    expect(pageFor(other, page)).toBe('1. Why?\n\n2. How?\n\n');
});

test.each(PARTS.map(pageFile))('without its answers, %s names the file that has them', (file) => {
  const page = readFileSync(join(PROJECT_ROOT, file), 'utf8');
  expect(page).toContain('<details class="answer">');
  expect(pageFor(edition(), page)).toContain(`the answers in TypeKV's git repository, at the end of its \`${file}\``);
});

test('a passage that is left open and chosen later gives the same text', () => {
  const page =
    '<!-- if reference -->a <!-- if reference lab2a -->b<!-- else: c --><!-- end -->\n' +
    '<!-- if instructors --><!-- if reference -->d<!-- end --><!-- end -->\n$ npx typekv sql --solution reference\n';
  const open = pageFor({ kind: 'students', reference: undefined }, page);
  for (const each of [edition(), edition('lab1'), edition(...PART_FOLDERS)])
    expect(withReference(each.reference, open)).toBe(pageFor(each, page));
});
