/**
 * Goal: results have all fields that they had in a release, and its replay files still reproduce their failure.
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
import { CheckoutProgram } from '#tools/release/checkout-program';
import { ExportedNames } from '#tools/release/exported-names';
import { missingNames, type Names, readNames, RELEASES } from '#tools/release/names';
import { resultModules } from '#tools/release/public-modules';
import { sampleCluster, sampleGrades, writeFailingSolution } from '#tools/release/sample-runs';

const folder = mkdtempSync(join(tmpdir(), 'typekv-results-'));
const typekv = new CheckoutProgram(PROJECT_ROOT);
const types = new ExportedNames(PROJECT_ROOT, resultModules(PROJECT_ROOT));
let today: Names;

beforeAll(async () => {
  const has = (): boolean => true;
  today = { ...(await sampleGrades(typekv, has, folder)), ...(await sampleCluster(typekv, has, folder)) };
  writeFailingSolution(PROJECT_ROOT, join(folder, 'failing'));
});

afterAll(() => rmSync(folder, { recursive: true }));

describe.each(RELEASES)('release %s', (release) => {
  const replays = RELEASED_FILES.list(release).filter((path) => path.startsWith('replays/'));

  test('results have its fields', () => {
    expect(missingNames(readNames(release).results, today)).toEqual([]);
  });

  test('the types of results have its fields, also the optional ones', () => {
    const { resultTypes } = readNames(release);
    const missing = missingNames(resultTypes, types.keep(resultTypes));
    // `withReleasedFields` adds this field when it writes the results.
    expect(missing.filter((path) => !path.endsWith('.failure .reading'))).toEqual([]);
  });

  test.each(replays)('%s is read, and names a test that exists', (file) => {
    const [planned] = select({ parts: [], replay: RELEASED_FILES.locate(release, file) }, EDITION).tests;
    expect(planned?.variation).toMatchObject({ faults: expect.any(Array) });
  });

  test('its replay file of lab1 finds the write that was not synced', async () => {
    const file = replays.find((path) => path.startsWith('replays/lab1-'))!;
    const replay = RELEASED_FILES.locate(release, file);
    const options = ['--solution', join(folder, 'failing'), '--no-type-check', '--report', join(folder, 'replayed')];
    const json = join(folder, 'replayed.json');
    await typekv.run(['grade', '--replay', replay, ...options, '--json', json], EXIT.failed);
    const failed = failedTests(JSON.parse(readFileSync(json, 'utf8')) as GradeResults);
    expect(failed.map(({ failure }) => failure!.rule)).toEqual(['durability']);
  });
});
