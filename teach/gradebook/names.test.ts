import { groupKey, isSameName } from './names';

test.each([
  ['Dan Quist', 'Quist, Dan'],
  ['Dan Quist', 'quistdan'],
  ['Ada King Lovelace', 'King, Ada Lovelace'],
  ["Mary-Ann O'Brien", 'OBRIEN, Maryann'],
  ['Søren Müller', 'MULLER_Soren'],
  ['Bo\u00a0Li\u200b', 'Bo Li'],
  ['Team 1', 'team1'],
  ['Team 🚀', '🚀-team'],
  ['王 伟', '王伟'],
])('%s is also %s', (one, other) => {
  expect([isSameName(one, other), isSameName(other, one)]).toEqual([true, true]);
});

test.each([
  ['C++', 'C#'],
  ['Team 🚀', 'Team 🔥'],
  ['Team A+', 'Team A'],
  ['Team *', 'Team'],
  ['Team 1 11', 'Team 11 1'],
  ['Team 1.2', 'Team 12'],
  ['Lab 1 Team 2', 'Lab 2 Team 1'],
  ['Dan Quist', 'Dan A. Quist'],
  ['Amy Lee', 'May Lee'],
  ['か', 'が'],
  ['-', '.'],
])('%s is not %s, also as a group', (one, other) => {
  expect([isSameName(one, other), isSameName(other, one), groupKey(one) === groupKey(other)]).not.toContain(true);
});

test("a separator in another place gives another person's name", () => {
  expect(isSameName('Li Nan', 'Lin An')).toBe(false);
});
