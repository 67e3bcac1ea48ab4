/**
 * Goal: a full-size assignment, the sharded store in `shards/`, fits `typekv/lab` and `startRaft`. Method: grade its
 * solution on the reference's Raft. The golden screens cover its mutants.
 */
import { join } from 'node:path';

import { copyFiles, discardFiles, makeTemporaryFolder, writeFiles } from '#server/system/files';
import { runTypekv } from '#tests/cli/testing/run-typekv';

const COURSE = 'timezone: UTC\nlabs: [{ folder: shards, needs: [lab2c] }]\nassignments: { a: { parts: [shards] } }\n';

const home = makeTemporaryFolder('typekv-test-');
afterAll(() => discardFiles(home));

test('the solution of the sharded store gets all points', async () => {
  copyFiles(join(__dirname, 'shards'), join(home, 'shards'));
  writeFiles(home, new Map([['course.yml', COURSE]]));
  const options = ['--solution', 'reference', '--no-type-check', '--fresh', '--workers', '1'];
  const grade = await runTypekv('grade', 'shards', '--course', join(home, 'course.yml'), ...options);
  expect(grade).toMatchObject({ status: 0, stdout: expect.stringContaining('100 of 100 points') });
});
