import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, isAbsolute, join, relative, sep } from 'node:path';

import { isSpawnError } from '#grader/file-error';
import { IS_INSTALLED, PROJECT_ROOT } from '#grader/root';
import { compilerCommand } from '#grader/run/compiler';
import type { Selection } from '#grader/run/plan/plan';
import { errorsIn, solutionProject } from '#grader/run/type-check';
import type { Part } from '#kit/parts';
import { diskRemedy } from '#server/leveldb/level-error';
import { copyFiles, discardFiles, makeTemporaryFolder } from '#server/system/files';
import { makeFolder } from '#server/system/make-folder';
import { withSlashes } from '#server/system/paths';
import { decodeSource } from '#teach/hand-in/part-files';

import type { Sandbox } from './jobs/sandbox';

/** The files of a submission by path: `lab1/raw-api.ts`. */
type Files = ReadonlyMap<string, Uint8Array>;

export interface TypeCheckOptions {
  readonly selection: Pick<Selection, 'course' | 'parts' | 'assumed'>;
  /** The sandbox for the compiler, or `undefined` to run without one. The compiler only reads the code. */
  readonly sandbox: Sandbox | undefined;
}

/** The timeout of the compiler. If it needs longer, it has probably met an infinitely expanding type. */
const SECONDS_MAX = 120;
/** With more output, the compiler counts as failed. */
const OUTPUT_LENGTH_MAX = 50_000_000;
/** Only this many errors of a submission are listed. */
const ERRORS_MAX = 10_000;

/**
 * Finds the type errors in the graded parts of all submissions. They have the same format as in a grade:
 * `labs/lab1/raw-api.ts(3,1): error TS…`. One process checks the whole class, because the compiler spends most of its
 * time on the types that all submissions share.
 *
 * @param submissions the files of each submission, under a key of the caller's choice
 * @returns the errors under the same keys. A submission on which the compiler itself fails is omitted.
 */
export async function typeErrorsOf(
  submissions: ReadonlyMap<string, Files>,
  options: TypeCheckOptions,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const [alone, together] = [true, false].map((isAlone) =>
    [...submissions].filter(([, files]) => changesOthers(files) === isAlone),
  );
  const groups = [...alone!.map((each) => [each]), ...(together!.length === 0 ? [] : [together!])];
  const errors = new Map<string, readonly string[]>();
  for (const group of groups) for (const [key, found] of await check(group, options)) errors.set(key, found);
  return errors;
}

/** Matches the name of a declaration file. Unless it is a module, all of its names are global. */
const DECLARATION_FILE = /\.d\.(?:[^/]*\.)?[cm]?ts$/i;
/** Matches `declare global`, `declare module` and triple-slash references. A comment may hide the second word. */
const GLOBAL_DECLARATION = /\bdeclare[^!-~]*(?:global|module|export|\/)|\/\/\/\s*</;
/** Matches the declarations that every solution gets: the standard library, and the language of solutions. */
const ALWAYS_INCLUDED = /\/(?:lib\/lib\.|harness\/language\/)[^/]*d\.ts$/;

/**
 * Whether a submission must be type-checked alone, because it could change the type errors of others. That is the case
 * if it has global declarations, which apply to all files that are checked together.
 */
function changesOthers(files: Files): boolean {
  return [...files].some(
    ([name, bytes]) => DECLARATION_FILE.test(name) || GLOBAL_DECLARATION.test(decodeSource(bytes) ?? ''),
  );
}

/**
 * Whether an import has led the compiler to global declarations in TypeKV or in a package.
 * @param output has a line for each file that the compiler has read
 */
function importsGlobals(output: string): boolean {
  const files = output.split(/\r?\n/).filter((line) => isAbsolute(line) && !ALWAYS_INCLUDED.test(line));
  return files.some((file) => existsSync(file) && GLOBAL_DECLARATION.test(decodeSource(readFileSync(file)) ?? ''));
}

type Group = readonly (readonly [string, Files])[];

/**
 * Type-checks a group of submissions. If the compiler fails or meets global declarations, the group is bisected to
 * isolate the submission that caused it.
 */
async function check(
  group: Group,
  options: TypeCheckOptions,
): Promise<readonly (readonly [string, readonly string[]])[]> {
  const errors = await checkTogether(group, options).catch((error: unknown) => {
    // Type errors cost no points, so a limit of the machine must not end the grades.
    if (isSpawnError(error) || diskRemedy(String(error)) !== undefined) return undefined;
    throw error;
  });
  if (errors !== undefined) {
    // After a syntax error in any file, the compiler checks no types at all. So check the others again.
    const withErrors = errors.filter(([, lines]) => lines.length > 0);
    const others = group.filter((_, i) => errors[i]![1].length === 0);
    if (withErrors.length === 0 || others.length === 0) return errors;
    return [...withErrors, ...(await check(others, options))];
  }
  if (group.length === 1) return [];
  const half = Math.ceil(group.length / 2);
  return [...(await check(group.slice(0, half), options)), ...(await check(group.slice(half), options))];
}

async function checkTogether(
  group: Group,
  options: TypeCheckOptions,
): Promise<(readonly [string, readonly string[]])[] | undefined> {
  const home = makeTemporaryFolder('typekv-types-');
  try {
    // Use unguessable folder names, so that no submission can import from another.
    const folders = group.map(([, files]) =>
      writeSubmission(join(home, 'labs', randomBytes(8).toString('hex')), files, options.selection),
    );
    writeFileSync(join(home, 'tsconfig.json'), JSON.stringify(projectFor(folders, options)));
    const output = await compile(home, options.sandbox);
    if (output === undefined || (group.length > 1 && importsGlobals(output))) return undefined;
    const errors = errorsIn(output, home);
    return group.map(([key], i) => {
      const folder = folders[i]! + sep;
      const own = errors.filter(({ path }) => path.startsWith(folder)).slice(0, ERRORS_MAX);
      // The compiler writes paths with `/` on every system.
      const lines = own.map(({ path, text }) => `${withSlashes(path)}${text}`.replaceAll(withSlashes(folder), 'labs/'));
      return [key, lines] as const;
    });
  } finally {
    discardFiles(home);
  }
}

/** Writes a submission with its own `package.json`, which maps the import names to its parts. */
function writeSubmission(folder: string, files: Files, { course, assumed }: TypeCheckOptions['selection']): string {
  mkdirSync(folder, { recursive: true });
  for (const [name, bytes] of files) {
    makeFolder(dirname(join(folder, name)));
    writeFileSync(join(folder, name), bytes);
  }
  const references = course.parts.flatMap((part) =>
    assumed.has(part.name) ? [[part.folder, part.reference] as const] : [],
  );
  for (const [part, reference] of new Map(references)) copyFiles(reference, join(folder, part));
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ imports: { '#labs/*': './*.ts' } }));
  return folder;
}

function foldersOf(parts: readonly Part[]): readonly string[] {
  return [...new Set(parts.map(({ folder }) => folder))];
}

function projectFor(folders: readonly string[], { selection: { parts, assumed } }: TypeCheckOptions): object {
  const checked = foldersOf(parts.filter(({ name }) => !assumed.has(name)));
  const graded = folders.flatMap((folder) => checked.map((part) => join(folder, part)));
  // Treat every file as a module. Otherwise a file without imports would be a script, and its names would be visible
  // to all submissions.
  return solutionProject(graded, {}, { incremental: false, tsBuildInfoFile: null, moduleDetection: 'force' });
}

/** @returns what the compiler prints; `undefined` if it has failed */
async function compile(home: string, sandbox: Sandbox | undefined): Promise<string | undefined> {
  const words = [...compilerCommand().map(inSandbox), '-p', home, '--pretty', 'false', '--listFiles'];
  const [program, ...rest] = sandbox?.wrap(home, words) ?? words;
  const child = spawn(program!, rest, {
    cwd: home,
    stdio: ['ignore', 'pipe', 'ignore'],
    timeout: SECONDS_MAX * 1_000,
    killSignal: 'SIGKILL',
  });
  let output = '';
  // A process that could not be started may have no streams.
  child.stdout?.setEncoding('utf8').on('data', (piece: string) => {
    if (output.length > OUTPUT_LENGTH_MAX) child.kill('SIGKILL');
    else output += piece;
  });
  const code = await new Promise<number | null>((resolve) =>
    child.on('close', resolve).on('error', () => resolve(null)),
  );
  if (output.length > OUTPUT_LENGTH_MAX) return undefined;
  return code === 0 || /error TS\d+/.test(output) ? output : undefined;
}

/**
 * Rewrites the real path of a package to a path in the checkout's `node_modules`. That folder may be a symbolic link,
 * and the sandbox does not contain the link's target.
 */
function inSandbox(file: string): string {
  if (IS_INSTALLED) return file;
  const packages = join(PROJECT_ROOT, 'node_modules');
  const path = relative(realpathSync(packages), file);
  return path.startsWith('..') || path === file ? file : join(packages, path);
}
