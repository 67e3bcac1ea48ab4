/**
 * Goal: our pages agree with each other and with the code. Method: build them without highlighting, and compare them
 * with the catalogue, the parts and the types that they describe.
 */
import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { DOCUMENTS } from '#cli/docs/navigation';
import { outputPath } from '#cli/docs/output-path';
import { CATALOGUE } from '#grader/catalogue/catalogue';
import { PROPERTIES } from '#grader/catalogue/properties';
import { COPIED } from '#cli/project/project-files';
import { PROJECT_ROOT } from '#grader/root';
import { PARTS } from '#kit/parts';

import { buildSite } from './build-site';
import { PLAIN } from './small-project';

const output = mkdtempSync(join(tmpdir(), 'typekv-site-'));

beforeAll(async () => {
  await buildSite({ output, highlight: PLAIN });
});

afterAll(() => rmSync(output, { recursive: true, force: true }));

function pages(folder = output): string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((path) => path.endsWith('.html'));
}

test('no page needs another host or a server', () => {
  expect(pages().length).toBeGreaterThan(8);
  for (const path of pages()) {
    // A page may link to a paper, because it loads nothing from there.
    const html = readFileSync(join(output, path), 'utf8').replaceAll('<a href="https://', '');
    const addresses = [...html.matchAll(/\b(?:href|src)="([^"]*)"/g)].map((match) => match[1]!);
    expect(addresses.filter((address) => /^(?:[a-z]+:)?\/\//i.test(address) || address.startsWith('/'))).toEqual([]);
  }
});

test('no page contains an anchor twice', () => {
  for (const path of pages()) {
    const anchors = [...readFileSync(join(output, path), 'utf8').matchAll(/ id="([^"]*)"/g)].map((match) => match[1]!);
    expect(anchors).toEqual([...new Set(anchors)]);
  }
});

test.each(CATALOGUE.map((test) => [test.id, test.docsAnchor, test.part]))(
  'the property of %s is explained under the heading #%s',
  (_, anchor, part) => {
    const { page } = PARTS.find(({ name }) => name === part)!;
    const html = readFileSync(join(output, `${page}.html`), 'utf8');
    const properties = html.slice(0, html.indexOf('id="the-graded-tests"'));
    expect(properties).toContain(`<h3 id="${anchor}">`);
  },
);

test.each(PARTS.map((part) => [part.name, part.page]))('the lesson of %s links to the playground', (part, page) => {
  expect(readFileSync(join(output, `${page}.html`), 'utf8')).toContain(`href="playground.html#${part}"`);
});

const ANCHORS = PROPERTIES.flatMap(([, { anchor }]) => (typeof anchor === 'string' ? anchor : Object.values(anchor)));

test.each([...new Set(ANCHORS)])('a property is explained at %s', (place) => {
  const [page, anchor] = place.split('#');
  expect(readFileSync(join(output, `${page}.html`), 'utf8')).toMatch(new RegExp(`<h[23] id="${anchor}">`));
});

test.each(PARTS.map((part) => [part.name, part.page]))(
  'the page of %s shows all its tests, and the sum of their points',
  (part, page) => {
    const html = readFileSync(join(output, `${page}.html`), 'utf8');
    const tests = CATALOGUE.filter((graded) => graded.part === part);
    for (const { id } of tests) expect(html).toContain(`<code>${id.split('/')[1]}</code>`);
    expect(html).toContain(`<td class="number">${tests.reduce((sum, { points }) => sum + points, 0)}</td>`);
  },
);

test('the page on the course shows the points of every part', () => {
  const html = readFileSync(join(output, 'course.html'), 'utf8');
  const points = [...html.matchAll(/<a href="\w+\.html">(\w+)<\/a><\/td>.*<td class="number">(\d+)<\/td><\/tr>/g)].map(
    (row) => [row[1], Number(row[2])],
  );
  const sumOf = (name: string): number =>
    CATALOGUE.filter(({ part }) => part === name).reduce((sum, test) => sum + test.points, 0);
  expect(points).toEqual(PARTS.map(({ name }) => [name, sumOf(name)]));
});

const TOP_FOLDERS =
  'kit|reference|labs|cluster|server|sql|harness|grader|docs|cli|operations|browser|tools|teach|tests';

/** Matches repository paths that pages mention as inline code, outside of links. */
const TREE = new RegExp(String.raw`^(?:${TOP_FOLDERS})/[\w./-]*\w$`);

test('every file and folder that a page names in code style exists', () => {
  // The examples of "Adding a part" name files of a part that does not exist.
  const isExample = (path: string): boolean => /lab9x|NAME|my-bug|x\.test\.ts/.test(path);
  const named = DOCUMENTS.flatMap((file) =>
    [...readFileSync(join(PROJECT_ROOT, file), 'utf8').matchAll(/`([^`\s]+)`/g)].map(([, path]) => ({
      file,
      path: path!,
    })),
  );
  const missing = named.filter(({ path }) => TREE.test(path) && !isExample(path) && !exists(COPIED[path] ?? path));
  expect(missing).toEqual([]);
});

function exists(path: string): boolean {
  return ['', '.ts', '.js'].some((ending) => existsSync(join(PROJECT_ROOT, `${path}${ending}`)));
}
