import { gradescopeNames, platformName } from './platform-names';

test.each([
  ['Ada Çelik_12345_assignsubmission_file_', { student: 'Ada Çelik', isLate: false, file: '' }],
  ['Ada Çelik_12345_assignsubmission_file', { student: 'Ada Çelik', isLate: false, file: '' }],
  ['Group 1_7_assignsubmission_file_solution.zip', { student: 'Group 1', isLate: false, file: 'solution.zip' }],
  ['celikada_123_4567_solution.zip', { student: 'celikada', isLate: false, file: 'solution.zip' }],
  ['celikada_LATE_123_4567_my_solution-2.zip', { student: 'celikada', isLate: true, file: 'my_solution.zip' }],
])('the name %s says who has handed in', (name, expected) => {
  expect(platformName(name)).toMatchObject(expected);
});

test.each(['ada', 'lab1', 'ada_celik.zip', 'assignment-1-ada', 'submission_123'])(
  'no platform has made the name %s',
  (name) => {
    expect(platformName(name)).toBeUndefined();
  },
);

test('the metadata of Gradescope name all members of a group', () => {
  const metadata = `---
submission_12:
  :created_at: 2026-01-01 00:00:00
  :submitters:
  - :sid: '1'
    :name: Ada Çelik
  - :name: "O'Neil, Ben"
    :email: ben@example.com
submission_13:
  :submitters:
  - :name: Eva
`;
  expect([...gradescopeNames(metadata)]).toEqual([
    ['submission_12', "Ada Çelik, O'Neil, Ben"],
    ['submission_13', 'Eva'],
  ]);
});
