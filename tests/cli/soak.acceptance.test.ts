import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { EXIT } from '#cli/exit-codes';

import { ended, runTypekv, startTypekv } from './testing/run-typekv';

test('a soak runs the code of labs unless another solution is named, and says so first', async () => {
  const { status, stdout } = await runTypekv('soak', 'lab1', '--minutes', '5', '--workers', '1');
  expect(stdout).toMatch(
    /^Soaking lab1 with the code of labs, 5 minutes, seeds from 1000000 on …\nround 1: .*, a failure, /,
  );
  expect(stdout).toContain('not implemented yet: lab1: ');
  expect(status).toBe(EXIT.pointsLost);
});

test('a soak ends when its time is over, in the middle of a round, and names the tests that had no time', async () => {
  // Give the soak so little time that it ends before a worker has even loaded the code.
  const { status, stdout } = await runTypekv(
    'soak',
    '--part',
    'lab2b',
    '--solution',
    'reference',
    '--minutes',
    '0.001',
  );
  expect(stdout).toMatch(/^Soaking lab2b with the code of reference, 0\.001 minutes, /);
  expect(stdout).not.toContain('round 1');
  expect(stdout).toContain('The time was too short to run: lab2b/');
  expect(status).toBe(EXIT.pass);
});

test('a soak takes assumed parts from the reference, and so does the command that replays its failure', async () => {
  const options = ['--assume', 'lab4a,lab4c', '--minutes', '5', '--workers', '1'];
  const { stdout } = await runTypekv('soak', '--part', 'lab4', ...options);
  expect(stdout).toContain('not implemented yet: lab4b: ');
  expect(stdout).not.toContain('not implemented yet: lab4a: ');
  expect(stdout).toContain('--assume lab4a,lab4c');
});

test('the results of a soak that is told to stop say that it was interrupted', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'typekv-soak-'));
  const file = join(folder, 'results.json');
  const soak = startTypekv('soak', '--part', 'lab2b', '--solution', 'reference', '--workers', '1', '--json', file);
  const end = ended(soak);
  await once(soak.stdout!, 'data');
  soak.kill('SIGTERM');
  expect((await end).status).toBe(EXIT.interrupted);
  expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({ interrupted: true });
  rmSync(folder, { recursive: true });
});
