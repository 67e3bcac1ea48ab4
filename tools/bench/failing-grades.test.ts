import { mutatedFiles } from '#grader/mutants/inject-mutant';

import { ENDLESS_BUGS, chooseMutants } from './failing-grades';

test('each of the four labs has a quarter of the mutants', () => {
  const labs = chooseMutants(10).map(({ part }) => part.slice(0, 4));
  expect(labs).toEqual(['lab1', 'lab1', 'lab2', 'lab2', 'lab3', 'lab3', 'lab3', 'lab4', 'lab4', 'lab4']);
});

test.each(ENDLESS_BUGS)('the bug $id applies to the reference', (bug) => {
  expect(() => mutatedFiles(bug)).not.toThrow();
});
