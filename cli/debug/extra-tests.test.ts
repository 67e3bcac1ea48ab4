/** Goal: the debugger's page gets what a test with `typekv/lab` needs, and nothing else. */
import { Course } from '#grader/catalogue/course';
import { RELAY_FILES, writeRelaySolution } from '#grader/lab/testing/relay-lab';
import { select } from '#grader/run/plan/plan';
import { folderForFile } from '#harness/testing/fixtures';

import { debuggedRun } from './debugged-run';
import { withFreeRun } from './with-free-run';

const folder = folderForFile();
const course = new Course({ files: RELAY_FILES });
const runOf = (test: string) => debuggedRun(select({ parts: ['relay'], test }, course), folder);

beforeAll(() => {
  writeRelaySolution(folder);
});

test('the page gets the solution, the file of the test and its imports, and no hidden test', () => {
  const run = runOf('keeps');
  expect(Object.keys(run.files).sort()).toEqual([
    '/precompiled/extra-tests/relay/helper.ts',
    '/precompiled/extra-tests/relay/solution/relay.ts',
    '/precompiled/extra-tests/relay/tests.ts',
    '/precompiled/typekv/labs/relay/relay.ts',
    '/typekv/labs/relay/relay.ts',
  ]);
  expect(JSON.stringify(run)).not.toMatch(/hidden(?:-helper)?\.ts|top-secret|unused|needs-node/);
});

test('the author can debug a hidden test', () => {
  expect(Object.keys(runOf('top-secret').extraTests!.files.sources)).toEqual(['hidden.ts', 'hidden-helper.ts']);
});

test('an added test of one of our parts also gets the given code', () => {
  const run = debuggedRun(select({ parts: ['lab1'], test: 'added' }, course), 'labs');
  expect([run.actor, '/typekv/cluster/store/store.ts' in run.files]).toEqual(['store', true]);
});

test('a test that imports a module that a browser lacks is refused with the name of that module', () => {
  expect(() => runOf('needs-node')).toThrow("relay/needs-node, because this test imports 'node:path'");
});

test('an own lab has no free run', () => {
  expect(() => withFreeRun(select({ parts: ['relay'] }, course), 3)).toThrow(
    'only the tests of relay know how to start',
  );
});
