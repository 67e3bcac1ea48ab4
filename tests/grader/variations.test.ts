/** Goal: an edit of the reference that breaks a variation is noticed without grading anything. */
import { join } from 'node:path';

import { readMutantsFile } from '#grader/mutants/mutants-file';

import { VARIATIONS, combinations, variedFiles } from './variations';

test('every variation applies (if not, correct its edit)', () => {
  const { edits } = readMutantsFile(join(__dirname, 'pre-vote-in-lab2a.mutants'))[0]!;
  const refused = [...VARIATIONS, { id: 'lab2a/pre-vote', folder: 'lab2a', edits }].flatMap((variation) => {
    try {
      variedFiles([variation]);
      return [];
    } catch (error) {
      return [`${variation.id}: ${(error as Error).message}`];
    }
  });
  expect(refused).toEqual([]);
});

test('each variation is in a combination, and each combination applies', () => {
  for (const variations of combinations()) expect(variedFiles(variations)).not.toEqual(variedFiles([]));
  expect(new Set(combinations().flat())).toEqual(new Set(VARIATIONS));
});
