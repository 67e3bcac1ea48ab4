import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { readCourse } from '#teach/course/read-course';

import { openPartWarnings } from './open-parts';

const COURSE = `timezone: UTC
assignments:
  store:
    parts: lab1
    deadline: 2027-03-12 23:59
    late: { grace: 15 minutes, penalty: 10%, last-day: 3 }
  raft:
    parts: lab2aa
    deadline: 2027-03-12 23:59
    students: { student-a: { extension: 2027-03-20 12:00 } }
  regions: { parts: lab3a }
`;

function warnings(folder: string, time: string): string {
  const home = mkdtempSync(join(tmpdir(), 'typekv-test-'));
  writeFileSync(join(home, 'course.yml'), COURSE);
  const assignments = readCourse(join(home, 'course.yml'));
  rmSync(home, { recursive: true });
  return openPartWarnings(assignments, new Set([folder]), Date.parse(`${time}Z`)).join();
}

test('a part is open until its deadline, grace period, late days and extensions are over', () => {
  expect(warnings('lab1', '2027-03-16T00:14')).toContain(
    'until 2027-03-16 00:14:59 +00:00, by the deadline, the grace period and the late days.',
  );
  expect(warnings('lab1', '2027-03-16T00:15')).toBe('');
  expect(warnings('lab2a', '2027-03-20T12:00')).toContain('by the deadline and the extensions of student-a.');
  expect(warnings('lab2a', '2027-03-20T12:01')).toBe('');
});

test('a part without a deadline may be open, and a part of no assignment is not', () => {
  expect(warnings('lab3a', '2030-01-01T00:00')).toContain('regions has no deadline');
  expect(warnings('lab4a', '2020-01-01T00:00')).toBe('');
});
