/** Reads the keys that an assignment takes from the top level of the course file, unless it has them itself. */
import type { Course } from '#grader/catalogue/course';
import { type CoursePart, withEarlierParts } from '#grader/catalogue/course-part';
import { gradeOptionsIn } from '#grader/run/plan/grade-options';

import type { Assignment } from './course';
import { partsNamed } from './read-lab-list';
import type { Setting } from './setting';

export const GRADING_KEYS = ['assume', 'seeds', 'seed-base'] as const;

export type GradingFields = Partial<Record<(typeof GRADING_KEYS)[number], Setting>>;

/** @param graded the names of the assignment's parts */
export function readGrading(
  own: GradingFields,
  shared: GradingFields,
  graded: readonly string[],
  course: Course,
): Pick<Assignment, 'gradeOptions' | 'optionPlaces'> {
  const { assume, seeds, 'seed-base': seedBase } = { ...shared, ...own };
  const parts = course.parts.filter(({ name }) => graded.includes(name));
  const assumed = assume && assumedParts(assume, parts, course, own.assume !== undefined);
  return {
    gradeOptions: gradeOptionsIn({
      assume: assumed?.map(({ name }) => name).join() || undefined,
      seeds: seeds?.number(/^([1-9]\d{0,14})$/, 'a whole number above 0'),
      seedBase: seedBase?.number(/^(\d{1,15})$/, 'a whole number such as 500000'),
    }),
    optionPlaces: { assume: assume?.place, seeds: seeds?.place, seedBase: seedBase?.place },
  };
}

/** Of the list for the whole course, an assignment takes only the parts that it builds on and does not grade. */
function assumedParts(setting: Setting, graded: readonly CoursePart[], course: Course, isOwn: boolean): CoursePart[] {
  const named = setting.items().flatMap((item) => partsNamed(item.text(), item, course));
  const loaded = withEarlierParts(graded);
  for (const { name, folder } of named)
    if (course.parts.some((other) => other.folder === folder && !named.includes(other)))
      setting.refuse(`${name} shares its folder with other parts. Write ${folder}.`);
  const isGraded = (part: CoursePart): boolean => graded.some(({ folder }) => folder === part.folder);
  if (!isOwn) return course.parts.filter((part) => named.includes(part) && loaded.includes(part) && !isGraded(part));

  for (const part of named) {
    if (isGraded(part)) setting.refuse(`the assignment grades code in ${part.folder}. Assume only other parts.`);
    if (course.ownParts.includes(part) && !loaded.includes(part))
      setting.refuse(`no part of the assignment needs ${part.name}. Leave it out.`);
  }
  return course.parts.filter((part) => named.includes(part));
}
