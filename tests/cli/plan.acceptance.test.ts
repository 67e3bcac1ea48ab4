/** Goal: `plan` writes a term that is right. Method: run the command, and read its course file as `class` does. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { readProjectFile } from '#cli/project/project-files';
import { COURSE_PARTS } from '#kit/parts';
import { makeTemporaryFolder, removeFolder, writeFiles } from '#server/system/files';
import type { Assignment } from '#teach/course/course';
import { gradescopePolicy } from '#teach/course/gradescope-policy';
import { readCourse } from '#teach/course/read-course';
import { readDate } from '#teach/plan/read-date';
import { UNITS } from '#teach/plan/units';
import { LABS, hoursOf, spreadUnits, unitsOf, weeksNeeded } from '#teach/plan/weeks';

import { callTypekv } from './testing/call-typekv';

const root = makeTemporaryFolder('typekv-test-');
afterAll(() => removeFolder(root));
let runs = 0;
let out: string;
beforeEach(() => void (out = join(root, `${runs++}`)));

const USUAL = { start: '2027-02-01', weeks: '10', timezone: 'Europe/Berlin' };

function plan(flags: Readonly<Record<string, string | string[]>> = {}): ReturnType<typeof callTypekv> {
  const options = Object.entries({ ...USUAL, out, ...flags });
  return callTypekv('plan', ...options.flatMap(([name, values]) => [values].flat().map((each) => `--${name}=${each}`)));
}

const assignments = (): readonly Assignment[] => readCourse(join(out, 'course.yml'));
const read = (name: string): string => readFileSync(join(out, name), 'utf8');

function deadlines(): Readonly<Record<string, string>> {
  return Object.fromEntries(assignments().map(({ name, deadline }) => [name, new Date(deadline!).toISOString()]));
}

test('the example prints what its page shows, and its deadlines follow daylight saving time', async () => {
  const [, words, shown] = /^\$ npx typekv (plan .*) \.\.\n([^`]*)/m.exec(readProjectFile('docs/plans.md'))!;
  const { stdout } = await callTypekv(...words!.split(' '), out);
  expect(stdout.replaceAll(out, '..')).toBe(shown);
  expect(deadlines()).toEqual({
    lab1: '2027-02-07T22:59:59.999Z',
    lab2a: '2027-02-28T22:59:59.999Z',
    lab2b: '2027-03-07T22:59:59.999Z',
    lab2c: '2027-03-21T22:59:59.999Z',
    lab3a: '2027-03-28T21:59:59.999Z',
    lab3b: '2027-04-11T21:59:59.999Z',
    lab3c: '2027-04-18T21:59:59.999Z',
  });
  for (const assignment of assignments()) {
    expect(assignment).toMatchObject({ late: { freeDays: 1, penaltyPercent: 10, lastDay: 3 } });
    expect(gradescopePolicy(assignment).deadline).toBe(assignment.deadline);
  }
});

test('the schedule has the lectures, readings, breaks and deadlines, and links only to papers', async () => {
  await plan({ break: 'March 10, 2027' });
  const lines = read('schedule.md').split('\n');
  expect(lines).toContain('| 6 | Mon 15 Mar 2027 | Snapshots | Raft, section 7 | lab2c | **lab2c:** Sun 21 Mar 2027 |');
  expect(lines).toContain(
    'Points: lab1 has 100, lab2a has 40, lab2b has 35, lab2c has 25, lab3a has 30, lab3b has 40, and lab3c has 30.',
  );
  expect(read('course.yml')).toContain('parts: [lab2a] # 40 points\n');
  expect(lines).toContain('|  | Mon 8 Mar 2027 | No class |  |  |  |');
  expect(read('schedule.md').match(/\]\(.{6}/g)).toEqual(Array(4).fill('](https:'));
});

test('a deadline that would be in a break moves behind it', async () => {
  await plan({ start: '2027-02-03', break: ['2027-02-08', '2027-02-19', '2027-02-21'] });
  expect(deadlines()['lab1']).toBe('2027-02-23T22:59:59.999Z');
});

test('in a term that begins on a Sunday, a break begins on a Sunday', async () => {
  await plan({ start: '2027-02-07', break: '2027-02-16' });
  expect(read('schedule.md').match(/[^|]+(?=\| No class)/g)).toEqual([' Sun 14 Feb 2027 ']);
});

test.each([
  ['repeat', 'America/Santiago', '2027-03-28', '2027-04-04T03:59:59.999Z'],
  ['skip', 'America/Nuuk', '2027-03-21', '2027-03-28T01:59:59.999Z'],
])('if the clocks %s 23:59, the deadline is the latest that it can mean', async (_, timezone, start, deadline) => {
  await plan({ timezone, start });
  expect(deadlines()['lab1']).toBe(deadline);
});

test.each([
  [6, 'lab2c'],
  [8, 'lab2c'],
  [9, 'lab3c'],
  [11, 'lab4c'],
  [14, 'lab4c'],
])('by default, a term of %i weeks ends with %s', async (weeks, last) => {
  await plan({ weeks: `${weeks}` });
  expect(assignments().at(-1)!.name).toBe(last);
});

test('only the labs after a skipped lab run on its reference', async () => {
  const { stdout } = await plan({ labs: 'lab4,1,2' });
  expect(stdout).toContain('add --reveal lab3 to pack');
  const assumed = assignments().map(({ gradeOptions }) => gradeOptions?.assume);
  expect(assumed).toEqual([...Array<undefined>(4), ...Array<string>(3).fill('lab3a,lab3b,lab3c')]);
});

test('every term has each chosen unit, in the order of the course, and no empty week', () => {
  for (let subset = 1; subset < 2 ** LABS.length; subset++) {
    const labs = LABS.filter((_, i) => subset & (1 << i));
    for (let count = Math.max(6, weeksNeeded(labs)); count <= 14; count++) {
      const weeks = spreadUnits(unitsOf(labs), count);
      expect(weeks.filter((week) => week.length > 0 && hoursOf(week) <= 12)).toHaveLength(count);
      expect([...new Set(weeks.flat())]).toEqual(unitsOf(labs));
    }
  }
});

test('the units cover all parts, with the hours of the page about the course', () => {
  expect([...new Set(UNITS.map(({ part }) => part))]).toEqual(COURSE_PARTS.map(({ name }) => name));
  const rows = readProjectFile('docs/course.md').matchAll(/^\| lab[1-4] \|.*\| (\d+) \|$/gm);
  expect(LABS.map((lab) => hoursOf(unitsOf([lab])))).toEqual([...rows].map(([, hours]) => Number(hours)));
});

test.each([
  [{ weeks: '5' }, 'a plan has 6 to 14 weeks'],
  [{ weeks: '15' }, 'a plan has 6 to 14 weeks'],
  [{ labs: 'lab1,lab2,lab3,lab4' }, 'They take about 87 hours, so they need 11 weeks.'],
  [{ labs: 'lab1,lab7b' }, "a plan cannot have 'lab7b'"],
  [{ timezone: 'CET' }, "unknown time zone 'CET'"],
  [{ break: '2027-02-05' }, '--break 2027-02-05: this week is not between the first class'],
  [{ break: '2027-04-12' }, 'and the last, on 2027-04-05.'],
  [{ start: '2/1/2027' }, 'ambiguous. Write 2027-01-02 for 2 January, or 2027-02-01 for 1 February.'],
  [{ start: '30 February 2027' }, 'the calendar has no such day'],
  [{ start: '2.13.2027' }, 'the calendar has no such day'],
  [{ start: 'Tuesday, 1 February 2027' }, 'on another day of the week'],
  [{ start: '1.2.27' }, 'a year of four digits'],
  [{ break: '5' }, '--break 5: this is not a date'],
])('%j is refused with its cause, and nothing is written', async (flags, cause) => {
  expect(await plan(flags)).toMatchObject({ status: 2, stderr: expect.stringContaining(cause) as string });
  expect(existsSync(out)).toBe(false);
});

test.each([
  ['course.yml', 'schedule.md'],
  ['schedule.md', 'course.yml'],
])('if %s exists, it stays, and %s is not written', async (existing, other) => {
  writeFiles(out, new Map([[existing, 'mine']]));
  expect((await plan()).stderr).toContain(`${existing} exists, so nothing was written.`);
  expect([read(existing), existsSync(join(out, other))]).toEqual(['mine', false]);
});

test.each([
  ...['2027-02-01', '2027/2/1', '1 February 2027', 'Feb 1, 2027', 'Feb. 1st, 2027', '1.2.2027', '01. 02. 2027']
    .concat('1-feb-2027', 'Monday, the 1st of February 2027', 'Mon 1 Feb 2027')
    .map((text) => [text, '2027-02-01']),
  ['2/15/2027', '2027-02-15'],
  ['15/2/2027', '2027-02-15'],
  ['2/2/2027', '2027-02-02'],
  ['Sept 6, 2027', '2027-09-06'],
])('%s is %s', (text, date) => {
  expect(readDate(text, '--start').toISODate()).toBe(date);
});
