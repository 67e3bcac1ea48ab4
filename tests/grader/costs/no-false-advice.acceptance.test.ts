/**
 * Goal: a solution of reasonable cost gets no advice. Method: run only the measurements on every correct solution that
 * we have. Each workload must also run to its end, because one that fails gives no advice either.
 * `no-false-advice.grader.test.ts` has the slower rest for the variations.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import type { CostUnit } from '#grader/costs/units';
import { temporarySecondSolution } from '#grader/mutants/testing/second-solution';
import { PROJECT_ROOT } from '#grader/root';
import { findSolution, foldersFor } from '#grader/run/plan/solution';
import { PROGRAMS } from '#tools/release/releases';

import { VARIATIONS, variedFiles } from '../variations';
import { WarmGrader } from '../warm-grader';
import { type Measured, countsKeptObjects, measureOnly, measuredParts } from './advice-of';

const grader = new WarmGrader();

type TrueAdvice = readonly [part: string, name: string, unit: CostUnit];

/** These rows are JSON, in which each byte of an image needs at least two digits. The second solution has them, too. */
const JSON_ROWS: TrueAdvice = ['lab6a', 'encodeRow', 'bytes written'];

/** The advice that is true, by solution. */
const TRUE_ADVICE: Readonly<Record<string, TrueAdvice>> = {
  // These two send the missing entries again for each of 20 rejections after one lost append: 92,000 bytes for 12,200.
  'second solution': ['lab2ab', 'handleAppendResponse', 'bytes sent'],
  'lab2a/probe-after-every-rejection': ['lab2ab', 'handleAppendResponse', 'bytes sent'],
  // It syncs twice for each batch.
  'lab1/extra-syncs': ['lab1', 'StandaloneStorage.write', 'syncs'],
  // It writes the apply state 20 times where once is enough: 21 records for 2 in a round of reads.
  'lab2b/apply-state-after-each-entry': ['lab2b', 'applyCommitted', 'records written'],
  // These two read all versions of a key to find one.
  'lab4a/all-records-first': ['lab4a', 'getValue', 'records read'],
  'lab4a/own-record-among-all': ['lab4a', 'currentWrite', 'records read'],
  // Its assertions read the records of each locked key.
  'lab4b/true-assertions': ['lab4b', 'kvPrewrite', 'iterators opened'],
  // The prewrites of one transaction wait for each other, because each takes the latch of the primary key.
  'lab4b/more-latches': ['lab4b', 'kvPrewrite', 'requests at once'],
  // These two write a batch, and so sync, for each lock that they resolve.
  'lab4c/one-write-per-resolved-lock': ['lab4c', 'kvResolveLock', 'syncs'],
  'lab4c/resolve-key-by-key': ['lab4c', 'kvResolveLock', 'syncs'],
  // These four first look at the data with a reader of their own, and then open a second one.
  'lab1/two-readers': ['lab1', 'rawScan', 'readers opened'],
  'lab4b/commit-latches-only-open-keys': ['lab4b', 'kvCommit', 'readers opened'],
  'lab4b/prewrite-fails-fast': ['lab4b', 'kvPrewrite', 'readers opened'],
  'lab4b/prewrite-reads-first': ['lab4b', 'kvPrewrite', 'readers opened'],
  // It opens an iterator for each lock.
  'lab4c/locks-found-in-an-update': ['lab4c', 'kvResolveLock', 'iterators opened'],
  // All status checks wait in one queue.
  'lab4c/status-checks-take-turns': ['lab4c', 'kvCheckTxnStatus', 'requests at once'],
  // It reads the whole region for each scan.
  'lab4c/scan-in-one-pass': ['lab4c', 'kvScan', 'records read'],
  'lab6a/other-formats': JSON_ROWS,
  // After 8 conflicts, it needs a transaction for each of 2,000 rows.
  'lab6b/batches-stay-small': ['lab6b', 'backfillIndex', 'transactions'],
};

function expectOnlyTrueAdvice(solution: string, { advice, failures }: Measured): void {
  expect(failures).toEqual([]);
  const found = Object.entries(advice).map(([part, costs]) => [part, costs.function, costs.unit]);
  const expected = solution in TRUE_ADVICE ? [TRUE_ADVICE[solution]] : [];
  expect(found).toEqual(solution === 'second solution' ? [...expected, JSON_ROWS] : expected);
}

const SOLUTIONS = [
  ['reference', join(PROJECT_ROOT, 'reference')],
  ['second solution', temporarySecondSolution()],
  ['released reference', PROGRAMS.restoreForTests('solution')],
];

test.each(SOLUTIONS)('the %s gets no false advice', async (name, folder) => {
  const names = measuredParts(readdirSync(folder));
  const parts = EDITION.parts.filter((part) => names.includes(part.name));
  const folders = foldersFor(findSolution(folder, EDITION), parts, new Set());
  expectOnlyTrueAdvice(name, await measureOnly(grader.nextPool(), folders, names));
});

/** The later folders whose workloads run the code of a folder. */
const USERS: Readonly<Record<string, readonly string[]>> = {
  lab2a: ['lab2c', 'lab3a'],
  lab2c: ['lab3a'],
  lab4a: ['lab4b', 'lab4c'],
  lab4b: ['lab4c'],
};

const MEASURED = VARIATIONS.filter(({ folder }) => measuredParts([folder]).length > 0);

test.each(MEASURED)('the variation $id gets no false advice', async (variation) => {
  // An expensive function also makes its callers expensive.
  const users = variation.id in TRUE_ADVICE ? [] : (USERS[variation.folder] ?? []);
  const parts = measuredParts([variation.folder, ...users]);
  const isQuick = (id: string): boolean => !countsKeptObjects(id);
  const { pool, folders } = grader.load(variedFiles([variation]));
  expectOnlyTrueAdvice(variation.id, await measureOnly(pool, folders, parts, isQuick));
});
