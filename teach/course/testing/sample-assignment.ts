import type { Assignment } from '../course';
import { parseCourse } from '../read-course';

/** An assignment in Berlin with these keys. The first one is in line 4 of `course.yml`. */
export function assignmentWith(...lines: string[]): Assignment {
  const head = ['timezone: Europe/Berlin', 'assignments:', '  store:'];
  return parseCourse([...head, ...lines.map((line) => `    ${line}`)].join('\n'), 'course.yml')[0]!;
}

/** Berlin's clocks go forward in the night after this deadline. */
export const DUE = ['parts: { lab1: 20 }', 'deadline: 2027-03-27 23:59'];
export const LATE = 'late: { free-days: 1, penalty: 10%, last-day: 3 }';
