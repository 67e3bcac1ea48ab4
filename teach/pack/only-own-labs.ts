/** Whether a course can do without TypeKV's parts, as `pack --only-own-labs` requires. */
import { ExtraTestLoader } from '#grader/catalogue/load-extra-tests';
import type { OwnLab } from '#grader/catalogue/own-labs';
import { EXTRA_TESTS_FOLDER, type ExtraTestFiles } from '#grader/catalogue/tests-of-edition';
import { UsageError } from '#grader/usage-error';
import { PART_FOLDERS, PARTS } from '#kit/parts';
import type { Assignment } from '#teach/course/course';
import { type CourseFlags, readAssignments } from '#teach/course/course-options';

function isOfTypeKV(part: string): boolean {
  return PARTS.some(({ name }) => name === part);
}

function typeKVPartsOf({ parts }: Assignment): readonly string[] {
  return parts.filter((each) => each.parts.some(isOfTypeKV)).map(({ name }) => name);
}

function typeKVNeedsOf({ needs = [] }: Pick<OwnLab, 'needs'>): readonly string[] {
  return needs.filter((folder) => PART_FOLDERS.includes(folder));
}

/** Whether a course file has own labs, and neither an assignment nor a lab needs a part of TypeKV. */
export function assignsOnlyOwnLabs(course: string): boolean {
  return readAssignments({ course }).every((each) => {
    const { labs = [] } = each;
    return labs.length > 0 && [...typeKVPartsOf(each), ...labs.flatMap(typeKVNeedsOf)].length === 0;
  });
}

/**
 * @param tests the public tests and the labs of the edition
 * @param revealed the folders that `--reveal` names
 * @throws UsageError if the edition would have no lab, or needs a part of TypeKV
 */
export function checkOnlyOwnLabs(
  flags: CourseFlags,
  tests: ExtraTestFiles | undefined,
  revealed: ReadonlySet<string>,
): void {
  const refusal = (reason: string): UsageError =>
    new UsageError(`--only-own-labs leaves out the parts of TypeKV, but ${reason}`);
  const mixed = readAssignments(flags).find((each) => typeKVPartsOf(each).length > 0);
  if (mixed !== undefined)
    throw refusal(
      `the assignment ${mixed.name} has ${typeKVPartsOf(mixed).join(', ')}. ` +
        'Leave out this option, or choose another assignment with --assignment.',
    );
  if (tests === undefined || (tests.labs ?? []).length === 0) {
    const place = flags.assignment === undefined ? flags.course : `the assignment ${flags.assignment}`;
    throw refusal(`${place} has no own lab. List your lab under the key labs, and in an assignment.`);
  }
  const lab = tests.labs!.find((each) => typeKVNeedsOf(each).length > 0);
  if (lab !== undefined)
    throw refusal(`the lab ${lab.name} needs ${typeKVNeedsOf(lab).join(', ')}. Leave out this option.`);
  const loader = new ExtraTestLoader(tests, EXTRA_TESTS_FOLDER);
  const test = tests.public.flatMap((path) => loader.testsIn(path)).find(({ part }) => isOfTypeKV(part));
  if (test !== undefined) throw refusal(`your test ${test.id} belongs to ${test.part}. Move it to another file.`);
  const folder = PART_FOLDERS.find((each) => revealed.has(each));
  if (folder !== undefined) throw refusal(`--reveal names ${folder}. Reveal only your own labs.`);
}
