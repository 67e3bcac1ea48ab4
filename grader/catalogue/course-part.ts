/** The record of a part. It has the same fields and methods for a part of TypeKV and for an instructor's own lab. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { SUITES_WITHOUT_CODE } from '#grader/parts/common/suites';
import { IS_INSTALLED, PROJECT_ROOT } from '#grader/root';
import { decodeText } from '#kit/decode-text';
import { PARTS, type Part, pageFile } from '#kit/parts';
import { listNames } from '#server/system/list-files';

import type { OwnLab, OwnLabSource } from './own-labs';

/**
 * A part of the course, or a suite such as `production`, which has no code in `labs/` and no score. No file is read
 * before a method needs it. `testsOf` gives the tests.
 */
export interface CoursePart extends Part {
  /** The folder in `grader/parts/` with TypeKV's tests of the part, if it has any. */
  readonly suite?: string;
  /** The parts of a solution that the tests load. Set only for a suite that is not a part of the course. */
  readonly loads?: LoadedParts;
  /** What the tests start: the stores of the database, or the nodes of `typekv/lab`. */
  readonly actor: 'store' | 'node';
  /** The first heading of its page. */
  readonly heading: string;
  /** The folder of the reference solution. An edition may not have it. */
  readonly reference: string;
  /** The files of the part's author, if the course file names them. */
  readonly source?: OwnLabSource | undefined;
  /** Only for an own lab: the parts that it lists under `needs`, and those that these list. */
  readonly needs?: readonly CoursePart[];
  /** The earlier parts whose code the tests can load, in the order of the course. */
  buildsOn(): readonly CoursePart[];
  /** The Markdown of its page. */
  readPage(): string;
  /** The names of the files that a new project has in the part's folder. */
  givenFiles(): readonly string[];
  /** The files of the part's folder with the hints of their doc comments. */
  hintedSources(): readonly (readonly [path: string, text: string])[];
}

export interface LoadedParts {
  /** The parts that a solution must have. */
  readonly required: readonly CoursePart[];
  /** Groups of folders. A group is loaded if the solution has all its folders without stubs. */
  readonly optional: readonly (readonly string[])[];
}

function typekvPart(part: Part & Pick<CoursePart, 'loads'>, position: number): CoursePart {
  const { name, title, folder } = part;
  const reference = join(PROJECT_ROOT, 'reference', folder);
  let given: readonly string[] | undefined;
  return Object.freeze({
    ...part,
    suite: folder,
    actor: 'store',
    heading: `${name}: ${title}`,
    reference,
    buildsOn: () => OF_TYPEKV.slice(0, position),
    readPage: () => readPage(pageFile(part)),
    givenFiles: () => (given ??= namesIn(join(PROJECT_ROOT, 'labs', folder))),
    hintedSources() {
      if (IS_INSTALLED) return [...packedGuidedStubs()].filter(([path]) => path.startsWith(`labs/${folder}/`));
      // A checkout reads the comments from the reference, because generating the guided stubs takes seconds.
      const files = namesIn(reference).filter((file) => /^\w.*\.ts$/.test(file));
      return files.map((file) => [file, decodeText(readFileSync(join(reference, file)))] as const);
    },
  });
}

interface OwnPartOptions {
  /** `undefined` if the course file names the lab, but the command does not need its page and its stubs. */
  readonly lab: OwnLab | undefined;
  readonly source: OwnLabSource | undefined;
  readonly reference: string;
  /** The parts that precede the lab. */
  readonly earlier: readonly CoursePart[];
}

function ownPart(
  { name, title, needs: folders = [] }: OwnLab | OwnLabSource,
  { lab, source, reference, earlier }: OwnPartOptions,
): CoursePart {
  const listed = earlier.filter(({ folder }) => folders.includes(folder));
  const needs = earlier.filter((part) => listed.some((each) => each === part || each.needs?.includes(part)));
  const loaded = withEarlierParts(listed);
  return Object.freeze({
    name,
    lab: name,
    folder: name,
    title,
    page: name,
    optional: true,
    isOwnLab: true,
    isAboveRaft: true,
    actor: 'node',
    heading: title,
    reference,
    source,
    needs,
    buildsOn: () => earlier.filter((part) => loaded.includes(part)),
    readPage: () => lab?.page ?? '',
    givenFiles: () => (lab === undefined ? namesIn(reference) : Object.keys(lab.stubs)),
    hintedSources: () => Object.entries(lab?.stubs ?? {}),
  });
}

/** All courses share these records, so they can be compared by identity. */
const OF_TYPEKV: readonly CoursePart[] = PARTS.map(typekvPart);

/** The suites that are no parts of the course. Each loads all required parts. */
export const OTHER_SUITES: readonly CoursePart[] = SUITES_WITHOUT_CODE.map(({ optionalFolders, ...suite }) => {
  const loads = { required: OF_TYPEKV.filter(({ optional }) => optional !== true), optional: optionalFolders };
  return typekvPart({ ...suite, lab: suite.name, folder: suite.name, optional: true, loads }, 0);
});

/** The suites that come with TypeKV: those of the parts, in the order of the course, and then the others. */
export const SUITES: readonly CoursePart[] = [...OF_TYPEKV, ...OTHER_SUITES];

/** Their folders in `grader/parts/`, each once. */
export const SUITE_FOLDERS: readonly string[] = [...new Set(SUITES.map(({ folder }) => folder))];

/**
 * TypeKV's parts, and then the own labs: those of the course file, or else those whose data have arrived.
 * @param references see `CourseData`
 */
export function courseParts(
  labs: readonly OwnLab[] = [],
  sources?: readonly OwnLabSource[],
  references = join(PROJECT_ROOT, 'reference'),
): readonly CoursePart[] {
  const parts = [...OF_TYPEKV];
  for (const own of sources ?? labs) {
    const lab = labs.find(({ name }) => name === own.name);
    const source = sources?.find(({ name }) => name === own.name);
    const reference = source?.solution ?? join(references, own.name);
    parts.push(ownPart(own, { lab, source, reference, earlier: [...parts] }));
  }
  return parts;
}

/** The parts that the tests of `graded` can load: these parts, and all that they build on. */
export function withEarlierParts(graded: readonly CoursePart[]): readonly CoursePart[] {
  return [...new Set(graded.flatMap((part) => [...part.buildsOn(), part]))];
}

/** The first reason why one of these parts, or one that they build on, cannot be loaded. */
export function mistakeIn(parts: readonly CoursePart[]): string | undefined {
  return withEarlierParts(parts).find(({ source }) => source?.mistake !== undefined)?.source!.mistake;
}

const pages = new Map<string, string>();

/**
 * The text of a page of TypeKV. It is empty if the page is unavailable, as it may be in a browser.
 * @param file for example `docs/lab1.md`
 */
export function readPage(file: string): string {
  const path = join(PROJECT_ROOT, file);
  if (!pages.has(file)) pages.set(file, existsSync(path) ? decodeText(readFileSync(path)) : '');
  return pages.get(file)!;
}

/** The file in the package's `dist/` that has the guided stubs. An edition without the reference has it too. */
export const GUIDED_STUBS = 'guided-stubs.json';

/** The guided stubs of an installed package, by their paths. Empty in a browser, which does not have the file. */
export function packedGuidedStubs(): ReadonlyMap<string, string> {
  const file = join(PROJECT_ROOT, 'dist', GUIDED_STUBS);
  if (!existsSync(file)) return new Map();
  return new Map(Object.entries(JSON.parse(readFileSync(file, 'utf8')) as Record<string, string>));
}

function namesIn(folder: string): readonly string[] {
  return existsSync(folder) ? listNames(folder) : [];
}
