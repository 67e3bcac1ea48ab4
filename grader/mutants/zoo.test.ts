/** Goal: each mutant of the zoo has a description and a known kill, and its edits apply. */
import { EDITION } from '#grader/catalogue/course';
import { testById } from '#grader/catalogue/suites';

import { designFolder, designsOf } from './designs';
import { editedPaths } from './edits';
import { mutatedFiles, mutatedPartsOf } from './inject-mutant';
import { readKnownKills } from './known-kills';
import { findMutants, isGivenCode } from './mutants';

const mutants = findMutants();

/**
 * The minimum length of a mutant's description, in characters. A shorter one cannot explain the bug and how a student
 * would write it.
 */
const DESCRIPTION_LENGTH_MIN = 60;

test('every mutant has a description below its name: at least 60 characters, in at most four lines of 140', () => {
  const isGood = (description: string): boolean => {
    const lines = description.split('\n');
    return (
      description.length >= DESCRIPTION_LENGTH_MIN && lines.length <= 4 && lines.every((line) => line.length <= 140)
    );
  };
  expect(mutants.filter(({ description }) => !isGood(description)).map(({ id }) => id)).toEqual([]);
});

test('every mutant changes only its own part or given code', () => {
  for (const { id, part, edits } of mutants) {
    const changed = editedPaths(edits);
    const solutions = [`reference/${part}/`, ...designsOf(part).map((design) => `${designFolder(design)}/`)];
    const isOwn = EDITION.isWithoutPoints(part)
      ? changed.every(isGivenCode)
      : solutions.some((folder) => changed.every((path) => path.startsWith(folder)));
    expect([id, changed.length > 0 && isOwn]).toEqual([id, true]);
  }
});

test('every mutant applies (if not, correct its edit, or run npx typekv zoo --rebase)', () => {
  const refused = mutants.flatMap((mutant) => {
    try {
      mutatedFiles(mutant, mutatedPartsOf(mutant));
      return [];
    } catch (error) {
      return [`${mutant.id}: ${(error as Error).message}`];
    }
  });
  expect(refused).toEqual([]);
});

test('the test that killed each mutant is recorded, with a seed that a grade runs', () => {
  const kills = readKnownKills();
  expect(Object.keys(kills)).toEqual(mutants.map(({ id }) => id));
  for (const [mutant, { test: id, seed }] of Object.entries(kills)) {
    const graded = testById(id, EDITION);
    expect(seed === null).toBe(graded.kind === 'real');
    if (graded.kind === 'simulated') expect([mutant, seed! >= 1 && seed! <= graded.seeds]).toEqual([mutant, true]);
  }
});
