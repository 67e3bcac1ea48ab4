/**
 * Goal: on GitHub, students see their points.
 * Method: run the workflow's grading step as GitHub's runner does, with a fake `npx` that only prints.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { folderForFile } from '#harness/testing/fixtures';

const workflow = readFileSync(join(__dirname, 'template', 'grade.yml'), 'utf8');
const [, indented = ''] = /- name: Grade\n +run: \|\n(.*?)\n {6}- name/s.exec(workflow) ?? [];

const folder = folderForFile();

function step(output: string, code: number): { status: number | null; summary: string } {
  writeFileSync(join(folder, 'npx'), `#!/bin/sh\necho '${output}'\nexit ${code}\n`, { mode: 0o755 });
  const summary = join(folder, 'summary.md');
  writeFileSync(summary, '');
  const env = { ...process.env, PATH: `${folder}:${process.env['PATH']}`, GITHUB_STEP_SUMMARY: summary, LABS: 'lab1' };
  const { status } = spawnSync('bash', ['--noprofile', '--norc', '-eo', 'pipefail', '-c', indented], {
    cwd: folder,
    env,
  });
  return { status, summary: readFileSync(summary, 'utf8') };
}

test('the summary of a run begins with the points, and the run fails if points were lost', () => {
  const points = '3 of 100 points  (lab1 3/100) in 2 s';
  expect(step(`FAILED  a test\n${points}`, 1)).toEqual({
    status: 1,
    summary: `### ${points}\n~~~~~~text\nFAILED  a test\n${points}\n~~~~~~\n`,
  });
  expect(step(points, 0).status).toBe(0);
  expect(step('', 3)).toMatchObject({ status: 3, summary: expect.stringMatching(/^### No result\n/) as string });
});
