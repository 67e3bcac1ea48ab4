import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { select } from '#grader/run/plan/plan';
import { atImport } from '#grader/run/testing/broken-solution';

import { debuggedRun } from './debugged-run';
import { precompiledPath } from './precompiled';
import { withFreeRun } from './with-free-run';

test('the page gets the run of a seed, and the code of the solution and of the given files', () => {
  const run = debuggedRun(select({ parts: ['lab2b'], test: 'crashes', seed: 3 }, EDITION), 'labs');
  expect(run).toMatchObject({ testId: 'lab2b/crashes', seed: 3, variation: {} });
  expect(run.files).toMatchObject({
    [`${run.folders['lab2b']!}/propose.ts`]: expect.stringContaining('NotImplemented'),
    '/typekv/cluster/store/store.ts': expect.stringContaining('class Store'),
  });
});

test.each([
  [{ parts: ['lab2b'] }, 'Choose one test with --test, or a failure with --replay FILE.'],
  [{ parts: ['lab1'], test: 'real-grpc' }, 'set a breakpoint'],
])('without one test that can be shown, a message says what to do', (options, message) => {
  expect(() => debuggedRun(select(options, EDITION), 'labs')).toThrow(message);
});

test('with --stores there is a run with so many stores and clients, from lab2ac on', () => {
  const run = debuggedRun(withFreeRun(select({ parts: ['lab2b'] }, EDITION), 3, 1), 'labs');
  expect([run.testId, run.seed]).toEqual(['lab2b/free-run-3-1', 1]);
  expect(() => withFreeRun(select({ parts: ['lab1'] }, EDITION), 3)).toThrow('Use lab2ac or a later part.');
  expect(() => withFreeRun(select({ parts: ['lab2b'] }, EDITION), 10)).toThrow('the largest number is 9');
});

test('the page gets the helpers of the solution', () => {
  const solution = atImport("import '../util';");
  writeFileSync(join(solution.folder, 'util.ts'), '// a helper');
  const { files } = debuggedRun(select({ parts: ['lab2b'], test: 'crashes' }, EDITION), solution.folder);
  solution.discard();
  expect(files['/typekv/labs/util.ts']).toBe('// a helper');
});

test('the page gets a *.spec.ts that the solution imports, but no *.test.ts', () => {
  const solution = atImport("import './protocol.spec';");
  writeFileSync(solution.file('protocol.spec.ts'), '// a specification');
  writeFileSync(solution.file('protocol.test.ts'), '// a test');
  const { files } = debuggedRun(select({ parts: ['lab2b'], test: 'crashes' }, EDITION), solution.folder);
  solution.discard();
  expect(files['/typekv/labs/lab1/protocol.spec.ts']).toBe('// a specification');
  expect(files['/typekv/labs/lab1/protocol.test.ts']).toBeUndefined();
});

test('the page gets each file of the solution compiled, or the reason why it does not compile', () => {
  const solution = atImport('const size = ;');
  const { files } = debuggedRun(select({ parts: ['lab2b'], test: 'crashes' }, EDITION), solution.folder);
  solution.discard();
  const read = (name: string): unknown => JSON.parse(files[precompiledPath(`/typekv/labs/lab1/${name}`)]!);
  expect(read('standalone-storage.ts')).toEqual({ code: expect.stringContaining('require("#kit/errors")') });
  expect(read('raw-api.ts')).toEqual({ error: expect.stringMatching(/^labs.lab1.raw-api\.ts does not compile/) });
});
