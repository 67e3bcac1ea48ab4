/**
 * Some commands have extra features for instructors, or in a checkout of TypeKV. The code of these features is not in
 * every edition, so a command must not import it. This file declares their functions, and loads each one dynamically by
 * its file name.
 */
import { type Course, EDITION } from '#grader/catalogue/course';
import type { CoursePart } from '#grader/catalogue/course-part';
import { thisKind } from '#grader/edition';
import type { Selection } from '#grader/run/plan/plan';
import type { Solution } from '#grader/run/plan/solution';
import { IS_INSTALLED } from '#grader/root';
import { UsageError } from '#grader/usage-error';
import type { PartFolders } from '#grader/worker/task';
import type { Part } from '#kit/parts';

import type { LabPage, PackedLabPage } from './docs/lab-pages';
import type { ExamFlags } from './exam/exam-flags';
import type { ExitCode } from './exit-codes';
import { withHelpOfProject } from './project/help-level';
import type { Rounds } from './soak/rounds';

/** The functions that only a checkout has. Each is documented in its file. */
export interface Checkout {
  buildDist(dist: string): Promise<void>;
  bundleStep(step: AutograderStep): Promise<Uint8Array>;
  cachedResult<Result>(root: string, name: string, compute: () => Result): Promise<Result>;
  checkParts(parts: readonly Part[]): Promise<readonly Finding[]>;
  debuggerPrograms(): Promise<DebuggerPrograms>;
  generateGuidedStubs(root: string): Promise<ReadonlyMap<string, string>>;
  renderSite(options: RenderOptions): Promise<number | undefined>;
  withLaterStubs(solution: Solution, parts: readonly CoursePart[], assumed: ReadonlySet<string>): Promise<MadeFolders>;
}

/** The functions that instructors have, in the npm package and in a checkout. */
export interface Teach {
  assignsOnlyOwnLabs(course: string): boolean;
  courseToTry(file: string): Course;
  examineClass(folder: string, flags: ExamFlags): Promise<ExitCode>;
  labPagesOfCourse(course: string, hasAnswers: boolean): readonly LabPage[];
  queuedRounds(url: string, code: SoakedCode): Promise<Rounds>;
  renderLabPages(course: Course): readonly PackedLabPage[];
}

type Functions = Checkout & Teach;

const FILES: Readonly<Record<keyof Functions, string>> = {
  assignsOnlyOwnLabs: '#teach/pack/only-own-labs',
  buildDist: '#tools/package/build-dist',
  bundleStep: '#tools/package/bundle-step',
  cachedResult: '#tools/package/cached-build',
  checkParts: '#tools/check-parts',
  courseToTry: '#teach/own-tests/own-tests',
  debuggerPrograms: '#browser/build/debugger-programs',
  examineClass: '#teach/exam/examine-class',
  generateGuidedStubs: '#tools/stubs/generate-stubs',
  labPagesOfCourse: '#teach/labs/page/lab-pages',
  queuedRounds: '#teach/queued-rounds',
  renderLabPages: '#teach/labs/page/lab-pages',
  renderSite: '#tools/site/render-site',
  withLaterStubs: '#tools/stubs/later-stubs',
};

function load<Name extends keyof Functions>(name: Name): Functions[Name] {
  // Uses `require`, because the compiler hook does not see a dynamic `import()`.
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  return (require(FILES[name]) as Functions)[name];
}

/** Loads a function that only a checkout of TypeKV has. Call this only in a checkout. */
export const fromCheckout: <Name extends keyof Checkout>(name: Name) => Functions[Name] = load;

/** Loads a function of instructors. Do not call this in an edition for students. */
export const fromTeach: <Name extends keyof Teach>(name: Name) => Functions[Name] = load;

/** The course of a command that students have, too. @param file the value of `--course` */
export function courseFor(file: string | undefined): Course {
  if (file === undefined) return withHelpOfProject(EDITION);
  requireTeach('--course');
  return withHelpOfProject(fromTeach('courseToTry')(file));
}

/** @throws UsageError in an edition for students, which does not have `teach/` */
export function requireTeach(option: string): void {
  if (thisKind() === 'students')
    throw new UsageError(`${option} is for instructors: this edition does not have the files that it needs.`);
}

/** @throws UsageError in the npm package, which does not have the files for work on TypeKV itself */
export function requireCheckout(option: string): void {
  if (IS_INSTALLED)
    throw new UsageError(
      `${option} works only in a checkout of TypeKV: the npm package does not have the files that it needs.`,
    );
}

/** Something that a part is missing, as `typekv parts --check` reports it. */
export interface Finding {
  /** The name of a part or a lab. */
  readonly where: string;
  readonly problem: string;
  /** Tells the user how to fix the problem. */
  readonly action: string;
}

/** The programs that an autograder for Gradescope runs before and after the grade. */
export const AUTOGRADER_STEPS = ['read-submission', 'apply-course'] as const;
export type AutograderStep = (typeof AUTOGRADER_STEPS)[number];

export interface DebuggerPrograms {
  readonly page: string;
  readonly worker: string;
}

export interface SoakedCode {
  readonly solution: Solution;
  readonly folders: PartFolders;
  readonly selection: Pick<Selection, 'course' | 'parts' | 'assumed'>;
  readonly loadsLaterParts: boolean;
}

export interface RenderOptions {
  readonly output: string;
  /** Only check; do not write any file. */
  readonly check?: boolean;
  readonly withoutSolutions?: boolean;
  readonly first?: FirstPage | undefined;
}

/** The page that somebody waits for. */
export interface FirstPage {
  /** Its path in the site. */
  readonly page: string;
  /** Is called when the page can be opened, while the other pages are still being rendered. */
  ready(): void;
}

/** Temporary part folders that were generated for a check. */
export interface MadeFolders {
  readonly folders: PartFolders;
  discard(): void;
}
