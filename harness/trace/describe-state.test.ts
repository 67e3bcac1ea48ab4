import { logFacts } from './describe-state';

test('the facts of a log leave out the holes that a solution has made', () => {
  const entries = [{ index: 1, term: 1 }, undefined as never];
  entries[3] = { index: 4, term: 2 };
  expect(logFacts(entries).entries).toStrictEqual([
    [1, 1],
    [4, 2],
  ]);
});
