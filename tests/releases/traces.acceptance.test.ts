/**
 * Goal: a replay file of a release gives its former run. Method: such a file has the default settings, so grade the
 * release's reference with a seed that has them too, and compare the trace hashes with the recorded ones.
 */
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { type GradePool, makePool } from '#grader/run/make-pool';
import { select } from '#grader/run/plan/plan';
import { findSolution, foldersFor } from '#grader/run/plan/solution';
import { runTests } from '#grader/run/run-tests';
import { RELEASED_FILES } from '#harness/testing/released-files';
import { COURSE_PARTS } from '#kit/parts';
import { discardFiles, makeTemporaryFolder } from '#server/system/files';
import { RELEASES, readJson } from '#tools/release/names';
import { TRACES_FILE, TRACES_SEED, type Traces } from '#tools/release/sample-runs';

import { compiledCode } from './released-code';

/** The tests whose runs a later release has corrected. docs/upgrading.md names them. */
const CORRECTED: Readonly<Record<string, readonly string[]>> = { '0.4.0': ['lab2ab/figure-8'] };

// A grade of the four labs, on a machine that other tests share.
jest.setTimeout(900_000);

const folder = makeTemporaryFolder('typekv-traces-');
afterAll(() => discardFiles(folder));

let pool: GradePool;
beforeAll(() => (pool = makePool(1)));
afterAll(() => pool.close());

const recorded = RELEASES.filter((release) => RELEASED_FILES.has(release, TRACES_FILE));

const tracesByCode = new Map<string, Promise<Traces>>();

function tracesOf(solution: string): Promise<Traces> {
  const parts = new Set(COURSE_PARTS.map((part) => join(solution, part.folder)));
  const code = JSON.stringify([...parts].map(compiledCode));
  const traces = tracesByCode.get(code) ?? gradeOneSeed(solution);
  tracesByCode.set(code, traces);
  return traces;
}

async function gradeOneSeed(solution: string): Promise<Traces> {
  const { parts, tests } = select({ parts: COURSE_PARTS.map(({ name }) => name), seed: TRACES_SEED }, EDITION);
  const folders = foldersFor(findSolution(solution, EDITION), parts, new Set());
  const runs = await runTests(pool, folders, tests, { course: EDITION, confirm: false });
  expect(runs.filter((run) => run.verdict() !== 'pass').map((run) => run.test.id)).toEqual([]);
  return Object.fromEntries(runs.map((run) => [run.test.id, run.summary().traceHash]));
}

test.each(recorded)('with the default settings, the tests run as in release %s', async (release) => {
  const released = readJson<Traces>(RELEASED_FILES.locate(release, TRACES_FILE));
  const today = await tracesOf(RELEASED_FILES.restore(release, join(folder, release)));
  expect(Object.keys(released).filter((id) => today[id] !== released[id])).toEqual(CORRECTED[release] ?? []);
});
