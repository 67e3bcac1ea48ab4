import type { Tasks } from '#browser/playground/page/tasks/task';
import { testsOf } from '#grader/catalogue/suites';
import { PARTS } from '#kit/parts';

import { taskList } from './task-list';
import { readOurPages } from './testing/our-pages';

let tasks: Tasks['byPart'];

beforeAll(async () => (tasks = taskList(await readOurPages()).byPart));

test.each(PARTS.map((part) => [part.name, part] as const))(
  'each test of %s that a browser can run belongs to one of its tasks',
  (name, part) => {
    const simulated = testsOf(part).filter(({ kind }) => kind === 'simulated');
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

test('no task has an open hint, an inline style, or a command that a button replaces', () => {
  const texts = Object.values(tasks).flatMap((ofPart) => ofPart.map(({ html }) => html));
  expect(texts.filter((html) => /<details[^>]* open| style="|\$ npx typekv grade /.test(html))).toEqual([]);
});

test('a task that opens a file has a stub to begin at, also if it names only the file', () => {
  const withFile = Object.values(tasks).flatMap((ofPart) => ofPart.filter(({ path }) => path !== undefined));
  expect(withFile.filter(({ stubs }) => stubs.length === 0).map(({ address }) => address)).toEqual([]);
});
