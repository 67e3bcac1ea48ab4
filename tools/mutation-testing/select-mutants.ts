import { checkedFolders } from '#grader/catalogue/contracts';
import { EDITION } from '#grader/catalogue/course';
import { type CoursePart, SUITES } from '#grader/catalogue/course-part';
import type { Mutant } from '#grader/mutants/mutants';
import { select } from '#grader/run/plan/plan';
import { UsageError } from '#grader/usage-error';
import { COURSE_PARTS } from '#kit/parts';

/**
 * The test suites with these names. If `names` is empty, returns all suites, including optional ones and those that do
 * not belong to a part of the course.
 */
export function selectSuites(names: readonly string[]): readonly CoursePart[] {
  const named = names.flatMap((name) => select({ parts: [name] }, EDITION, SUITES).parts);
  return SUITES.filter((suite) => names.length === 0 || named.includes(suite));
}

/**
 * Selects the mutants named `text`, or else those whose name contains `text`. It searches the suites in `parts`, or all
 * suites if `parts` is empty.
 *
 * @throws UsageError if there is no such mutant
 */
export function selectMutants<Item extends Pick<Mutant, 'id' | 'part' | 'name'>>(
  parts: readonly string[],
  text: string | undefined,
  all: readonly Item[],
): readonly Item[] {
  // A written mutant belongs to a folder, and a generated one to a single part.
  const owners = selectSuites(parts).flatMap(({ folder, name }) => [folder, name]);
  const inParts = all.filter((mutant) => owners.includes(mutant.part));
  const exact = inParts.filter((mutant) => mutant.name === text || mutant.id === text);
  const mutants =
    exact.length > 0 ? exact : inParts.filter((mutant) => text === undefined || mutant.name.includes(text));
  if (mutants.length > 0) return mutants;
  if (text === undefined) throw new UsageError('There is no mutant of these parts.');
  throw new UsageError(
    `No mutant matches '${text}'. Available mutants:\n${inParts.map((mutant) => `  ${mutant.id}`).join('\n')}`,
  );
}

/**
 * The parts whose explanations `zoo --explanations` measures. Default: labs 1 to 4.
 * @throws UsageError if one of the parts has no contracts
 */
export function explainedParts(names: readonly string[]): readonly string[] {
  const other = names.find((name) => selectSuites([name]).every((suite) => checkedFolders(suite.name).length === 0));
  if (other !== undefined) throw new UsageError(`--explanations measures only parts with contracts, not ${other}.`);
  const suites = names.length > 0 ? selectSuites(names) : COURSE_PARTS;
  return suites.map(({ name }) => name).filter((name) => checkedFolders(name).length > 0);
}
