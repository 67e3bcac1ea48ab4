import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { SmallProject } from '../small-project';
import { MOVES_FILE } from './moves';
import { RELEASED_ANCHORS_FILE, recordAnchors } from './released-anchors';

const PAGES = { 'docs/a.md': '# A\n\n## New\n', 'docs/b.md': '# B\n\n## Far\n\n## New\n' };

let project: SmallProject;

afterEach(() => project.remove());

/** Builds `PAGES` after a release in which `docs/a.md` had the heading "Old". */
async function build(moves: string): Promise<void> {
  project = new SmallProject({ ...PAGES, [RELEASED_ANCHORS_FILE]: '', [MOVES_FILE]: moves });
  await recordAnchors(project.root, new Map([['docs/a.md', '# A\n\n## Old\n\n```text\n## Code\n```\n']]));
  await project.build(Object.keys(PAGES));
}

function page(path: string): string {
  return readFileSync(join(project.output, path), 'utf8');
}

test.each([
  ['', 'Add to releases/moved-anchors.txt: docs/a.md#old -> #NEW-ANCHOR'],
  ['docs/a.md#old -> #typo', 'is moved to docs/a.md#typo, which does not exist'],
  ['docs/a.md#old -> #old', 'is moved to docs/a.md#old, which does not exist'],
  ['docs/a.md#* -> docs/b.md', 'a published heading is gone'],
  ['docs/a.md#old -> #new\ndocs/a.md#* -> docs/typo.md', 'docs/typo.md is not a page'],
  ['docs/a.md#old #new', 'expected a line such as'],
  ['docs/a.md#old -> #new\ndocs/a.md#old -> #a', 'has two lines'],
  ['docs/a.md#old -> #a\ndocs/a.md#new -> #a', 'docs/a.md#new exists'],
])('the build fails after a heading was renamed, if the moves are %j', async (moves, message) => {
  await expect(build(moves)).rejects.toThrow(message);
});

test('an old anchor stands at the new heading, even after two moves', async () => {
  await build('docs/a.md#old -> #between\ndocs/a.md#between -> #new');
  expect(page('a.html')).toMatch(/<h2 id="new">.*<span id="old"><\/span>.*<\/h2>/);
});

test('an old anchor leads to another page, and so does an old page', async () => {
  await build('docs/a.md#old -> docs/b.md#far\ndocs/gone.md -> docs/b.md');
  expect(page('a.html')).toContain('<a id="old" href="b.html#far" data-moved');
  expect(page('gone.html')).toContain('url=b.html');
});

test('after a page was split, the headings that have left it lead to the new page, and the others stay', async () => {
  await build('docs/a.md#old -> #far\ndocs/a.md#* -> docs/b.md');
  expect(page('a.html')).toContain('<a id="far" href="b.html#far" data-moved');
  expect(page('a.html')).toContain('<a id="old" href="b.html#far" data-moved');
  expect(page('a.html')).not.toContain('b.html#new');
});
