import { isSubject, withSubject } from './subject';
import { violation } from './verdict';

test('a violation has the subject of its check, together with that of the enclosing checks', () => {
  const { failure } = withSubject(
    () => ({ actors: ['store 1'], index: 1 }),
    () => violation('log', 'Wrong.', [], () => ({ index: 7 })),
  );
  expect(failure.subject).toEqual({ actors: ['store 1'], index: 7 });
  expect(violation('log', 'Wrong.').failure.subject).toBeUndefined();
});

test('a subject that cannot be described is left out, and the violation stays', () => {
  const { failure } = violation('log', 'Wrong.', [], () => ({ key: String(Object.create(null)) }));
  expect([failure.verdict, failure.subject]).toEqual(['violation', undefined]);
});

test('a huge value of a solution is shortened, so that the subject is valid', () => {
  const values = { label: '', expected: 'a', yours: 'x'.repeat(5_000) };
  const { subject } = violation('log', 'Wrong.', [], () => ({ comparison: Array(100).fill(values) })).failure;
  expect([isSubject(subject), subject?.comparison?.length]).toEqual([true, 8]);
});

test.each([
  null,
  { actors: 'store 1' },
  { index: '1' },
  { rejects: 'all' },
  { comparison: [{ label: '' }] },
  { other: 1 },
])('%j is no subject', (value) => {
  expect(isSubject(value)).toBe(false);
});
