/**
 * Goal: results have the fields of the latest release, and the replay files of all releases reproduce their failure.
 * Method: repeat the runs with which the releases were recorded.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { EXIT } from '#cli/exit-codes';
import { EDITION } from '#grader/catalogue/course';
import { failedTests } from '#grader/output/failure-reasons';
import { PROJECT_ROOT } from '#grader/root';
import { select } from '#grader/run/plan/plan';
import type { GradeResults } from '#grader/run/results';
import { RELEASED_FILES } from '#harness/testing/released-files';
import { treeFiles } from '#server/system/list-files';
import { CheckoutProgram } from '#tools/release/checkout-program';
import { ExportedNames } from '#tools/release/exported-names';
import { resultModules } from '#tools/release/public-modules';
import { sampleCluster, sampleGrades, writeFailingSolution } from '#tools/release/sample-runs';

import { callTypekv } from '../cli/testing/call-typekv';
import { RELEASED_NAMES, lostNames } from './removed-names';

const folder = mkdtempSync(join(tmpdir(), 'typekv-results-'));
const typekv = new CheckoutProgram(PROJECT_ROOT);

beforeAll(() => writeFailingSolution(PROJECT_ROOT, join(folder, 'failing')));
afterAll(() => rmSync(folder, { recursive: true }));

test('results have the fields of the latest release', async () => {
  const today = { ...(await sampleGrades(typekv, folder)), ...(await sampleCluster(typekv, folder)) };
  expect(lostNames(RELEASED_NAMES.results, today)).toEqual([]);
});

test('the types of results have the fields of the latest release, also the optional ones', () => {
  const types = new ExportedNames(PROJECT_ROOT, resultModules(PROJECT_ROOT));
  expect(lostNames(RELEASED_NAMES.resultTypes, types.keep(RELEASED_NAMES.resultTypes))).toEqual([]);
});

describe.each(RELEASED_FILES.releasesWith('replays'))('release %s', (release) => {
  const released = RELEASED_FILES.of(release).restoreForTests();
  const replays = treeFiles(released, 'replays');

  test.each(replays)('%s is read, and names a test that exists', (file) => {
    const [planned] = select({ parts: [], replay: join(released, file) }, EDITION).tests;
    expect(planned?.variation).toMatchObject({ faults: expect.any(Array) });
  });

  test('its replay file of lab1 finds the write that was not synced', async () => {
    const file = replays.find((path) => path.startsWith('replays/lab1-'))!;
    const replay = join(released, file);
    const options = ['--solution', join(folder, 'failing'), '--no-type-check', '--report', join(folder, 'replayed')];
    const json = join(folder, 'replayed.json');
    const graded = await callTypekv('grade', '--replay', replay, ...options, '--workers', '1', '--json', json);
    expect(graded).toMatchObject({ status: EXIT.failed });
    const failed = failedTests(JSON.parse(readFileSync(json, 'utf8')) as GradeResults);
    expect(failed.map(({ failure }) => failure!.rule)).toEqual(['durability']);
  });
});
