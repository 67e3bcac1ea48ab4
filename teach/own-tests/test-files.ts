import { statSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';

import { preProcessFile } from 'typescript';

import { pathsOfImport } from '#grader/catalogue/load-extra-tests';
import type { OwnLabSource } from '#grader/catalogue/own-labs';
import type { ExtraTestFiles } from '#grader/catalogue/tests-of-edition';
import { PROJECT_ROOT } from '#grader/root';
import { UsageError } from '#grader/usage-error';
import { readUserText } from '#grader/user-text';
import { realPath } from '#server/system/files';
import { isBelow, withSlashes } from '#server/system/paths';
import { SolutionImports } from '#teach/labs/solution-imports';

import { MistakeInFile, inFile } from './mistake-in-file';

/** The test files that a course file lists. The paths are absolute, and the files exist. */
export type ListedTests = Pick<ExtraTestFiles, 'public' | 'hidden'>;

export interface OwnTests {
  /** Public and hidden tests, for grading. */
  readonly all: ExtraTestFiles;
  /** The public tests and the files that they import, for an edition. `undefined` if there are none. */
  readonly forStudents: ExtraTestFiles | undefined;
}

/** The own labs of a course file, and those of them whose tests are listed. */
export interface ListedLabs {
  readonly all: readonly OwnLabSource[];
  readonly used: readonly OwnLabSource[];
}

/**
 * Reads the listed files, and all files that they import with relative names. Of the solution of a lab, the result has
 * only stubs.
 *
 * @param folder the folder of the course file
 * @param secret the files that no public test may import
 * @throws UsageError if an imported file is missing, or if a hidden file could reach an edition
 */
export function readTestFiles(
  folder: string,
  listed: ListedTests,
  secret: readonly string[],
  { all, used }: ListedLabs = { all: [], used: [] },
): OwnTests {
  const pathsOf = (names: readonly string[]): string[] =>
    names.map((name) => inFile(name, () => listedPath(folder, name)));
  const [shown, hidden] = [pathsOf(listed.public), pathsOf(listed.hidden)];
  const solutions = new SolutionImports(folder, all, used);
  const [ofShown, ofHidden] = [withImports(folder, shown, solutions), withImports(folder, hidden, solutions)];
  refuseHiddenFiles(
    folder,
    ofShown,
    secret.map((file) => withSlashes(relative(folder, file))),
  );
  const labs = used.length === 0 ? {} : { labs: used.map((lab) => inFile(lab.tests, () => solutions.readLab(lab))) };
  const packed = [...ofHidden.keys()].find((path) => isBelow(realFile(PROJECT_ROOT, '.'), realFile(folder, path)));
  if (packed !== undefined)
    throw new UsageError(
      `${packed} belongs to hidden tests, but it is inside the folder of TypeKV, from which editions are made. ` +
        'Move the course file and its tests to another folder.',
    );
  return {
    all: { public: shown, hidden, sources: sourcesOf(new Map([...ofShown, ...ofHidden])), ...labs },
    forStudents: shown.length === 0 ? undefined : { public: shown, hidden: [], sources: sourcesOf(ofShown), ...labs },
  };
}

interface SourceFile {
  readonly text: string;
  /** The file that imports this one; `undefined` for a listed file. */
  readonly importer: string | undefined;
  /** The listed file whose imports have led to this one. */
  readonly listed: string;
}

type SourceFiles = ReadonlyMap<string, SourceFile>;

function listedPath(folder: string, name: string): string {
  const file = resolve(folder, name);
  const path = withSlashes(relative(folder, file));
  if (!isBelow(folder, file))
    throw new UsageError(`${path} is outside of the folder of the course file. Move it there.`);
  if (!path.endsWith('.ts')) throw new UsageError(`${path} is not a TypeScript file. Its name must end with .ts.`);
  return path;
}

/** Imports of types count too: a reader of the test needs these files. */
function withImports(folder: string, paths: readonly string[], solutions: SolutionImports): SourceFiles {
  const read = (path: string): string => {
    solutions.refuseAsTest(path);
    return readUserText(join(folder, path), path);
  };
  const files = new Map<string, SourceFile>(
    paths.map((path) => [path, { text: inFile(path, () => read(path)), importer: undefined, listed: path }]),
  );
  const addImports = (importer: string, { text, listed }: SourceFile): void => {
    const names = preProcessFile(text, true, true).importedFiles.map(({ fileName }) => fileName);
    for (const name of names.filter((each) => each.startsWith('.'))) {
      const path = importedPath(folder, importer, name);
      if (!files.has(path) && !solutions.take(importer, path)) files.set(path, { text: read(path), importer, listed });
    }
  };
  // The loop also visits the entries that it adds.
  for (const [importer, file] of files) inFile(file.listed, () => addImports(importer, file));
  return files;
}

function importedPath(folder: string, importer: string, name: string): string {
  const candidates = pathsOfImport(importer, name);
  if (candidates.some((path) => path.startsWith('../')))
    throw new UsageError(
      `${importer} cannot import '${name}': it is outside of the folder of the course file. ` +
        "Move the file there. For a file of TypeKV, use a name such as '#kit/bytes'.",
    );
  const path = candidates.find((each) => isFile(join(folder, each)));
  if (path === undefined) throw new UsageError(`${importer} cannot import '${name}': there is no ${candidates[0]}.`);
  return path;
}

/** Compares real paths, because a link or another spelling of a name can lead to the same file. */
function refuseHiddenFiles(folder: string, shown: SourceFiles, hidden: readonly string[]): void {
  for (const [path, { importer, listed }] of shown) {
    const secret = hidden.find((each) => realFile(folder, each) === realFile(folder, path));
    if (secret === undefined) continue;
    throw new MistakeInFile(
      importer === undefined
        ? `${path} is listed as public, and ${path === secret ? 'also' : `as ${secret}`} as hidden. Choose one.`
        : `${importer} belongs to public tests, but it imports the hidden file ${secret}. Students would get that ` +
            'file. Move the shared code into a third file.',
      listed,
    );
  }
}

function sourcesOf(files: SourceFiles): ExtraTestFiles['sources'] {
  return Object.fromEntries(Array.from(files, ([path, { text }]) => [path, text]));
}

function realFile(folder: string, path: string): string {
  return realPath(join(folder, path));
}

function isFile(file: string): boolean {
  try {
    return statSync(file).isFile();
  } catch {
    return false;
  }
}
