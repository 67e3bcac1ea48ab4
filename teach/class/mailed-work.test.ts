/** Goal: the name of a mailed file finds its author, and few others. Method: usual names, and a class of 900. */
import { mayReplace, rowsNamedIn } from './mailed-work';
import type { SubmissionOrigin } from './results';

function found(file: string, names: readonly string[]): string[] {
  const rows = names.map((name, i) => ({ name, id: String(1000 + i), platform: 'canvas' }) as SubmissionOrigin);
  return rowsNamedIn(file, rows).map(({ name }) => name);
}

describe.each([
  ['lovelaceada', 'adamsjohn', 'hoppergrace'],
  ['Ada Lovelace', 'John Adams', 'Grace Hopper'],
])('in a class with %s', (...names) => {
  test.each([
    ...['Ada Lovelace', 'Lovelace, Ada', 'ada_lovelace_lab1 (2)', 'AdaLovelace', 'adalovelacefix', 'alovelace'],
    ...['Lovelace', 'Augusta Lovelace', 'Ada King Lovelace', 'ÁDA LOVELACE', 'lab1-1000'],
  ])('%s is her file', (file) => expect(found(file, names)).toEqual([names[0]]));

  test('a first name counts if it stands alone', () => {
    expect([found('from Grace, fixed', names), found('Grace Kelly', names)]).toEqual([[names[2]], []]);
  });
});

test.each([
  ['Jörg Müller', 'muellerjoerg'],
  ['王伟', '伟 王'],
  ['Tony Li', 'liwei'],
  ['team 7', 'team7'],
])('%s finds %s', (file, name) => expect(found(file, ['team8', name, 'Bob'])).toEqual([name]));

test('a file with two names finds both students', () => {
  const names = ['lovelaceada', 'byronandy', 'byronbob'];
  expect(found('Lovelace and Bob Byron', names)).toEqual(expect.arrayContaining(['lovelaceada', 'byronbob']));
});

test('in a class of 900 in which all share their first and last names with others, a full name finds one', () => {
  const thirty = (ending: string): string[] =>
    'bdfgkl'.split('').flatMap((first) => 'mnprs'.split('').map((second) => `${first}i${second}${ending}`));
  const people = thirty('a').flatMap((first) => thirty('ton').map((last) => [first, last] as const));
  const names = people.map(([first, last]) => last + first);
  for (const i of [0, 417, 899]) expect(found(people[i]!.join(' '), names)).toEqual([names[i]]);
});

test('among 2,000 numbered teams, a mailed file may replace only the work of its own', () => {
  const attempt = { number: 1, count: 1 };
  const mailed = { key: 'mailed', name: 'Team 17', source: 'Team 17.zip', attempt } as SubmissionOrigin;
  const teams = Array.from({ length: 2_000 }, (_, i) => ({
    key: `team${i}`,
    name: `team${i}`,
    platform: 'canvas',
    attempt,
  }));
  const rows = [mailed, ...(teams as SubmissionOrigin[])];
  expect(rows.filter((row) => mayReplace(mailed, row, rows)).map(({ key }) => key)).toEqual(['team17']);
});
