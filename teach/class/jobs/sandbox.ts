import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, realpathSync } from 'node:fs';
import { isAbsolute, join, normalize } from 'node:path';

import type { SandboxFlags } from '#cli/sandbox-options';
import { type System, THIS_SYSTEM } from '#server/system/system';
import { PARTS_FOLDER, publicPathsOfParts } from '#grader/catalogue/public-files';
import { IS_INSTALLED, PROJECT_ROOT } from '#grader/root';
import { UsageError } from '#grader/usage-error';
import { discardFiles, makeTemporaryFolder } from '#server/system/files';
import { isBelow } from '#server/system/paths';
import { sandboxAdvice } from '#server/system/sandbox-advice';

import { packageFolders } from './package-folders';

/** Starts a program so that it can access only its own folder. */
export interface Sandbox {
  /**
   * Wraps a command so that it runs in the sandbox.
   *
   * @param folder the only folder that the program may write to. Its subfolder `labs/` is read-only
   * @param assumed the folders of the parts that the program takes from the reference solution
   */
  wrap(folder: string, words: readonly string[], assumed?: readonly string[]): readonly string[];
}

/**
 * The system paths that the sandbox can read: programs, libraries, the parts of Node that Debian packages separately,
 * and the files for resolving a name such as `localhost`. All of `/usr` would be too much: people keep their own files
 * in `/usr/local` and `/usr/src`.
 */
const SYSTEM = [
  ...['bin', 'lib', 'lib64'].flatMap((name) => [`/${name}`, `/usr/${name}`]),
  ...['nodejs', 'icu'].map((name) => `/usr/share/${name}`),
  ...['ld.so.cache', 'hosts', 'nsswitch.conf'].map((name) => `/etc/${name}`),
];

/**
 * The paths of TypeKV that a grade or a type check loads, besides the public files of the parts. Solutions are not
 * among them: `reference/`, the solutions in `tests/`, and the cache of compiled solutions.
 */
const OWN = [
  ...['package.json', 'tsconfig.json', 'node_modules', 'kit', 'cluster', 'server', 'sql', 'harness'],
  'teach/class/jobs',
  // The suites of lab6 load the SQL front end, which imports the stubs.
  'labs',
  ...['cache-folder', 'edition', 'file-error', 'root', 'shell-command', 'usage-error', 'version'].map(
    (name) => `grader/${name}.ts`,
  ),
  ...['catalogue', 'costs', 'diagnosis', 'exam', 'lab', 'next', 'output'].map((name) => `grader/${name}`),
  ...['result-cache', 'run', 'worker'].map((name) => `grader/${name}`),
];

/** Node waits forever at its start if it gets only some of its threads. */
const TIMEOUT = { timeout: 30_000, killSignal: 'SIGKILL' } as const;

/**
 * The program of Node and the shared libraries that it loads. Their folders may contain anything else: the program may
 * be `~/bin/node`.
 */
function filesOfNode(): readonly string[] {
  // Ask a new process: this one has also loaded the libraries of packages, and its report would look up its sockets.
  const script = 'process.report.getReport().sharedObjects.join("\\n")';
  const { stdout } = spawnSync(process.execPath, ['-p', script], {
    encoding: 'utf8',
    env: programEnvironment(),
    ...TIMEOUT,
  });
  const libraries = (stdout ?? '').split('\n').filter((path) => isAbsolute(path));
  return [process.execPath, ...libraries.map((path) => normalize(path))];
}

/** The environment variables that a grade gets. All others are withheld, because they may contain secrets. */
export function programEnvironment(): Readonly<Record<string, string>> {
  const { PATH = '/usr/bin:/bin', LD_LIBRARY_PATH } = process.env;
  return { PATH, LANG: 'C.UTF-8', ...(LD_LIBRARY_PATH !== undefined && { LD_LIBRARY_PATH }) };
}

/**
 * `bubblewrap` gives a program a file system of its own, with TypeKV and the system read-only, no network, and no other
 * processes.
 */
function bubblewrap(): Sandbox {
  // The order of the mounts matters: a later one covers an earlier one.
  const common = ['bwrap', ...isolationArguments(), ...sharedMounts()];
  return {
    wrap(folder, words, assumed = []) {
      const references = assumed.flatMap((part) => readOnly(join(PROJECT_ROOT, 'reference', part)));
      const labs = join(folder, 'labs');
      const ownFolder = ['--bind', folder, folder, '--ro-bind', labs, labs, '--chdir', folder];
      return [...common, ...references, ...ownFolder, '--', ...words];
    },
  };
}

/** The arguments that take away the network, the other processes, all privileges and our environment variables. */
function isolationArguments(): readonly string[] {
  const words = ['--unshare-all', '--die-with-parent', '--new-session', '--cap-drop', 'ALL', '--clearenv'];
  const environment = { ...programEnvironment(), HOME: '/tmp' };
  for (const [name, value] of Object.entries(environment)) words.push('--setenv', name, value);
  return words;
}

/** The arguments that mount the files which every program needs: the system, Node and TypeKV. */
function sharedMounts(): readonly string[] {
  const words = ['--proc', '/proc', '--dev', '/dev', '--tmpfs', '/tmp'];
  for (const path of SYSTEM) words.push(...readOnly(path));
  // Hide a TypeKV that is inside a folder of the system.
  if (isInSystem(PROJECT_ROOT)) words.push('--tmpfs', PROJECT_ROOT);
  for (const path of filesOfNode()) if (!isInSystem(path)) words.push(...readOnly(path));
  // Each mount costs time in every job, and a package has only the public files.
  const ofParts = IS_INSTALLED ? [PARTS_FOLDER] : publicPathsOfParts();
  for (const path of [...OWN, ...ofParts])
    words.push(...readOnly(join(PROJECT_ROOT, path)), ...readOnly(compiledOutputOf(path)));
  // The version of the build tells `isInstalled` that this is a package.
  if (IS_INSTALLED) words.push(...readOnly(join(PROJECT_ROOT, 'dist', 'version.txt')), ...hoistedPackages());
  return words;
}

/**
 * The cached output of a file or folder of TypeKV: see `harness/typescript/register.js`. The rest of that cache stays
 * hidden, and so does Node's cache of bytecode, because both can have the reference.
 */
function compiledOutputOf(path: string): string {
  return join(PROJECT_ROOT, '.cache', 'compiled', path.endsWith('.ts') ? `${path}.js` : path);
}

function isInSystem(path: string): boolean {
  return SYSTEM.some((folder) => path.startsWith(`${folder}/`));
}

/**
 * The arguments that show the packages which an installed TypeKV has outside of its own folder. Their common folder
 * `node_modules` must stay hidden, because it also has TypeKV with the reference.
 */
function hoistedPackages(): readonly string[] {
  const folders = [...packageFolders(PROJECT_ROOT)].filter(([found]) => !isBelow(PROJECT_ROOT, found));
  const links = folders.filter(([found, real]) => found !== real);
  return [
    ...[...new Set(folders.map(([, real]) => real))].flatMap(readOnly),
    ...links.flatMap(([found, real]) => ['--symlink', real, found]),
  ];
}

/**
 * The arguments that mount a path read-only. A symbolic link, for example to the packages, is replaced by its target.
 */
function readOnly(path: string): readonly string[] {
  return existsSync(path) ? ['--ro-bind', realpathSync(path), path] : [];
}

/** The sandbox of this machine, or a sentence that says why there is none, and the lines that say how to get it. */
export type FoundSandbox =
  | { readonly sandbox: Sandbox; readonly problem?: undefined; readonly advice?: undefined }
  | { readonly sandbox?: undefined; readonly problem: string; readonly advice: readonly string[] };

/**
 * @param warn gets one line if the user has allowed jobs without the sandbox, and there is none
 * @returns the sandbox, if there is one. With a `refusal`, no job may run on this machine
 */
export function chooseSandbox(
  { allowNoSandbox, requireSandbox }: SandboxFlags,
  warn: (line: string) => void,
  { sandbox, problem, advice }: FoundSandbox = findSandbox(),
): { sandbox?: Sandbox; refusal?: UsageError } {
  if (problem === undefined) return { sandbox };
  if (allowNoSandbox === true) {
    warn(`${problem} So this machine continues without a sandbox.`);
    return {};
  }
  const change = requireSandbox === true ? 'replace --require-sandbox with' : 'add';
  const risk = `To accept the risk that a submission reads or changes your files, ${change} --allow-no-sandbox.`;
  return { refusal: new UsageError([`Students' code needs a sandbox, but ${problem}`, ...advice, risk].join('\n')) };
}

/** Runs a program in the sandbox, because bubblewrap may be installed but forbidden, as in many containers. */
export function findSandbox(system: System = THIS_SYSTEM): FoundSandbox {
  const reason = system.whyNot('sandbox');
  if (reason !== undefined) return { problem: `${reason}.`, advice: sandboxAdvice(system, false) };
  const folder = makeTemporaryFolder('typekv-sandbox-');
  mkdirSync(join(folder, 'labs'));
  const sandbox = bubblewrap();
  const [program, ...words] = sandbox.wrap(folder, [process.execPath, '--version']);
  const { error, status, stderr } = spawnSync(program!, words, { encoding: 'utf8', ...TIMEOUT });
  discardFiles(folder);
  if (status === 0) return { sandbox };
  if (error?.message.endsWith('ENOENT') === true)
    return { problem: 'bubblewrap is not installed.', advice: sandboxAdvice(system, false) };
  const cause = error?.message ?? stderr.trim().split('\n').at(-1);
  return { problem: `bubblewrap does not work here: ${cause}.`, advice: sandboxAdvice(system, true) };
}
