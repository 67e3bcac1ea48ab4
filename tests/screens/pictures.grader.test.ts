/**
 * Goal: the report of a simulation with faults agrees with its trace, and a replay leaves that report alone. Method:
 * grade a reference with one change. Most golden screens come from scripted tests, which have no partitions.
 */
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { falseClaimsIn } from '#harness/report/testing/check-picture';
import { copyFiles, discardFiles, makeTemporaryFolder } from '#server/system/files';
import { reportsIn } from '#tools/screens/screens';

import { callTypekv } from '../cli/testing/call-typekv';

const VOTE = ['lab2a/election.ts', /const grants = isFree && .*/, 'const grants = isFree;'] as const;
const EPOCH = ['lab3b/epoch.ts', '{ version: true, confVer: false }', '{ version: false, confVer: false }'] as const;

let solution: string;
let reports: string;
beforeEach(() => {
  solution = makeTemporaryFolder('typekv-picture-');
  reports = join(solution, 'reports');
  copyFiles(join(PROJECT_ROOT, 'reference'), solution);
});
afterEach(() => discardFiles(solution));

function change([file, old, text]: typeof VOTE | typeof EPOCH): void {
  const path = join(solution, file);
  writeFileSync(path, readFileSync(path, 'utf8').replace(old, text));
}

async function grade(...words: string[]): Promise<void> {
  await callTypekv('grade', ...words, '--solution', solution, '--report', reports, '--no-type-check', '--workers', '1');
}

test('a partition opens its fault, its messages are drawn as lost, and a store is not called a node', async () => {
  change(VOTE);
  await grade('lab2b', '--test', 'lab2b/partitions', '--seed', '3');
  const [report] = reportsIn(reports);
  const { steps } = report!.story;
  expect(falseClaimsIn(report!)).toEqual([]);
  expect(steps[0]!.faultIndex).toBeDefined();
  expect(steps.flatMap(({ messages = [] }) => messages)).toContainEqual(expect.objectContaining({ is: 'lost' }));
  expect(steps.map(({ say }) => say).join('\n')).not.toMatch(/node \d/i);
});

test('an entry is drawn as committed, also if its row has lost its place to a key', async () => {
  change(EPOCH);
  await grade('lab3b', '--test', 'lab3b/splitting', '--seed', '3');
  expect(reportsIn(reports).map(falseClaimsIn)).toEqual([[]]);
});

test('the replay of another run with the same seed overwrites no file, and gets a report of its own', async () => {
  change(VOTE);
  await grade('lab2ab', '--test', 'simulated-replication', '--seed', '1');
  const readAll = () => readdirSync(reports).map((file) => [file, readFileSync(join(reports, file), 'utf8')]);
  const before = readAll();
  const saved = join(solution, 'saved.replay.json');
  const run = { schema: 1, test: 'lab2ab/simulated-replication', seed: 1, variation: { steps: {}, settings: {} } };
  writeFileSync(saved, JSON.stringify(run));
  await grade('--replay', saved);
  expect(readAll()).toEqual(expect.arrayContaining(before));
  expect(reportsIn(reports).map(falseClaimsIn)).toEqual([[], []]);
});
