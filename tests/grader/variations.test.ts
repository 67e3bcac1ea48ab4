/** Goal: an edit of the reference that breaks a variation is noticed without grading anything. */

import { PRE_VOTE_IN_LAB2A, VARIATIONS, combinations, variedFiles } from './variations';

test('every variation applies (if not, correct its edit)', () => {
  const refused = [...VARIATIONS, PRE_VOTE_IN_LAB2A].flatMap((variation) => {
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
