/** Converts between the options of a grade and their released form, which `class.json` and the jobs have. */
import { GRADE_OPTIONS, type GradeOptions, gradeOptionsIn } from '#grader/run/plan/grade-options';
import type { Selection } from '#grader/run/plan/plan';
import type { ClassOptions } from '#teach/class/results';

/** The options from which a job makes this selection again. */
export function classOptions({ parts, assumed, options, course }: Selection): ClassOptions {
  const graded = parts.map(({ name }) => name).filter((name) => !assumed.has(name));
  return { ...toStored(graded, options), ...course.gradeSettings };
}

export function toStored(parts: readonly string[], options: GradeOptions): ClassOptions {
  const { assume, seeds = null, seedBase = GRADE_OPTIONS.seedBase.default, ...others } = options;
  return { parts, assumed: assume?.split(',') ?? [], seeds, seedBase, ...others };
}

export function fromStored({ assumed, seeds, ...others }: ClassOptions): GradeOptions {
  const assume = assumed.length === 0 ? undefined : assumed.join(',');
  return gradeOptionsIn({ ...others, assume, seeds: seeds ?? undefined });
}
