import type { Course } from '#grader/catalogue/course';
import type { CoursePart } from '#grader/catalogue/course-part';
import { extraTestsOf } from '#grader/catalogue/extra-tests';
import { type GradedTest, settingsOf } from '#grader/catalogue/graded-test';
import { isEarlyCheck, testById, testsOf, testsWithEarlyChecks } from '#grader/catalogue/suites';
import { UsageError } from '#grader/usage-error';
import type { RunVariation } from '#harness/scenario/context';
import { PARTS, type Part } from '#kit/parts';

import { GRADE_OPTIONS, type GradeOptions, type TestTexts, gradeOptionsIn } from './grade-options';
import { type ReplayFile, readReplay } from './replay-file';

export type { TestTexts };

/** One test, and the seeds to run. */
export interface PlannedTest {
  readonly test: GradedTest;
  readonly firstSeed: number;
  readonly seeds: number;
  /**
   * The seed that failed in the last grade. It runs first, but the test's result does not depend on the order of the
   * seeds.
   */
  readonly failedSeed?: number;
  /** How this run differs from the normal run of its seed. A replay file uses this to describe a shrunk run. */
  readonly variation?: RunVariation;
  /** A missing coverage point does not fail the test. Default: false. */
  readonly isCoverageOptional?: boolean;
  /** Runs the seeds without shared modules at once, so that a failing seed runs only once. Default: false. */
  readonly expectsFailure?: boolean;
}

export interface Selection {
  readonly course: Course;
  /** The parts that are shown, including the assumed ones. */
  readonly parts: readonly CoursePart[];
  readonly assumed: ReadonlySet<string>;
  readonly tests: readonly PlannedTest[];
  /** The options from which the tests were planned. `assume` lists single parts, in the order of the course. */
  readonly options: GradeOptions;
}

export interface SelectOptions extends GradeOptions {
  /**
   * Names of parts, folders or labs. Empty: all parts of the course, or the optional part to which `test` or `replay`
   * belongs.
   */
  readonly parts: readonly string[];
  /** The path of a replay file. The grader writes such a file next to the report of a failure. */
  readonly replay?: string;
  /** The student's own test file, which `withTestFile` has read. If it is given, only its tests are selected. */
  readonly file?: string;
  /** Whether the parts' early checks can be selected. Default: only by `replay`, or by their whole name in `test`. */
  readonly includesEarlyChecks?: boolean;
  readonly seed?: number;
}

/**
 * @param available the suites that the command can run. Default: those of the parts
 * @throws UsageError that lists the valid names
 */
export function select(options: SelectOptions, course: Course, available = course.parts): Selection {
  const replayed = options.replay === undefined ? undefined : readReplay(options.replay);
  if (options.file !== undefined) return selectOwn(options, replayed, course, available);
  const parts =
    options.parts.length === 0
      ? partsWith([replayed?.test ?? options.test ?? []].flat(), course, available)
      : namedParts(options.parts, course, available);
  const alone = parts.find(({ loads }) => loads !== undefined);
  if (alone !== undefined && parts.length > 1)
    throw new UsageError(`The suite ${alone.name} has no points, so it cannot run together with parts. Run it alone.`);
  const assumed = assumedParts(options.assume, course);
  const texts = [replayed?.test ?? [], options.test ?? []].flat();
  const isIncluded = (test: GradedTest): boolean =>
    options.includesEarlyChecks === true || !isEarlyCheck(test, course) || texts.some((text) => isNamed(test, text));
  const inParts = parts
    .filter((part) => !assumed.has(part.name))
    .flatMap((part) => testsWithEarlyChecks(part, course).filter(isIncluded));
  const tests = planTests(inParts, options, replayed, course);
  return { course, parts, assumed, tests, options: resolvedOptions(options, assumed) };
}

function selectOwn(
  options: SelectOptions,
  replayed: ReplayFile | undefined,
  course: Course,
  available: readonly CoursePart[],
): Selection {
  const assumed = assumedParts(options.assume, course);
  const named = options.parts.length === 0 ? available : namedParts(options.parts, course, available);
  const own = extraTestsOf(course).filter(({ part }) => !assumed.has(part) && named.some(({ name }) => name === part));
  if (own.length === 0)
    throw new UsageError(`--file ${options.file}: its tests belong to parts that are assumed, or not selected.`);
  for (const { part } of own) course.requireUsed(part, course.partsNamed(part) ?? []);
  const tests = planTests(own, options, replayed, course);
  const parts = available.filter(({ name }) => tests.some(({ test }) => test.part === name));
  return { course, parts, assumed, tests, options: resolvedOptions(options, assumed) };
}

function resolvedOptions(options: SelectOptions, assumed: ReadonlySet<string>): GradeOptions {
  return gradeOptionsIn({ ...options, assume: assumed.size === 0 ? undefined : [...assumed].join(',') });
}

function planTests(
  tests: readonly GradedTest[],
  options: SelectOptions,
  replayed: ReplayFile | undefined,
  course: Course,
): readonly PlannedTest[] {
  if (replayed !== undefined) return [planReplay(tests, replayed, options.test, course)];
  return matching(tests, options.test, course).map((test) => plan(test, options));
}

/**
 * @param list the value of `--assume`: comma-separated names of parts, folders or labs
 * @throws UsageError that lists the valid names
 */
export function assumedParts(list = '', course: Course): ReadonlySet<string> {
  const names = list.split(',').filter((name) => name !== '');
  const assumed = new Set(namedParts(names, course, course.parts).map(({ name }) => name));
  refuseHalfFolders(assumed);
  return assumed;
}

function namedParts(names: readonly string[], course: Course, available: readonly CoursePart[]): readonly CoursePart[] {
  const named = new Set(
    names.flatMap((name) => {
      const suite = available.find((each) => each.loads !== undefined && each.name === name);
      const parts = suite === undefined ? resolve(name, course) : [suite];
      course.requireUsed(name, parts);
      return parts;
    }),
  );
  return available.filter((part) => named.has(part));
}

/** Returns the parts to grade if the user names none. A test id among `texts` implies its part. */
function partsWith(texts: readonly string[], course: Course, available: readonly CoursePart[]): readonly CoursePart[] {
  for (const part of available)
    if (texts.some((text) => text.startsWith(`${part.name}/`))) course.requireUsed(part.name, [part]);
  const { defaultParts } = course;
  const isIdOf = (part: Part, text: string): boolean => part.optional === true && text.startsWith(`${part.name}/`);
  const optional = available.filter((part) => texts.some((text) => isIdOf(part, text)));
  const needsOthers = texts.some((text) => !available.some((part) => isIdOf(part, text)));
  return optional.length > 0 ? [...new Set([...(needsOthers ? defaultParts : []), ...optional])] : defaultParts;
}

/**
 * Rejects assuming only some parts of a folder: a folder comes entirely from the solution or entirely from the
 * reference.
 */
function refuseHalfFolders(assumed: ReadonlySet<string>): void {
  const half = PARTS.find(
    (part) => assumed.has(part.name) && PARTS.some((other) => other.folder === part.folder && !assumed.has(other.name)),
  );
  if (half !== undefined)
    throw new UsageError(
      `--assume ${half.name}: this part shares the folder ${half.folder} with other parts. ` +
        `Use --assume ${half.folder}.`,
    );
}

function resolve(name: string, course: Course): readonly CoursePart[] {
  const parts = course.partsNamed(name);
  if (parts !== undefined) return parts;
  // Guess the intended name from spellings such as `2b`, `Lab-2B` or `labs/lab2b/`.
  const meant = `lab${name.toLowerCase().replaceAll(/labs?|part|[\W_]/g, '')}`;
  if (course.partsNamed(meant)?.every((part) => course.usedParts.includes(part)) === true)
    throw new UsageError(`Unknown part '${name}'. Did you mean ${meant}?`);
  const available = course.usedParts.map((part) => part.name);
  throw new UsageError(`Unknown part '${name}'. Available parts: ${available.join(', ')}.`);
}

function matching(tests: readonly GradedTest[], texts: TestTexts | undefined, course: Course): readonly GradedTest[] {
  if (texts === undefined) return tests;
  const found = new Set([texts].flat().flatMap((text) => withText(tests, text, course)));
  return tests.filter((test) => found.has(test));
}

/** Whether `text` is the whole name, id or title of the test. */
function isNamed({ id, title }: GradedTest, text: string): boolean {
  return [id, id.split('/')[1], title].includes(text);
}

function withText(tests: readonly GradedTest[], text: string, course: Course): readonly GradedTest[] {
  const lower = text.toLowerCase();
  const exact = tests.filter((test) => isNamed(test, text));
  const found =
    exact.length > 0 ? exact : tests.filter((test) => `${test.id} ${test.title}`.toLowerCase().includes(lower));
  if (found.length > 0) return found;
  const ofOwnLab = course.ownParts
    .flatMap((part) => testsOf(part, course))
    .find(({ id, part }) => id === `${part}/${text}`);
  if (ofOwnLab !== undefined)
    throw new UsageError(
      `No test of these parts matches '${text}'. For ${ofOwnLab.id}, name the lab ${ofOwnLab.part}.`,
    );
  throw new UsageError(
    `No test matches '${text}'. Available tests:\n${tests.map((test) => `  ${test.id}: ${test.title}`).join('\n')}`,
  );
}

/**
 * Whether a test behaves the same with every seed, as an exhaustive exploration does. Such tests have one seed in the
 * catalogue.
 */
export function isSeedless(test: GradedTest): boolean {
  return test.kind === 'real' || test.seeds === 1;
}

function planReplay(
  tests: readonly GradedTest[],
  { test: id, seed, variation }: ReplayFile,
  texts: TestTexts | undefined,
  course: Course,
): PlannedTest {
  const test =
    tests.find((candidate) => candidate.id === id) ?? (id.includes('/free-run-') ? testById(id, course) : undefined);
  if (test === undefined)
    throw new UsageError(`--replay: the file replays the test ${id}, which is not in the selected parts.`);
  if (texts !== undefined && !matching(tests, texts, course).includes(test))
    throw new UsageError(`--test does not select ${id}, the test that --replay runs. Leave out --test.`);
  const drawn = settingsOf(test);
  const [unknown] =
    Object.entries(variation.settings ?? {}).find(
      ([name, value]) => !drawn.some((setting) => setting.name === name && typeof setting.default === typeof value),
    ) ?? [];
  if (unknown !== undefined)
    throw new UsageError(
      `--replay: the test ${id} has no setting ${JSON.stringify(unknown.slice(0, 40))} of this type.`,
    );
  return { test, firstSeed: seed, seeds: 1, variation };
}

function plan(test: GradedTest, options: SelectOptions): PlannedTest {
  if (test.kind === 'real') return { test, firstSeed: 0, seeds: 1 };
  if (options.seed !== undefined) return { test, firstSeed: options.seed, seeds: 1 };
  return {
    test,
    firstSeed: options.seedBase ?? GRADE_OPTIONS.seedBase.default,
    seeds: isSeedless(test) ? 1 : (options.seeds ?? test.seeds),
  };
}
