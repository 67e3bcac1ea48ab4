import { undoesVote } from './undone-vote';

test('a vote is undone if it changes within its term, or if the term falls', () => {
  expect(undoesVote({ term: 5, vote: 2 }, { term: 5, vote: 0 })).toBe(true);
  expect(undoesVote({ term: 5, vote: 2 }, { term: 5, vote: 3 })).toBe(true);
  expect(undoesVote({ term: 5, vote: 0 }, { term: 4, vote: 0 })).toBe(true);
});

test('a first vote and a later term undo nothing', () => {
  expect(undoesVote({ term: 5, vote: 0 }, { term: 5, vote: 3 })).toBe(false);
  expect(undoesVote({ term: 5, vote: 2 }, { term: 6, vote: 0 })).toBe(false);
});
