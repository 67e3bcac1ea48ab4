/**
 * Goal: a student can look up every name that the stubs import from the kit. Method: compare the stubs and the pages
 * with the page about the kit.
 */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { PARTS } from '#kit/parts';

const read = (path: string): string => readFileSync(join(PROJECT_ROOT, path), 'utf8');

function filesIn(folder: string, end: string): readonly string[] {
  const names = readdirSync(join(PROJECT_ROOT, folder), { recursive: true, encoding: 'utf8' });
  return names.filter((name) => name.endsWith(end)).map((name) => `${folder}/${name}`);
}

const NAME = /#kit\/[\w/-]*\w/g;

test('the page about the kit links to each of its names that the stubs, the examples and the lab pages mention', () => {
  const pages = filesIn('docs', '.md').filter((path) => /^docs\/(?:cheatsheets\/)?lab/.test(path));
  const texts = [...filesIn('labs', '.ts'), ...filesIn('docs/examples', '.ts'), ...pages].map(read);
  const names = new Set(texts.flatMap((text) => [...text.matchAll(NAME)].map(([name]) => name)));
  expect(names.size).toBeGreaterThan(15);
  const kit = read('docs/kit.md');
  expect([...names].filter((name) => !kit.includes(`[${name}](../${name.slice(1)}.ts)`))).toEqual([]);
});

test.each([...new Set(PARTS.map(({ page }) => page))])('the page of %s links to the page about the kit', (page) => {
  expect(read(`docs/${page}.md`)).toContain('](kit.md');
});
