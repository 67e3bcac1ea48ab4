import { join } from 'node:path';

import { tabPaths } from '#browser/playground/page/files/solution-paths';
import type { Tasks } from '#browser/playground/page/tasks/task';
import { sourcesIn } from '#cli/debug/solution-files';
import { outputPath } from '#cli/docs/output-path';
import { hasFigure } from '#cli/docs/page-template';
import { EDITION } from '#grader/catalogue/course';
import { testsWithEarlyChecks } from '#grader/catalogue/suites';
import { PROJECT_ROOT } from '#grader/root';
import { COURSE_PARTS, PARTS } from '#kit/parts';
import type { Library } from '#tools/site/read-documents';

import { filesInLabs, taskList } from './task-list';
import { readOurPages } from './testing/our-pages';

let tasks: Tasks['byPart'];

let pages: Library;

const FIGURE_LINK = /<p class="elsewhere"><a href="#[\w-]+">Open the figure in the lesson<\/a><\/p>\n/g;

beforeAll(async () => {
  pages = await readOurPages();
  tasks = taskList(pages, filesInLabs()).byPart;
});

test('each task of a lesson is in the playground, with all its text up to the next section', () => {
  const inLessons = pages.published
    .filter(({ file }) => PARTS.some(({ page }) => outputPath(file) === `${page}.html`))
    .flatMap(({ file, tokens }) => {
      const withoutFigures = tokens.filter(({ type }) => type !== 'container_simulation_open');
      const page = pages.markdown.renderer.render(withoutFigures, pages.markdown.options, {});
      const sections = page.matchAll(/<h2 id="(task-\d[^"]*)".*?<\/h2>(.*?)(?=<h2 )/gs);
      return [...sections].map(([, anchor, html]) => [`${outputPath(file)}#${anchor}`, html!.trim()] as const);
    });
  const shown = Object.values(tasks).flatMap((ofPart) =>
    ofPart.map(({ address, html }) => [address, html.replaceAll(FIGURE_LINK, '').trim()]),
  );
  expect(Object.fromEntries(shown)).toEqual(Object.fromEntries(inLessons));
});

test.each(COURSE_PARTS.map((part) => [part.name, part] as const))(
  'each task of %s has its own number, and a tab for each stub that it names',
  (name, part) => {
    const stubs = sourcesIn(join(PROJECT_ROOT, 'labs'));
    const inTabs = tabPaths(part, stubs, stubs)
      .map((path) => stubs[path])
      .join('');
    const named = tasks[name]!.flatMap((task) => task.stubs);
    expect(named.filter((stub) => !inTabs.includes(`NotImplemented('${stub}')`))).toEqual([]);
    expect(new Set(tasks[name]!.map(({ number }) => number)).size).toBe(tasks[name]!.length);
  },
);

test.each(PARTS.map((part) => [part.name, part] as const))(
  'each test of %s that a browser can run belongs to one of its tasks',
  (name, part) => {
    const simulated = testsWithEarlyChecks(part, EDITION).filter(({ kind }) => kind === 'simulated');
    const listed = tasks[name]!.flatMap(({ tests }) => tests);
    expect(listed.map(({ id }) => id).sort()).toEqual(simulated.map(({ id }) => id).sort());
  },
);

test('parts that share a page share no task', () => {
  const addresses = Object.values(tasks).flatMap((ofPart) => ofPart.map(({ address }) => address));
  expect(addresses).toEqual([...new Set(addresses)]);
});

test('the first task begins at the constructor of the storage', () => {
  expect(tasks['lab1']![0]).toMatchObject({
    path: 'lab1/standalone-storage.ts',
    stubs: expect.arrayContaining(['lab1: StandaloneStorage.constructor']) as string[],
  });
});

test('a task has a link instead of a figure', () => {
  const texts = Object.values(tasks).flatMap((ofPart) => ofPart.map(({ html }) => html));
  expect(texts.filter(hasFigure)).toEqual([]);
  expect(texts.join('')).toMatch(FIGURE_LINK);
});

test('no task has an open hint or an inline style', () => {
  const texts = Object.values(tasks).flatMap((ofPart) => ofPart.map(({ html }) => html));
  expect(texts.filter((html) => /<details[^>]* open| style="/.test(html))).toEqual([]);
});

test('a task that opens a file has a stub to begin at, also if it names only the file', () => {
  const withFile = Object.values(tasks).flatMap((ofPart) => ofPart.filter(({ path }) => path !== undefined));
  expect(withFile.filter(({ stubs }) => stubs.length === 0).map(({ address }) => address)).toEqual([]);
});
