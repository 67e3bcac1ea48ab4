import { GRADE_OPTIONS, GRADE_OPTION_NAMES, type GradeOptions } from '#grader/run/plan/grade-options';

const VALUES = { parts: 'lab4a', text: 'delete', count: 3, number: 500 };

/** For each option of a grade, its flag and a value that changes a grade of lab1. A new option is included at once. */
export const SAMPLE_OPTIONS = GRADE_OPTION_NAMES.map((name): [string, GradeOptions] => {
  const { flag, value } = GRADE_OPTIONS[name];
  return [flag, { [name]: VALUES[value] }];
});
