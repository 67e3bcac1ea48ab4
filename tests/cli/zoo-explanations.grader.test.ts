/** Goal: `zoo --explanations` judges what a student sees of a mutant. Method: run the command for one mutant. */
import { EXIT } from '#cli/exit-codes';

import { runTypekv } from './testing/run-typekv';

test('zoo --explanations finds that the first place is in the mutated function', async () => {
  const options = ['--bug', 'unsynced-write', '--workers', '1'];
  const { status, stdout } = await runTypekv('zoo', 'lab1', '--explanations', ...options);
  expect(stdout).toMatch(/^named +lab1\/unsynced-write\n.*; steps: \d\n +clause in lab1\/\S+ write: /);
  expect(stdout).toContain('a right first place: 1 (100.0 %)\n');
  expect(status).toBe(EXIT.pass);
});
