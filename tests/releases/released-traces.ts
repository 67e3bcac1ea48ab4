/**
 * Goal: a replay file of a release gives its former run. Method: such a file has the default settings, so grade the
 * release's reference with a seed that has them too, and compare the trace hashes with the recorded ones.
 *
 * tests/grader/two-sided.acceptance.test.ts runs these tests, because its grade of the reference has many of the runs.
 */
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { PROJECT_ROOT } from '#grader/root';
import type { GradePool } from '#grader/run/make-pool';
import { select } from '#grader/run/plan/plan';
import { findSolution, foldersFor } from '#grader/run/plan/solution';
import { runTests } from '#grader/run/run-tests';
import type { TestRun } from '#grader/run/test-run';
import { RELEASED_FILES } from '#harness/testing/released-files';
import { combineHashes } from '#harness/trace/hash';
import { COURSE_PARTS } from '#kit/parts';
import { discardFiles, makeTemporaryFolder } from '#server/system/files';
import type { ReferenceGrade } from '#tests/grader/reference-checks';
import { RELEASES, readJson } from '#tools/release/names';
import { TRACES_FILE, TRACES_SEED, type Traces } from '#tools/release/sample-runs';

import { compiledCode } from './released-code';

/** The tests whose runs a correction has changed, by the last release with the old run. See decision 10. */
const CORRECTED: Readonly<Record<string, readonly string[]>> = {
  '0.4.0': ['lab2ab/figure-8'],
  '0.8.0': [
    'lab2aa/election-timer',
    'lab2aa/majority-of-votes',
    'lab2aa/quorum-check',
    'lab2b/overwritten-proposal',
    'lab2b/deposed-leader-waits',
    'lab2b/impossible-commands',
    'lab2b/log-on-disk',
    'lab2b/one-synced-batch',
    'lab2b/no-needless-write',
    'lab2b/applied-with-index',
    'lab2b/same-command-twice',
    'lab2b/many-regions',
    'lab2c/install-crash',
    'lab3a/timeout-now',
    'lab3a/transfer-targets',
    'lab3b/epoch-numbers',
    'lab3b/propose-change-peer',
    'lab3b/apply-change-peer',
    'lab3b/own-removal',
    'lab3b/propose-split',
    'lab3b/apply-split',
    'lab3b/early-right-half',
    'lab3b/removed-right-half',
    'lab3b/stale-when-applied',
    'lab3b/random-commands',
    'lab4b/prewrite-conflicts',
    'lab4b/commit-writes',
    'lab4b/commit-refused',
    'lab4b/commit-all-or-nothing',
    'lab4b/commit-repeated',
    'lab4c/rollback',
    'lab4c/resolve-locks',
  ],
  '0.9.0': [
    'lab3b/random-commands',
    'lab3b/splits-by-size',
    'lab3b/sleeps-through-removal',
    'lab3b/away-during-splits',
    'lab3b/moving-peers',
    'lab3b/everything',
    'lab3c/new-store',
    'lab3c/down-store',
    'lab3c/everything',
    'lab4c/everything',
  ],
};

const REFERENCE = join(PROJECT_ROOT, 'reference');

/** @param grade its runs of the recorded seed are not repeated */
export function describeReleasedTraces(grade: ReferenceGrade): void {
  const { pool } = grade;
  const recorded = RELEASES.filter((release) => RELEASED_FILES.has(release, TRACES_FILE));
  const tracesByCode = new Map<string, Traces>();

  async function findTraces(solution: string): Promise<Traces> {
    const code = codeOfLabs(solution);
    if (tracesByCode.has(code)) return tracesByCode.get(code)!;
    const traces =
      code === codeOfLabs(REFERENCE)
        ? await gradeOneSeed(pool, REFERENCE, knownTraces(await grade.runs()))
        : await gradeOneSeed(pool, solution, {});
    tracesByCode.set(code, traces);
    return traces;
  }

  test.each(recorded)('with the default settings, the tests run as in release %s', async (release) => {
    const released = readJson<Traces>(RELEASED_FILES.locate(release, TRACES_FILE));
    const folder = makeTemporaryFolder('typekv-traces-');
    const today = await findTraces(RELEASED_FILES.restore(release, folder)).finally(() => discardFiles(folder));
    const changed = Object.keys(released).filter((id) => today[id] !== released[id]);
    const corrected = recorded.slice(recorded.indexOf(release)).flatMap((later) => CORRECTED[later] ?? []);
    expect(new Set(changed)).toEqual(new Set(corrected));
  });
}

function codeOfLabs(solution: string): string {
  const folders = new Set(COURSE_PARTS.map((part) => join(solution, part.folder)));
  return JSON.stringify([...folders].map(compiledCode));
}

/** The hashes of `TRACES_SEED` that these runs contain. */
function knownTraces(runs: readonly TestRun[]): Traces {
  const traces: Record<string, string> = {};
  for (const run of runs) {
    if (run.test.kind === 'real') continue;
    const ofSeed = run.runOf(TRACES_SEED);
    if (ofSeed !== undefined) traces[run.test.id] = combineHashes([ofSeed.traceHash]);
  }
  return traces;
}

/** Runs the tests of the four labs whose hashes are not known, and returns all hashes. */
async function gradeOneSeed(pool: GradePool, solution: string, known: Traces): Promise<Traces> {
  const { parts, tests } = select({ parts: COURSE_PARTS.map(({ name }) => name), seed: TRACES_SEED }, EDITION);
  const folders = foldersFor(findSolution(solution, EDITION), parts, new Set());
  const missing = tests.filter(({ test }) => !(test.id in known));
  const runs = await runTests(pool, folders, missing, { course: EDITION, confirm: false });
  expect(runs.filter((run) => run.verdict() !== 'pass').map((run) => run.test.id)).toEqual([]);
  return { ...known, ...Object.fromEntries(runs.map((run) => [run.test.id, run.summary().traceHash])) };
}
