/** Keeps the reference of a part from students while an assignment still accepts work on that part. */
import { courseParts } from '#grader/catalogue/course-part';
import { UsageError } from '#grader/usage-error';
import type { Assignment } from '#teach/course/course';
import { plusDays, timeText } from '#teach/course/times';

/**
 * @param revealed the folders of the parts
 * @param now in milliseconds since 1970
 * @throws UsageError that names each open assignment. One without a deadline accepts work forever
 */
export function refuseOpenParts(assignments: readonly Assignment[], revealed: ReadonlySet<string>, now: number): void {
  const refusals = assignments.flatMap(({ name, place, parts, deadline, late, students, zone, labs }) => {
    const graded = courseParts([], labs).filter((part) => parts.some((each) => each.parts.includes(part.name)));
    const folders = [...new Set(graded.map(({ folder }) => folder))].filter((folder) => revealed.has(folder));
    if (folders.length === 0) return [];
    const start = `--reveal ${folders.join(',')}: the assignment ${name} (${place}) is still open.\n`;
    if (deadline === undefined)
      return `${start}It has no deadline. Add one, and run this command again when it is over.`;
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
    return `${start}It accepts work until ${end},\nby ${rule}.\nRun this command again after that time.`;
  });
  if (refusals.length > 0) throw new UsageError(refusals.join('\n'));
}
