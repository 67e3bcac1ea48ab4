import { type KnownRow, matchSettings } from './match-settings';
import { assignmentWith } from './testing/sample-assignment';

const rowsOf = (...names: string[]): KnownRow[] => names.map((name, i) => ({ key: `r${i}`, identities: [{ name }] }));

function excuse(name: string, rows: readonly KnownRow[]) {
  const assignment = assignmentWith('parts: [lab1]', `students: { "${name}": { excused: true } }`);
  return matchSettings(assignment, rows).settings.map(({ personal = [] }) => personal.map((each) => !!each.excuse));
}

test.each(['Dan Quist', 'dan quíst', 'Quist Dan'])('the entry %s names "Quist, Dan"', (name) => {
  expect(excuse(name, rowsOf('Quist, Dana', 'Quist, Dan'))).toEqual([[], [true]]);
});

test('another spelling is refused if it fits two people, but the exact one names its person', () => {
  expect(() => excuse('Li Wei', rowsOf('Wei, Li', 'Li, Wei'))).toThrow('this names several rows: r0, r1');
  expect(excuse('Li Wei', rowsOf('Wei Li', 'Li Wei'))).toEqual([[], [true]]);
});

test("another spelling of a member's name reaches only this member, and that of the group's name all", () => {
  const members = [[{ name: 'Ames, Al' }], [{ name: 'Quist, Dan' }]];
  const row = {
    key: 'r',
    identities: [{ name: 'teamblue' }, ...members.flat()],
    group: { names: ['teamblue'], members },
  };
  expect([excuse('Dan Quist', [row]), excuse('Team Blue', [row])]).toEqual([[[false, true]], [[true, true]]]);
});
