/** The property of terms in `random-class.grader.test.ts`, with many more draws. */
import * as fc from 'fast-check';

import { checkTerm } from '#teach/class/testing/check-term';
import { termPlans } from '#teach/class/testing/random-term';

jest.setTimeout(1_200_000);

test('in many terms, each person has the files and the lateness of the draw, or a reported problem', async () => {
  await fc.assert(fc.property(termPlans, checkTerm), { seed: 2, numRuns: 500 });
});
