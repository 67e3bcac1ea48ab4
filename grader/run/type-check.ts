import { type ChildProcess, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { constants, setPriority } from 'node:os';
import { basename, dirname, join, resolve, sep } from 'node:path';

import { cacheFolder, unfinishedName } from '#grader/cache-folder';
import { isFileError, isSpawnError, reasonOf } from '#grader/file-error';
import { PROJECT_ROOT } from '#grader/root';
import type { PartFolders } from '#grader/worker/task';
import { forbiddenMessage, forbiddenNameIn } from '#harness/workers/loader/globals';
import { findHelpers, sourceText, withHelpers } from '#harness/workers/loader/helper-files';
import { showPath } from '#harness/workers/loader/show-path';
import { workerEnvironment } from '#harness/workers/pool/worker-environment';
import type { Part } from '#kit/parts';
import { discardFiles } from '#server/system/files';

import { compilerCommand, discardUntrustedBuildInfo, trustBuildInfo } from './compiler';

/** The compiler needs seconds, but it has a low priority. At a limit of threads, it may never start. */
const TIMEOUT_MS = 5 * 60_000;

export interface TypeCheck {
  /** The compiler's errors in the graded parts, one per line. Empty if the compiler could not run. */
  errors(): Promise<readonly string[]>;
  /** Whether the compiler has ended and found no error in any file. */
  hasSucceeded(): boolean;
  cancel(): void;
}

/** Type-checks the graded parts in its own process while the tests run. Type errors are shown and cost no points. */
export function startTypeCheck(folders: PartFolders, graded: readonly Part[]): TypeCheck {
  if (graded.length === 0)
    return { errors: () => Promise.resolve([]), hasSucceeded: () => false, cancel: () => undefined };
  const gradedFolders = [...new Set(graded.map((part) => folders[part.folder]!))];
  const project = projectFor(folders, gradedFolders);
  const [program, ...first] = compilerCommand();
  const child = spawn(program, [...first, '-p', project.file, '--pretty', 'false'], {
    cwd: PROJECT_ROOT,
    env: workerEnvironment(),
    stdio: ['ignore', 'pipe', 'ignore'],
    timeout: TIMEOUT_MS,
    killSignal: 'SIGKILL',
  });
  beNice(child);
  const errors = readErrors(child, withHelpers(gradedFolders)).finally(() => project.end(child.exitCode !== null));
  return { errors: () => errors, hasSucceeded: () => child.exitCode === 0, cancel: () => void child.kill('SIGKILL') };
}

/**
 * Like `startTypeCheck`, but only warns if the compiler cannot be started, because type errors cost no points.
 * @returns `undefined` after a warning
 */
export function tryTypeCheck(
  folders: PartFolders,
  graded: readonly Part[],
  warn: (message: string) => void,
): TypeCheck | undefined {
  try {
    return startTypeCheck(folders, graded);
  } catch (error) {
    if (isSpawnError(error)) warn(`The types are not checked, because the compiler cannot start (${String(error)}).`);
    else if (!isFileError(error)) throw error;
    else warn(`The types are not checked, because ${error.path ?? 'a file'} cannot be written: ${reasonOf(error)}.`);
    return undefined;
  }
}

interface Project {
  readonly file: string;
  /** @param hasFinished false if the compiler was killed */
  end(hasFinished: boolean): void;
}

/**
 * The solutions for which the compiler's incremental build information is kept. Other solutions may be graded only
 * once, or many of them at the same time.
 */
const GRADED_OFTEN = [join(PROJECT_ROOT, 'labs'), join(PROJECT_ROOT, 'reference')];

function projectFor(folders: PartFolders, graded: readonly string[]): Project {
  if (graded.every((folder) => GRADED_OFTEN.includes(dirname(folder)))) {
    // Use a hash, because a file name has at most 255 bytes.
    const name = createHash('sha256').update(graded.join('\n')).digest('hex').slice(0, 16);
    const file = writeProject(folders, graded, name);
    discardUntrustedBuildInfo(buildInfoFile(file));
    return { file, end: (hasFinished) => (hasFinished ? trustBuildInfo(buildInfoFile(file)) : undefined) };
  }
  const file = writeProject(folders, graded, unfinishedName('outside'));
  return { file, end: () => [file, buildInfoFile(file)].forEach(discardFiles) };
}

function buildInfoFile(project: string): string {
  return project.replace(/json$/, 'tsbuildinfo');
}

function writeProject(folders: PartFolders, graded: readonly string[], name: string): string {
  const file = join(cacheFolder('type-check'), `${name}.json`);
  const config = projectConfig(folders, graded, { tsBuildInfoFile: `./${name}.tsbuildinfo` });
  writeFileSync(file, JSON.stringify(config, null, 2));
  return file;
}

/**
 * The content of a project file that maps the parts as the grader's module loader does.
 * @param graded the folders whose files the project includes
 * @param options further compiler options
 */
export function projectConfig(folders: PartFolders, graded: readonly string[], options: object = {}): object {
  const paths = Object.fromEntries(
    Object.entries(folders).map(([part, folder]) => [`#labs/${part}/*`, [`${folder}/*`]]),
  );
  for (const [path, file] of findHelpers(Object.values(folders), Object.keys(folders)))
    for (const ending of ['', '.js', '.ts']) paths[`#labs/${path.replace(/(?:\.d)?\.ts$/, ending)}`] = [file];
  return solutionProject(graded, paths, options);
}

/**
 * The content of a project file for parts in any location, in the language of solutions.
 * @param paths maps import aliases to the folders of the parts
 */
export function solutionProject(
  graded: readonly string[],
  paths: Readonly<Record<string, readonly string[]>>,
  options: object,
): object {
  const kit = [`${PROJECT_ROOT}/kit/*`];
  return {
    extends: [join(PROJECT_ROOT, 'tsconfig.json'), join(PROJECT_ROOT, 'harness', 'language', 'tsconfig.json')],
    compilerOptions: {
      // Resolve imports as the module loader does, regardless of any package.json around the solution.
      module: 'commonjs',
      moduleResolution: 'bundler',
      customConditions: [],
      paths: { ...paths, '#kit/*': kit, 'typekv/kit/*': kit },
      // No root folder is needed, because nothing is emitted. On Windows, no folder could contain all drives.
      rootDir: null,
      ...options,
    },
    include: graded.flatMap((folder) => [`${folder}/**/*.ts`, `${dirname(folder)}/*.d.ts`]),
    // Skip the student's own tests, and their helpers.
    exclude: graded.flatMap((folder) => ['*.test.ts', '*.spec.ts', 'testing'].map((name) => `${folder}/**/${name}`)),
  };
}

/** Lowers the compiler's scheduling priority, so that the tests run first. */
function beNice(child: ChildProcess): void {
  try {
    if (child.pid !== undefined) setPriority(child.pid, constants.priority.PRIORITY_BELOW_NORMAL);
  } catch {
    // Some systems do not allow changing the priority. Then the tests are a little slower.
  }
}

/**
 * Reads the compiler's errors. Only those in `folders`, which include the files of helpers, are returned, because the
 * others are not in the student's code.
 */
async function readErrors(child: ChildProcess, folders: readonly string[]): Promise<readonly string[]> {
  let output = '';
  // Decode as a stream, because a multi-byte character may be split across two chunks.
  child.stdout?.setEncoding('utf8').on('data', (chunk: string) => (output += chunk));
  await new Promise((resolve) => child.on('close', resolve).on('error', resolve));
  return errorsIn(output, PROJECT_ROOT).flatMap(({ path, text }) =>
    folders.some((folder) => (path + sep).startsWith(folder + sep)) ? [`${showPath(path)}${text}`] : [],
  );
}

export interface CompilerError {
  readonly path: string;
  /** The error without the file name: `(3,1): error TS2322: …`. */
  readonly text: string;
}

/** @param folder the compiler's working directory */
export function errorsIn(output: string, folder: string): readonly CompilerError[] {
  return output.split(/\r?\n/).flatMap((line, i, lines) => {
    const [, file, rest] = /^(.+?)(\(\d+,\d+\): error TS\d+.*)$/.exec(line) ?? [];
    if (file === undefined) return [];
    const path = resolve(folder, file);
    return [{ path, text: withForbiddenName({ path, text: `${rest!}${detailOf(lines[i + 1])}` }) }];
  });
}

/**
 * A forbidden call has a result of the type `Forbidden`, so the compiler complains only about the use of that result.
 * In arithmetic, it does not even print the type. So we look for the call in the line of the error, and above it.
 */
function withForbiddenName({ path, text }: CompilerError): string {
  if (!/Forbidden<|error TS(?:2356|2362|2363):/.test(text)) return text;
  const [head, line, column] = /^\((\d+),(\d+)\): error TS\d+/.exec(text)!;
  const lines = sourceText(path).split('\n').slice(0, Number(line));
  const index = lines.findLastIndex((each) => forbiddenNameIn(each) !== undefined);
  if (index < 0) return text;
  const name = forbiddenNameIn(lines.at(-1)!.slice(Number(column) - 1)) ?? forbiddenNameIn(lines[index]!)!;
  // A word such as `performance` may be the student's own variable.
  if (!text.includes('Forbidden<') && !name.endsWith('()')) return text;
  const refusal = forbiddenMessage(name, { folder: basename(dirname(path)) });
  if (index === lines.length - 1) return `${head}: ${refusal}`;
  return `${text.replaceAll(/(?<=Forbidden)<"use runtime.*?">/g, '')} The cause may be line ${index + 1}: ${refusal}`;
}

/**
 * The compiler explains some errors in indented lines below them. The first such line names the property that is wrong
 * or missing.
 */
function detailOf(next = ''): string {
  return next.startsWith('  ') ? ` ${next.trim()}` : '';
}
