/** Goal: every line of a course file takes effect or is refused. Method: small files with one mistake each. */
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

import { Course } from '#grader/catalogue/course';
import { folderForTest } from '#harness/testing/fixtures';

import { partsToGrade } from './course-options';
import { parseCourse, readCourse } from './read-course';
import { DUE, assignmentWith } from './testing/sample-assignment';

test.each([
  [['dedline: x'], ':5: dedline: unknown key. Did you mean deadline?'],
  [['parts: lab2'], ':5: parts: this key is also at course.yml:4'],
  [['deadline: 2027-03-28 02:30'], ':5: deadline: 2027-03-28 02:30 does not exist in Europe/Berlin'],
  [['deadline: 2027-10-31 02:30'], 'Write 2027-10-31 02:30:00 +02:00 or 2027-10-31 02:30:00 +01:00'],
  [['deadline: 2027-02-30 12:00'], ':5: deadline: '],
  [['deadline: 2027-03-01'], 'is not a valid date and time'],
  [['deadline: 2027-03-01'], 'The time of day is missing'],
  [['deadline: 01.03.2027 23:59'], 'It must begin with the year'],
  [['deadline: March 1, 2027 11:59 PM'], 'It must begin with the year'],
  [['deadline: 2027/3/1 23:59'], 'two digits each, with hyphens'],
  [['deadline: 2027-03-01 11:59pm'], 'Use the 24-hour clock'],
  [['deadline: 2027-03-01 9:00'], 'two digits each for the hour'],
  [['deadline: 2027-03-01 24:00'], 'A day ends at 23:59'],
  [['deadline: 2027-03-01 23:59 CET'], 'Leave out the name of the time zone'],
  [['deadline: 2027-02-29 23:59'], 'The calendar has no such day'],
  [[DUE[1]!, 'students: { ada: { extension: 04/01/2027 } }'], 'It must begin with the year'],
  [['deadline:'], ':5: deadline: the value is missing'],
  [['deadline: [1'], 'invalid YAML'],
  [['late: { last-day: 1 }'], ':5: late: this has no effect without a deadline'],
  [['commit: last-on-time'], ':5: commit: this has no effect without a deadline'],
  [['commit: last', 'revision: v1'], ':6: revision: commit also chooses'],
  [['attempt: any'], "unknown value 'any'. Available: last, first, last-on-time, best."],
  [[DUE[1]!, 'late: { last-day: 2, penalty: 0.1 }'], ":6: penalty: expected a percentage from 0% to 100%, found '0.1'"],
  [[DUE[1]!, 'late: { last-day: 2 }'], 'penalty is missing'],
  [[DUE[1]!, 'late: { last-day: 2, free-days: 2, penalty: 5% }'], 'no day has this penalty'],
  [[DUE[1]!, 'students: { ada: { extension: 2027-03-01 10:00 } }'], ':6: extension: this is not after the deadline'],
  [['students:', '  ada: { use: a }', '  ada: { use: b }'], ':7: ada: this key is also at course.yml:6'],
  [['students: { ada: { score: 3 } }'], ':5: score: reason is missing'],
  [
    ['students: { ada: { add: 1,5, reason: x } }'],
    ":5: add: inside { } and [ ], a comma ends the value, so '5' is not",
  ],
  [['students: { ada: { add: 1, reason: Late, but ill } }'], ':5: reason: inside { } and [ ], a comma ends the value'],
  [
    ['students: { ada: { add: 1, reason: Sorry, see: forum } }'],
    'to the text before the comma, put that text in quotes',
  ],
  [['students: { Ames, Ada: { use: a } }'], ":5: Ames: inside { } and [ ], a comma ends the key, so 'Ada' is not"],
  [['students: { bo: { use: a }, Ames, Ada: { use: a } }'], ':5: Ames: inside { } and [ ], a comma ends the key'],
  [['tests: [file: a,b.ts]'], ":5: tests: inside { } and [ ], a comma ends the value, so 'b.ts' is not"],
  [['students: { ada: { reason: x } }'], ':5: reason: this has no effect without score or add'],
  [['out-of: 30'], ':5: out-of: this key is only for an assignment without parts'],
  [[DUE[1]!, 'late: { last-day: 2, penalty: 5%, max-budget: 1 day }'], 'no effect without late-budget'],
  [['students: { ada: { use: ./nowhere.zip } }'], 'nowhere.zip does not exist'],
  [['tests: [{ file: nowhere.ts }]'], ':5: file: there is no file'],
])('%j is refused with its line', (lines, message) => {
  expect(() => assignmentWith('parts: lab1', ...lines)).toThrow(message);
});

test('unknown parts, overlapping parts and abbreviations of time zones are refused', () => {
  expect(() => assignmentWith('parts: [lab 1]')).toThrow("unknown part 'lab 1'. Did you mean lab1?");
  expect(() => assignmentWith('parts: { lab2: 1, lab2b: 1 }')).toThrow('lab2b would count twice');
  expect(() => parseCourse('timezone: EST', 'course.yml')).toThrow("course.yml:1: timezone: unknown time zone 'EST'");
});

function courseWithLine(line: string): Course {
  const [first] = parseCourse(`timezone: UTC\n${line}\nassignments: { a: { parts: lab1 } }`, 'course.yml');
  return new Course(first!.helpSettings);
}

test('help is full unless the course file chooses the symptom first', () => {
  const help = (line: string): string => courseWithLine(line).help;
  expect(['', 'help: full', 'help: symptom-first'].map(help)).toEqual(['full', 'full', 'symptom-first']);
  expect(() => help('help: none')).toThrow("course.yml:2: help: unknown value 'none'");
});

test.each([
  ['algorithm-hints', 'hasAlgorithmHints', true],
  ['guesses', 'hasGuesses', true],
  ['agents-file', 'hasAgentsFile', false],
] as const)('%s sets %s, which is %s by default', (key, field, byDefault) => {
  const has = (line: string): boolean => courseWithLine(line)[field];
  expect(['', `${key}: true`, `${key}: false`].map(has)).toEqual([byDefault, true, false]);
  expect(() => has(`${key}: few`)).toThrow(`course.yml:2: ${key}: unknown value 'few'`);
});

test('an edition stores the settings that differ from the default, and a grade gets only those that change it', () => {
  const course = courseWithLine('guesses: false\nhelp: full\nalgorithm-hints: true\nagents-file: true');
  expect(course.helpSettings).toStrictEqual({ guesses: false, agentsFile: true });
  expect(course.gradeSettings).toStrictEqual({ guesses: false });
});

test('a late budget that no assignment can use is refused', () => {
  const text = 'timezone: UTC\nlate-budget: 72 hours\nassignments: { a: { parts: lab1, deadline: 2027-03-01 23:59 } }';
  expect(() => parseCourse(text, 'course.yml')).toThrow('course.yml:2: late-budget: no assignment can use it');
});

test('ids and tags that look like numbers stay as they are written', () => {
  const assignment = assignmentWith('parts: lab1', 'revision: 1.10', 'students: { 00123: { use: a.zip } }');
  expect(assignment).toMatchObject({ commit: { revision: '1.10' }, students: [{ id: '00123', use: 'a.zip' }] });
});

test('paths start at the folder of the course file', () => {
  const text = 'timezone: UTC\nassignments: { a: { parts: lab1, tests: [{ file: times.ts, hidden: true }] } }';
  const [assignment] = parseCourse(text, resolve(__dirname, 'course.yml'));
  expect(assignment!.tests).toMatchObject([{ file: resolve(__dirname, 'times.ts'), hidden: true }]);
});

test('options may repeat the parts of the assignment, but not select other tests', () => {
  const assignment = assignmentWith('parts: [lab2b]');
  expect(partsToGrade(assignment, { parts: ['lab2b'], assume: 'lab2a' })).toEqual(['lab2b']);
  for (const flags of [{ parts: ['lab2'] }, { parts: [], assume: 'lab2' }, { parts: [], test: 'put' }])
    expect(() => partsToGrade(assignment, flags)).toThrow('course.yml:3: the assignment store grades lab2b, but');
});

test('a course file in Windows-1252 is refused at the line that would lose a character', () => {
  const home = folderForTest();
  writeFileSync(join(home, 'course.yml'), 'timezone: UTC\nstudents: { Jörg: { withdrawn: true } }', 'latin1');
  expect(() => readCourse(join(home, 'course.yml'))).toThrow('course.yml: line 2 has bytes that are not UTF-8');
});

test.each([
  ['reason: Test #3 was wrong', ['Test']],
  ['reason: See issue # 12', ['See issue']],
  ['reason: As agreed in #grading', ['As agreed in']],
  ['reason: Late\n        use: hand-in #2.zip', ['hand-in']],
  ['reason: "Test #3 was wrong" #checked', []],
  ['reason: Regraded # asked by mail', []],
  ['reason: Regraded # 2027-03-05, by mail', []],
  ['reason: Regraded\n          #asked by mail', []],
])('%j warns that a comment cuts off the texts %j', (line, texts) => {
  const head = 'timezone: UTC #1\nassignments:\n  a:\n    parts: [lab1] #2\n    deadline: 2027-03-01 23:59 #3\n';
  const warnings: string[] = [];
  const text = `${head}    students:\n      ada:\n        add: 1 #4\n        ${line}\n`;
  parseCourse(text, 'course.yml', (warning) => warnings.push(warning));
  expect(warnings).toEqual(texts.map((kept) => expect.stringContaining(`the text is only '${kept}'`)));
});

test.each(['True', 'TRUE', 'False', 'FALSE'])('%s is a boolean in every setting', (spelling) => {
  const read = (word: string): unknown => {
    const lines = [
      'timezone: UTC',
      ...['guesses', 'algorithm-hints', 'agents-file'].map((key) => `${key}: ${word}`),
      `students: { ben: { withdrawn: ${word} } }`,
      'assignments:',
      `  store: { parts: lab1, tests: { file: setting.ts, hidden: ${word} } }`,
      `  exam: { out-of: 9, reason: x, students: { ada: { excused: ${word}, ${/f/i.test(word) ? 'score: 1' : ''} } } }`,
    ];
    return parseCourse(lines.join('\n'), join(__dirname, 'course.yml'));
  };
  expect(read(spelling)).toEqual(read(spelling.toLowerCase()));
});

test.each(['null', 'Null', 'NULL', '~'])('%s is refused as a boolean, and gives a warning as a text', (word) => {
  const warnings: string[] = [];
  const read = (fields: string): unknown => {
    const text = `timezone: UTC\nassignments: { a: { parts: lab1, students: { ${word}: { ${fields} } } } }`;
    return parseCourse(text, 'course.yml', (warning) => warnings.push(warning));
  };
  expect(() => read(`excused: ${word}`)).toThrow('Available: true, false.');
  read(`excused: true, reason: "${word}"`);
  read(`excused: true, reason: ${word}`);
  expect(warnings).toEqual([expect.stringContaining(`reason: this is read as the text '${word}'`)]);
});
