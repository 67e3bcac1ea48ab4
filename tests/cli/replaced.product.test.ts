/**
 * Goal: a long command asks for a restart when TypeKV is replaced.
 * Method: run it in a copy of the checkout, and change a file of the grader there.
 */
import { spawn } from 'node:child_process';
import { appendFileSync, cpSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';

import { EXIT } from '#cli/exit-codes';
import { REPLACED } from '#grader/result-cache/running-code';
import { PROJECT_ROOT } from '#grader/root';

import { reader } from './testing/read-output';
import { ended, withoutNpm } from './testing/run-typekv';

const copy = mkdtempSync(join(tmpdir(), 'typekv-replaced-'));
beforeAll(() => {
  const filter = (path: string): boolean => !/^(?:\.|node_modules|reports|site)/.test(relative(PROJECT_ROOT, path));
  cpSync(PROJECT_ROOT, copy, { recursive: true, filter });
  symlinkSync(join(PROJECT_ROOT, 'node_modules'), join(copy, 'node_modules'), 'junction');
});
afterAll(() => rmSync(copy, { recursive: true, maxRetries: 5 }));

test.each([
  ['next lab1 --watch --test lab1/delete', /Waiting for a change/],
  ['grade lab1 --watch --test lab1/delete --no-type-check', /Waiting for a change/],
  ['soak lab1 --minutes 0.05', /Soaking/],
])('%s gives no further verdict', async (command, started) => {
  const words = ['typekv', ...command.split(' '), '--solution', './reference', '--workers', '1'];
  const child = spawn(process.execPath, words, { cwd: copy, env: withoutNpm() });
  const end = ended(child);
  const before = await reader(child)(started);
  for (const file of ['grader/version.ts', 'reference/lab1/raw-api.ts']) appendFileSync(join(copy, file), '// New.\n');
  const { status, stdout, stderr } = await end;
  expect([status, stderr]).toEqual([EXIT.usage, `${REPLACED}\n`]);
  expect(stdout.slice(before.length)).not.toMatch(/pass|fail|points/i);
});
