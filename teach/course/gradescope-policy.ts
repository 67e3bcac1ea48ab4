/** The part of an assignment that goes into the archive for Gradescope. */
import { randomUUID } from 'node:crypto';

import { UsageError } from '#grader/usage-error';
import { quantity } from '#kit/quantity';
import { visibleText } from '#kit/visible-text';

import type { Assignment } from './course';
import { type GradescopePolicy, hashOfEmail } from './gradescope-score';

/** @throws UsageError for a setting that cannot take effect on Gradescope */
export function gradescopePolicy(assignment: Assignment): GradescopePolicy {
  const { name, place, zone, parts, deadline, late, students } = assignment;
  const choice = keyThatChooses(assignment);
  if (choice !== undefined)
    throw new UsageError(
      `${place}: ${name}: the key ${choice} cannot take effect on Gradescope, which grades each upload and counts ` +
        "the student's active submission. Remove the key.",
    );
  refuseTermKeys(assignment);
  const salt = randomUUID();
  const extensions = students.flatMap(({ id, place: at, extension }) => {
    if (extension === undefined) return [];
    if (/^[^\s@]+@[^\s@]+$/.test(id)) return [{ emailHash: hashOfEmail(id, salt), deadline: extension }];
    throw new UsageError(visibleText(`${at}: ${id}: on Gradescope, an extension needs the student's email address.`));
  });
  return { zone, parts, deadline, late, salt, extensions };
}

/** The key that asks for other work than the last upload. An upload has no commits, so the best one is the last. */
function keyThatChooses({ attempt, commit }: Assignment): string | undefined {
  if (attempt !== 'last') return 'attempt';
  if (typeof commit === 'object') return 'revision';
  return commit === 'last-on-time' ? 'commit' : undefined;
}

/** These keys need the other assignments, or decisions that are made after the upload. */
function refuseTermKeys({ name, place, late, dropped, students }: Assignment): void {
  const refuse = (at: string, key: string): never => {
    const remedy =
      'Make the archive from a course file without this key, and get the final scores with class and term.';
    throw new UsageError(`${at}: ${name}: the key ${key} cannot take effect on Gradescope. ${remedy}`);
  };
  if (late.budget !== undefined) refuse(place, 'late-budget');
  if (dropped[0] !== undefined) refuse(dropped[0].place, 'drop');
  for (const { place: at, byHand } of students)
    if (byHand !== undefined) refuse(at, byHand.score === undefined ? 'add' : 'score');
}

/** What the instructor must know about the settings of students in the archive. */
export function gradescopeRemarks({ students, withdrawn = [] }: Assignment): readonly string[] {
  const extended = students.filter(({ extension }) => extension !== undefined).map(({ id }) => id);
  const unused = students.filter(({ use, submitted, revision }) => (use ?? submitted ?? revision) !== undefined);
  const exempt = [...students.filter(({ excuse }) => excuse !== undefined), ...withdrawn];
  const check = `${quantity(extended.length, 'extension')}: ${extended.join(', ')}. Check them on Gradescope.`;
  return [
    ...(extended.length === 0 ? [] : [check]),
    ...unused.map(
      ({ place, id }) => `${place}: ${id}: only class reads use, revision and submitted. They are not in the archive.`,
    ),
    ...exempt.map(({ place, id }) => `${place}: ${id}: excused and withdrawn are not in the archive. term reads them.`),
  ].map(visibleText);
}
