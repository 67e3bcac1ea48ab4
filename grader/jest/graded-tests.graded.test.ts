/** The graded tests in a checkout's jest: `npx jest -t lab1`. */
import { CATALOGUE } from '#grader/catalogue/catalogue';
import { PARTS } from '#kit/parts';

import { gradeTest } from './grade-test';

describe.each(PARTS.map((part) => part.name))('%s', (part) => {
  const ofPart = CATALOGUE.filter((test) => test.part === part);
  test.each(ofPart.map((test) => [test.id, test.title, test.points] as const))('%s: %s [%i points]', (id) =>
    gradeTest(id),
  );
});
