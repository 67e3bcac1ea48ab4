/**
 * The compiler in a page's workers knows only the TypeScript of our own code. So a student's files are **precompiled**:
 * the workers' virtual file system has a second file for each of them, with this value as JSON.
 */
export type Precompiled =
  /** A module of CommonJS, with its source map inline. */
  | { readonly code: string }
  /** The message for the student, which is reported only if the file is imported. */
  | { readonly error: string }
  /** The file is an unchanged stub. This value replaces the code of an edit that was undone. */
  | null;

/** The folder for which the files of an extra test are precompiled. */
export const TESTS_FOLDER = '/extra-tests';

/** The path of the second file. It is outside of the solution, so that no list of the student's files has it. */
export function precompiledPath(file: string): string {
  return `/precompiled${file}`;
}

/** @param files by the paths of their sources, relative to `folder` */
export function precompiledFiles(
  folder: string,
  files: Readonly<Record<string, Precompiled>>,
): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(files).map(([path, file]) => [precompiledPath(`${folder}/${path}`), JSON.stringify(file)]),
  );
}
