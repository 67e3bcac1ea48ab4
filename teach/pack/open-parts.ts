/** Finds the assignments that still accept work on parts whose reference an edition has. */
import { courseParts } from '#grader/catalogue/course-part';
import type { Assignment } from '#teach/course/course';
import { plusDays, timeText } from '#teach/course/times';

/**
 * One warning per assignment that is open, or that has no deadline.
 *
 * @param revealed the folders of the parts
 * @param now in milliseconds since 1970
 */
export function openPartWarnings(
  assignments: readonly Assignment[],
  revealed: ReadonlySet<string>,
  now: number,
): readonly string[] {
  return assignments.flatMap(({ name, parts, deadline, late, students, zone, labs }) => {
    const graded = courseParts([], labs).filter((part) => parts.some((each) => each.parts.includes(part.name)));
    const folders = [...new Set(graded.map(({ folder }) => folder))].filter((folder) => revealed.has(folder));
    if (folders.length === 0) return [];
    const start = `Warning: this edition has the reference of ${folders.join(', ')}, but the assignment ${name}`;
    if (deadline === undefined) return `${start} has no deadline, so it may still be open.`;
    // The deadline and the extensions include the grace period.
    const closing = (time: number): number => plusDays(time, late.lastDay, zone);
    const extended = students.filter(({ extension }) => extension !== undefined && closing(extension) >= now);
    const last = Math.max(deadline, ...extended.map(({ extension }) => extension!));
    if (closing(last) < now) return [];
    const reasons = [
      late.graceMinutes !== undefined && 'the grace period',
      late.lastDay > 0 && 'the late days',
      last > deadline && `the extensions of ${extended.map(({ id }) => id).join(', ')}`,
    ].filter((reason) => reason !== false);
    const rule = new Intl.ListFormat('en-GB').format(['the deadline', ...reasons]);
    const end = timeText(closing(last), zone);
    return `${start} accepts work until ${end}, by ${rule}. Give out the file after that time.`;
  });
}
