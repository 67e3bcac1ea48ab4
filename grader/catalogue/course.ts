/**
 * Bundled programs, such as `kv`, import this file. So it imports neither the suites nor the loader of extra tests,
 * which needs the native compiler. `suites.ts` finds the tests of a course.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { UsageError } from '#grader/usage-error';
import type { HelpLevel } from '#harness/report/report-data';
import { pageFile } from '#kit/parts';

import { type CoursePart, OTHER_SUITES, courseParts, mistakeIn, readPage } from './course-part';
import type { OwnLabSource } from './own-labs';
import { EXTRA_TESTS_FILE, EXTRA_TESTS_FOLDER, type ExtraTestFiles, readExtraTests } from './tests-of-edition';

/**
 * The settings for help. They go as one value from the course file into an edition and into the jobs of `class`. The
 * names of the fields are stored: under `typekv` in an edition's `package.json`, and in the options of `class.json`.
 */
export interface HelpSettings {
  /** Whether a failing grade may guess the faulty line. Default: true. */
  readonly guesses?: boolean | undefined;
  /** Default: `full`. */
  readonly help?: HelpLevel | undefined;
  /** Whether students get the hints that give an algorithm, of the pages and of the doc comments. Default: true. */
  readonly algorithmHints?: boolean | undefined;
  /** Whether projects get an `AGENTS.md`, which asks coding assistants not to write the solution. Default: false. */
  readonly agentsFile?: boolean | undefined;
}

/** The settings for help that change what a grade prints. Each is present only if it differs from its default. */
interface GradeSettings {
  readonly guesses?: false;
  readonly help?: 'symptom-first';
  readonly algorithmHints?: false;
}

/** What an instructor, or a student with `--file`, has added to TypeKV or changed in it. */
export interface CourseData extends HelpSettings {
  /** The extra tests, with the pages and the stubs of the own labs. This is all that a worker needs. */
  readonly files?: ExtraTestFiles | undefined;
  /** The own labs that the course file names, if the command has read one. */
  readonly sources?: readonly OwnLabSource[] | undefined;
  /** The folder with the solutions of own labs that have no source. Default: `reference/` of TypeKV. */
  readonly references?: string | undefined;
  /** The options of `grade` with which the reader of the output finds the extra tests. A project needs none. */
  readonly findOptions?: readonly string[] | undefined;
  /** Whether the course uses none of TypeKV's parts. Default: false. */
  readonly hasOnlyOwnLabs?: boolean | undefined;
}

/** The parts, the extra tests and the settings of a course. A command builds it once, and it never changes. */
export class Course {
  readonly files: CourseData['files'];
  readonly sources: CourseData['sources'];
  readonly findOptions: CourseData['findOptions'];
  readonly hasGuesses: boolean;
  readonly help: HelpLevel;
  readonly hasAlgorithmHints: boolean;
  readonly hasAgentsFile: boolean;
  readonly gradeSettings: GradeSettings;
  /** All settings for help that differ from their defaults. */
  readonly helpSettings: HelpSettings;
  readonly hasOnlyOwnLabs: boolean;
  /** TypeKV's parts in their order, and then the own labs. */
  readonly parts: readonly CoursePart[];
  /** The parts, and the suites without points. */
  readonly suites: readonly CoursePart[];
  readonly folders: readonly string[];
  readonly ownParts: readonly CoursePart[];
  /** The parts that a project has, and that its commands accept. */
  readonly usedParts: readonly CoursePart[];
  readonly usedFolders: readonly string[];
  /** The parts that a command means if the user names none. */
  readonly defaultParts: readonly CoursePart[];
  /** The stubs that the course adds, with their hints, by their paths in a project: `labs/commit/participant.ts`. */
  readonly addedStubs: ReadonlyMap<string, string>;
  /** The options that name the course file, for the commands that are printed or started. */
  readonly commandOptions: readonly string[];

  constructor(private readonly data: CourseData = {}) {
    const { files, sources, findOptions, guesses = true, hasOnlyOwnLabs = false } = data;
    [this.files, this.sources, this.findOptions] = [files, sources, findOptions];
    [this.hasGuesses, this.hasOnlyOwnLabs] = [guesses, hasOnlyOwnLabs];
    this.help = data.help === 'symptom-first' ? data.help : 'full';
    this.hasAlgorithmHints = data.algorithmHints ?? true;
    this.hasAgentsFile = data.agentsFile ?? false;
    this.gradeSettings = {
      ...(!this.hasGuesses && { guesses: false }),
      ...(this.help !== 'full' && { help: this.help }),
      ...(!this.hasAlgorithmHints && { algorithmHints: false }),
    };
    this.helpSettings = { ...this.gradeSettings, ...(this.hasAgentsFile && { agentsFile: true }) };
    this.parts = Object.freeze(courseParts(files?.labs, sources, data.references));
    this.suites = [...this.parts, ...OTHER_SUITES];
    this.folders = foldersOf(this.parts);
    this.ownParts = this.parts.filter(({ isOwnLab }) => isOwnLab === true);
    this.usedParts = hasOnlyOwnLabs ? this.ownParts : this.parts;
    this.usedFolders = foldersOf(this.usedParts);
    this.defaultParts = hasOnlyOwnLabs ? this.ownParts : this.parts.filter(({ optional }) => optional !== true);
    this.addedStubs = new Map(
      files?.labs?.flatMap(({ name, stubs }) =>
        Object.entries(stubs).map(([path, text]) => [`labs/${name}/${path}`, text] as const),
      ),
    );
    this.commandOptions = files?.ungraded === true ? [] : (findOptions ?? []);
    Object.freeze(this);
  }

  with(changes: CourseData): Course {
    return new Course({ ...this.data, ...changes });
  }

  part(name: string): CoursePart | undefined {
    return this.parts.find((part) => part.name === name);
  }

  /** The parts that a name on the command line means: a part, a folder or a lab. `undefined` for an unknown name. */
  partsNamed(name: string): readonly CoursePart[] | undefined {
    const named = this.parts.filter((part) => part.name === name || part.folder === name || part.lab === name);
    return named.length > 0 ? named : undefined;
  }

  /** @param testId for example `lab1/delete` */
  suiteOfTest(testId: string): CoursePart | undefined {
    return this.suites.find(({ name }) => testId.startsWith(`${name}/`));
  }

  /** @param file for example `docs/commit.md` */
  partOfPage(file: string): CoursePart | undefined {
    return this.parts.find((part) => pageFile(part) === file);
  }

  /** The text of a part's page, or of another page of TypeKV. */
  readPage(file: string): string {
    return this.partOfPage(file)?.readPage() ?? readPage(file);
  }

  /** Whether the tests of a suite have no score: it is not a part of the course, or a student's own tests run. */
  isWithoutPoints(name: string): boolean {
    return this.files?.ungraded === true || this.suites.some((each) => each.name === name && each.loads !== undefined);
  }

  /**
   * @param parts the parts or suites that the user means by `name`
   * @throws UsageError if the course does not use them, or they cannot be loaded
   */
  requireUsed(name: string, parts: readonly CoursePart[]): void {
    const mistake = mistakeIn(parts);
    if (mistake !== undefined) throw new UsageError(mistake);
    if (this.hasOnlyOwnLabs && parts.some((part) => !this.usedParts.includes(part)))
      throw new UsageError(`This course does not use ${name}. Its labs: ${this.usedFolders.join(', ')}.`);
  }
}

function foldersOf(parts: readonly CoursePart[]): readonly string[] {
  return [...new Set(parts.map(({ folder }) => folder))];
}

/** The course that `pack` has written into the TypeKV in the folder `root`. A browser has none of these files. */
export function readEdition(root: string): Course {
  const file = join(root, 'package.json');
  const manifest = existsSync(file) ? readFileSync(file, 'utf8') : '{}';
  const { typekv } = JSON.parse(manifest) as { typekv?: HelpSettings & { onlyOwnLabs?: boolean } };
  const files = readExtraTests(join(root, EXTRA_TESTS_FOLDER, EXTRA_TESTS_FILE));
  return new Course({ ...typekv, files, hasOnlyOwnLabs: typekv?.onlyOwnLabs });
}

/** The course of a command without `--course` and `--file`. In a checkout, it has only TypeKV's parts and tests. */
export const EDITION = readEdition(PROJECT_ROOT);
