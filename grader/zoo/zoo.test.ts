/** Goal: each mutant of the zoo has a description and a known kill, and its patch applies. */
import { readFileSync } from 'node:fs';

import { isWithoutPoints } from '#grader/catalogue/suite-list';
import { testById } from '#grader/catalogue/suites';

import { DESIGNS_FOLDER, designsOf } from './designs';
import { mutatedFiles } from './inject-mutant';
import { readKnownKills } from './known-kills';
import { findMutants, isGivenCode } from './mutants';

const mutants = findMutants();

/**
 * The minimum length of a mutant's description, in characters. A shorter one cannot explain the bug and how a student
 * would write it.
 */
const DESCRIPTION_LENGTH_MIN = 60;

test('every mutant has a description of at most four lines, and changes only its own part or given code', () => {
  for (const { id, part, description, file } of mutants) {
    const lines = description.split('\n');
    expect([
      id,
      description.length >= DESCRIPTION_LENGTH_MIN && lines.length <= 4,
      lines.every((line) => line.length <= 140),
    ]).toEqual([id, true, true]);
    const changed = [...readFileSync(file, 'utf8').matchAll(/^diff --git a\/(\S+) b\/(\S+)$/gm)].flatMap(
      ([, from, to]) => [from!, to!],
    );
    const solutions = [`reference/${part}/`, ...designsOf(part).map((design) => `${DESIGNS_FOLDER}/${design}/`)];
    const isOwn = isWithoutPoints(part)
      ? changed.every(isGivenCode)
      : solutions.some((folder) => changed.every((path) => path.startsWith(folder)));
    expect([id, changed.length > 0 && isOwn]).toEqual([id, true]);
  }
});

test('the patch of every mutant applies (npx typekv zoo --rebase carries patches over edits)', () => {
  const refused = mutants.flatMap(({ id, file }) => {
    try {
      mutatedFiles(readFileSync(file, 'utf8'));
      return [];
    } catch (error) {
      return [`${id}: ${(error as Error).message}`];
    }
  });
  expect(refused).toEqual([]);
});

test('the test that killed each mutant is recorded, with a seed that a grade runs', () => {
  const kills = readKnownKills();
  expect(Object.keys(kills)).toEqual(mutants.map(({ id }) => id));
  for (const [mutant, { test: id, seed }] of Object.entries(kills)) {
    const graded = testById(id);
    expect(seed === null).toBe(graded.kind === 'real');
    if (graded.kind === 'simulated') expect([mutant, seed! >= 1 && seed! <= graded.seeds]).toEqual([mutant, true]);
  }
});
