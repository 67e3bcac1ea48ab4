/** Goal: the table of products in docs/architecture.md is true and complete. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';

const TESTS_AND_HELPERS = /\.(?:test|bench)\.ts$|\/testing\//;

const read = (file: string): string => readFileSync(join(PROJECT_ROOT, file), 'utf8');
const codeSpans = (text: string): string[] => text.match(/(?<=`)[\w/]+(?=`)/g) ?? [];

function trackedFiles(...patterns: string[]): string[] {
  return execFileSync('git', ['ls-files', '-z', ...patterns], { cwd: PROJECT_ROOT, encoding: 'utf8' })
    .split('\0')
    .filter((file) => file !== '' && existsSync(join(PROJECT_ROOT, file)));
}

/** The cells of each row of the table of products in a page. */
function productRows(page: string): string[][] {
  const [, rows = ''] = /^\| product \|.*\n.*\n((?:\|.*\n)+)/m.exec(page) ?? [];
  return rows
    .trimEnd()
    .split('\n')
    .map((row) => row.slice(2, -2).split(' | '));
}

const PAGE = read('docs/architecture.md');
const PRODUCTS = productRows(PAGE).map(([name, , folders, lines]) => ({
  name: name!,
  folders: codeSpans(folders!),
  lines: Number(lines!.replaceAll(',', '')),
}));
const FOLDERS = PRODUCTS.flatMap(({ folders }) => folders);
const SOURCES = trackedFiles('*.ts', '*.js', ':(exclude,attr:linguist-generated)').filter(
  (file) => !TESTS_AND_HELPERS.test(file),
);

/** The innermost folder of the table that contains the file. */
function listedFolder(file: string): string | undefined {
  return FOLDERS.filter((folder) => file.startsWith(`${folder}/`))
    .sort()
    .at(-1);
}

test.each(PRODUCTS)('the size of $name is right within a tenth', ({ folders, lines }) => {
  const files = SOURCES.filter((file) => folders.includes(listedFolder(file) ?? ''));
  const counted = files.reduce((sum, file) => sum + read(file).split('\n').length - 1, 0);
  expect(counted).toBeGreaterThanOrEqual(lines * 0.9);
  expect(counted).toBeLessThanOrEqual(lines * 1.1);
});

test('each top folder belongs to exactly one product, or is named as one of the other folders', () => {
  const [others = ''] = /^The other folders are .*/m.exec(PAGE) ?? [];
  const named = [...FOLDERS.filter((folder) => !folder.includes('/')), ...codeSpans(others.replaceAll(/\(.*?\)/g, ''))];
  const present = new Set(trackedFiles().flatMap((file) => /^\w[^/]*(?=\/)/.exec(file) ?? []));
  expect(named.sort()).toEqual([...present].sort());
});
