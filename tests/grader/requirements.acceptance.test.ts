/**
 * Goal: if a row in the table of requirements names a `kill`, that test really kills that mutant. Method: inject the
 * mutant, and run the test with the seed of the row.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { testById } from '#grader/catalogue/suites';
import type { KnownKill } from '#grader/mutants/known-kills';
import { type Mutant, findMutants } from '#grader/mutants/mutants';
import { makePool } from '#grader/run/make-pool';
import type { ZooResult } from '#tools/mutation-testing/kill-mutant';
import { killMutants } from '#tools/mutation-testing/kill-mutants';

import { PAGES } from './page-tables';
import { readRequirements } from './requirements';

type RequirementKill = KnownKill & { readonly mutant: string };

const MUTANTS = findMutants();

/** The kills by their titles, so that a kill that several rows name is replayed once. */
const KILLS: ReadonlyMap<string, RequirementKill> = new Map(
  PAGES.flatMap(readRequirements)
    .flatMap((row) => ('tests' in row && row.kill !== undefined ? [{ ...row.kill, mutant: row.mutant }] : []))
    .map((kill) => [`${kill.test} kills ${kill.mutant} with seed ${kill.seed}`, kill]),
);

/** The zoo keeps one kill and one folder per mutant, so each kill gets its own copy of the mutant. */
function copyFor([title, kill]: readonly [string, RequirementKill], position: number): Mutant {
  const mutant = MUTANTS.find(({ id }) => id === kill.mutant);
  if (mutant === undefined) throw new Error(`The zoo has no mutant ${kill.mutant}.`);
  // The zoo grades the part that a mutant names, but the test can belong to a later part of the lab.
  return { ...mutant, id: title, name: `${mutant.name}-${position}`, part: testById(kill.test, EDITION).part };
}

/** In the order of `KILLS`. */
const results: ZooResult[] = [];

beforeAll(async () => {
  const folder = mkdtempSync(join(tmpdir(), 'typekv-requirements-'));
  const pool = makePool(1);
  try {
    const options = { pool, folder, known: Object.fromEntries(KILLS), all: false, shrink: false };
    for await (const result of killMutants([...KILLS].map(copyFor), options)) results.push(result);
  } finally {
    pool.close();
    rmSync(folder, { recursive: true, force: true });
  }
});

test.each([...KILLS.keys()])('%s', (title) => {
  const { by, broken } = results[[...KILLS.keys()].indexOf(title)]!;
  expect({ by, broken }).toEqual({ by: [KILLS.get(title)!.test], broken: undefined });
});
