import { harmlessProblems, parseHarmless } from './harmless';

const PART = { name: 'lab2ab', folder: 'lab2a' };

test('a reason may have several lines, and covers the names up to the next empty line', () => {
  const listed = parseHarmless(PART, '# One\n# reason.\na\nb\n\n# Another.\nc\n');
  expect(listed.map(({ id, reason }) => `${id}: ${reason}`)).toEqual([
    'lab2ab/a: One reason.',
    'lab2ab/b: One reason.',
    'lab2ab/c: Another.',
  ]);
});

test('a name that is not generated, or has no reason, is reported with its line', () => {
  const listed = parseHarmless(PART, '# A reason.\na\ngone\n\nb\n');
  expect(harmlessProblems(listed, [{ id: 'lab2ab/a' }, { id: 'lab2ab/b' }])).toEqual([
    'grader/parts/lab2a/mutants/lab2ab.harmless:3: no mutant lab2ab/gone is generated. Remove the name, or correct it.',
    'grader/parts/lab2a/mutants/lab2ab.harmless:5: lab2ab/b has no reason. Write it above the name, after a #.',
  ]);
});
