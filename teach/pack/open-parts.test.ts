import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { readCourse } from '#teach/course/read-course';

import { refuseOpenParts } from './open-parts';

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

function reveal(folder: string, time: string): () => void {
  const home = mkdtempSync(join(tmpdir(), 'typekv-test-'));
  writeFileSync(join(home, 'course.yml'), COURSE);
  const assignments = readCourse(join(home, 'course.yml'));
  rmSync(home, { recursive: true });
  return () => refuseOpenParts(assignments, new Set([folder]), Date.parse(`${time}Z`));
}

test('a part is open until its deadline, grace period, late days and extensions are over', () => {
  expect(reveal('lab1', '2027-03-16T00:14')).toThrow(
    'until 2027-03-16 00:14:59 +00:00,\nby the deadline, the grace period and the late days.',
  );
  expect(reveal('lab1', '2027-03-16T00:15')).not.toThrow();
  expect(reveal('lab2a', '2027-03-20T12:00')).toThrow('by the deadline and the extensions of student-a.');
  expect(reveal('lab2a', '2027-03-20T12:01')).not.toThrow();
});

test('a part without a deadline is open, and a part of no assignment is not', () => {
  expect(reveal('lab3a', '2030-01-01T00:00')).toThrow(/regions .* is still open.\nIt has no deadline/);
  expect(reveal('lab4a', '2020-01-01T00:00')).not.toThrow();
});
