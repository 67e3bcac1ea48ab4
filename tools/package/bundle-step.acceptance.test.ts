/** Runs the bundled program as the autograder does. package.grader.test.ts runs the whole archive. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';

import { createSync } from 'tar';

import { PROJECT_ROOT } from '#grader/root';
import { API, type Files, SampleFolder, lab1, project, work } from '#teach/hand-in/testing/sample-hand-ins';

import { bundleStep } from './bundle-step';

const folder = new SampleFolder();

beforeAll(async () => {
  folder.write({ 'source/read-submission.js': await bundleStep('read-submission'), ...project('my-kv', 'new') });
  mkdirSync(join(folder.path, 'source', 'node_modules'));
  symlinkSync(PROJECT_ROOT, join(folder.path, 'source', 'node_modules', 'typekv'), 'junction');
});
afterAll(() => folder.remove());

/** @returns the file that is graded, or else the results */
function run(name: string, files: Files): string {
  folder.write(Object.fromEntries(Object.entries(files).map(([path, text]) => [`${name}/in/${path}`, text])));
  const cwd = join(folder.path, name);
  const { stderr } = spawnSync(process.execPath, ['../source/read-submission.js', 'in', 'results', 'lab1'], { cwd });
  expect(stderr.toString()).toBe('');
  return folder.bytes(`${name}/${existsSync(join(cwd, 'results')) ? 'results' : `labs/lab1/${API}`}`).toString();
}

test('the autograder takes a .tar.gz file and loose files', () => {
  createSync({ gzip: true, cwd: folder.path, file: join(folder.path, 'made') }, ['my-kv']);
  expect(run('archive', { 'my-kv.tar.gz': folder.bytes('made') })).toBe(work('new'));
  expect(run('loose', lab1('.', 'new'))).toBe(work('new'));
});

test('a student with two versions reads what to do', () => {
  expect(JSON.parse(run('two', { ...project('a', 'old'), ...project('b', 'new') }))).toMatchObject({
    score: 0,
    output: expect.stringMatching(/a\/labs\/lab1 and submission\/b\/labs\/lab1\. Remove .* hand in again/) as string,
  });
});
