import { assertInvariants } from './assertions';

const BEFORE = { term: 3, vote: 1, applied: 5, committed: 6, stable: 7, lastIndex: 8, lastTerm: 2 };

test.each([
  [{ term: 2 }, 'the term has decreased'],
  [{ vote: 2 }, 'the vote of a term has changed'],
  [{ vote: 0 }, 'the vote of a term has changed'],
  [{ lastTerm: 4 }, 'the log has an entry of a later term'],
  [{ committed: 5 }, 'the commit index has decreased'],
  [{ applied: 4 }, 'the applied index has decreased'],
  [{ applied: 7 }, 'an entry was applied before it was committed'],
  [{ committed: 9 }, 'the commit index is beyond the log'],
  [{ lastIndex: 6 }, 'the stable index is beyond the log'],
])('the change %j stops a store, because %s', (change, violation) => {
  expect(() => assertInvariants(9, BEFORE, { ...BEFORE, ...change })).toThrow(`region 9: ${violation}: from {"term":3`);
});

test('a new leader may replace the vote and the uncommitted entries', () => {
  const now = { ...BEFORE, term: 4, vote: 2, stable: 6, lastIndex: 7, lastTerm: 4 };
  expect(() => assertInvariants(9, BEFORE, now)).not.toThrow();
});
