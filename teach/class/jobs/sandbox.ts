import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

import { type System, THIS_SYSTEM } from '#server/system/system';
import { PROJECT_ROOT } from '#grader/root';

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
 * The system paths that the sandbox can read: programs, libraries, and the files for resolving a name such as
 * `localhost`.
 */
const SYSTEM = [
  '/usr',
  '/bin',
  '/sbin',
  '/lib',
  '/lib64',
  '/etc/ld.so.cache',
  '/etc/alternatives',
  '/etc/hosts',
  '/etc/nsswitch.conf',
];

/** The paths of TypeKV that a grade loads, including the compilation cache. */
const OWN = [
  ...[
    'package.json',
    'tsconfig.json',
    'node_modules',
    'kit',
    'cluster',
    'server',
    'sql',
    'releases',
    'harness',
    'teach/class',
    'labs',
  ],
  ...['compiled', 'bytecode', 'solution-code'].map((name) => `.cache/${name}`),
  ...['cache-folder', 'edition', 'file-error', 'root', 'usage-error', 'version'].map((name) => `grader/${name}.ts`),
  ...['catalogue', 'next', 'output', 'remembered', 'run', 'scenarios', 'suites', 'worker'].map(
    (name) => `grader/${name}`,
  ),
];

/**
 * `bubblewrap` gives a program a file system of its own, with TypeKV and the system read-only, no network, and no other
 * processes.
 */
function bubblewrap(): Sandbox {
  const node = dirname(dirname(process.execPath));
  const fixed = [
    'bwrap',
    ...['--unshare-all', '--die-with-parent', '--new-session', '--cap-drop', 'ALL', '--clearenv'],
    ...[
      '--setenv',
      'PATH',
      process.env['PATH'] ?? '/usr/bin:/bin',
      '--setenv',
      'HOME',
      '/tmp',
      '--setenv',
      'LANG',
      'C.UTF-8',
    ],
    ...['--proc', '/proc', '--dev', '/dev', '--tmpfs', '/tmp'],
    ...[...SYSTEM, node, ...OWN.map((path) => join(PROJECT_ROOT, path))].flatMap(readOnly),
  ];
  return {
    wrap: (folder, words, assumed = []) => [
      ...fixed,
      ...assumed.flatMap((part) => readOnly(join(PROJECT_ROOT, 'reference', part))),
      ...['--bind', folder, folder, '--ro-bind', join(folder, 'labs'), join(folder, 'labs'), '--chdir', folder, '--'],
      ...words,
    ],
  };
}

/**
 * The arguments that mount a path read-only. A symbolic link, for example to the packages, is replaced by its target.
 */
function readOnly(path: string): readonly string[] {
  return existsSync(path) ? ['--ro-bind', realpathSync(path), path] : [];
}

/** The sandbox of this machine, or a sentence that says why there is none. */
export type FoundSandbox =
  | { readonly sandbox: Sandbox; readonly problem?: undefined }
  | { readonly sandbox?: undefined; readonly problem: string };

/** The warning for the user if there is no sandbox. */
export function withoutSandbox(problem: string): string {
  return `${problem} So the submissions run without a sandbox: use a container, or a user who has no other files.`;
}

/**
 * Finds a working sandbox by running a program in it: bubblewrap may be installed but forbidden, as in many containers.
 */
export function findSandbox(system: System = THIS_SYSTEM): FoundSandbox {
  const reason = system.whyNot('sandbox');
  if (reason !== undefined) return { problem: `${reason}.` };
  const folder = mkdtempSync(join(tmpdir(), 'typekv-sandbox-'));
  mkdirSync(join(folder, 'labs'));
  const sandbox = bubblewrap();
  const [program, ...words] = sandbox.wrap(folder, [process.execPath, '--version']);
  const { error, status, stderr } = spawnSync(program!, words, { encoding: 'utf8' });
  rmSync(folder, { recursive: true });
  if (error !== undefined) return { problem: 'bubblewrap is not installed.' };
  return status === 0
    ? { sandbox }
    : { problem: `bubblewrap does not work here: ${stderr.trim().split('\n').at(-1)}.` };
}
