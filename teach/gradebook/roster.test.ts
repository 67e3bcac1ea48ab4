import { readRoster } from './roster';
import { BLACKBOARD, CANVAS, MOODLE_EXPORT, WORKSHEET, inFolder, rosterFrom } from './testing/samples';

function students(content: string | Uint8Array): string[] {
  const { format, people } = rosterFrom(content);
  return [format, ...people.filter(({ isStudent }) => isStudent).map(({ name, id }) => `${name} ${id}`)];
}

test.each([
  ['Canvas', CANVAS, ['canvas', 'Ames, Ada 101', 'Müller, Bo 102', 'Chen, Cy 103']],
  ["Moodle's worksheet", WORKSHEET, ['moodle-worksheet', 'Ada Ames 11', 'Bo Müller 12', 'Cy Chen 13']],
  ["Moodle's export", MOODLE_EXPORT, ['moodle-export', 'Ada Ames 12', 'Bo Müller 11']],
  ['Blackboard', BLACKBOARD, ['blackboard', 'Ada Ames aames', 'Bo Müller -bo']],
  [
    "Blackboard's .xls",
    Buffer.from(`\ufeff${BLACKBOARD.replaceAll('","', '"\t"')}`, 'utf16le'),
    ['blackboard', 'Ada Ames aames', 'Bo Müller -bo'],
  ],
  [
    'Gradescope',
    'First Name,Last Name,SID,Email,Role\nAda,Ames,7,ada@uni.example,Student\nDi,Doe,,di@uni.example,TA',
    ['plain', 'Ada Ames 7'],
  ],
])('the roster of %s gives its students, without staff and test students', (_, content, expected) => {
  expect(students(content)).toEqual(expected);
});

test.each([
  ['a line sep= and semicolons', 'sep=;\r\nName;ID\r\nŠa, Bö;007\r\n'],
  ['a title and empty rows', 'Students,\n"Fall,\n,\nName,ID\n\n"Ša, Bö",007\n,\n'],
  ['spaces and an id as a formula', 'Full Name , Student-ID\n "Ša, Bö" , ="007"\n'],
  ['a row of totals', 'name;id;points\nŠa, Bö;007;5\nTotal;;5'],
  ['a repeated header and row', 'name\tid\nŠa, Bö\t007\nname\tid\nŠa, Bö\t007'],
])('a table with %s is read', (_, content) => {
  expect(students(content)).toEqual(['plain', 'Ša, Bö 007']);
});

test('an id that a spreadsheet has rounded is reported and not used, and a formatted one is restored', () => {
  const content = 'name;id\nAda;1,23E+11\nBo;1,23E+11\nCy;1.234.567\nDi;88.0';
  expect(students(content)).toEqual(['plain', 'Ada undefined', 'Bo undefined', 'Cy 1234567', 'Di 88']);
  expect(rosterFrom(content).notes).toEqual([expect.stringContaining('1,23E+11 in line 2')]);
});

test.each([
  ['PK\x03\x04', 'this is a workbook (.xlsx'],
  ['', 'no header'],
  ['Ada,7\nBo,8', 'no header'],
  ['name,id\n', 'lists nobody'],
  ['Title\nname,id\nAmes, Ada,7', 'line 3 has 3 cells'],
  ['name,id\nAda,7\n"Bo,8\nCy,9', 'after line 2 is not closed'],
  ['name,id\n"Ada,7\n"Bo",8\nCy,9', 'quotation mark'],
  ['name,id\nAda,7\nBo,7', 'lines 2 and 3 give 7 to two people'],
])('the roster %j is refused with its cause', (content, message) => {
  expect(() => rosterFrom(content)).toThrow(message);
});

test('a folder is refused as a roster', () => {
  expect(() => inFolder(readRoster)).toThrow('this is a folder');
});

test('a replacement character in UTF-8 does not change the other names', () => {
  expect(students('name;id\nBö;1\nA\ufffd;2')).toEqual(['plain', 'Bö 1', 'A\ufffd 2']);
});

test.each([
  ['Windows-1252', 'B\xf6'],
  ['Windows-1251', '\xc8\xe2\xe0\xed'],
  ['GBK', '\xd5\xc5\xce\xb0'],
])('a roster in %s is refused at its first line that is not UTF-8', (_, name) => {
  expect(() => students(Buffer.from(`name;id\n${name};1`, 'latin1'))).toThrow(/line 2 .* not UTF-8.*"CSV UTF-8"/);
});

test.each([
  'Name,Surname,ID\nAda,Ames,7',
  'Name,Vorname,ID\nAmes,Ada,7',
  'Given name(s),Family name,ID\nAda,Ames,7',
  'Surname,Forenames,ID\nAmes,Ada,7',
  'Student first name,Student last name,ID\nAda,Ames,7',
  'Familienname,Vorname,ID\nAmes,Ada,7',
  'Name,Surname,ID\nAda Ames,Ames,7',
  'Name,First name,ID\nAda Ames,Ada,7',
])('the roster %j gives each part of the name once', (content) => {
  expect(students(content)).toEqual(['plain', 'Ada Ames 7']);
});

test("the columns of Moodle's dates are found in any letter case", () => {
  const headers = [
    'Identifier',
    'Status',
    'Due date',
    'Cut-off date',
    'Allow submissions from',
    'Last modified (submission)',
  ];
  expect(rosterFrom(`${headers.join().toUpperCase()}\nParticipant 1`).headers).toEqual(headers);
});
