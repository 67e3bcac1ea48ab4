/** Runs npm and pnpm. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { UsageError } from '#grader/usage-error';

import { printError } from './print';

export type PackageManager = 'npm' | 'pnpm';

/** The one whose lock file the project has. For a new project, the one that has started this program. */
export function packageManagerOf(project: string, environment = process.env): PackageManager {
  if (existsSync(join(project, 'pnpm-lock.yaml'))) return 'pnpm';
  if (existsSync(join(project, 'package-lock.json'))) return 'npm';
  return environment['npm_config_user_agent']?.startsWith('pnpm/') === true ? 'pnpm' : 'npm';
}

/** Most packages are in the cache, because this program needs them, too. */
const INSTALL: Readonly<Record<PackageManager, readonly string[]>> = {
  npm: ['install', '--prefer-offline', '--no-audit', '--no-fund'],
  // On a server for continuous integration, pnpm would refuse to change its lock file.
  pnpm: ['install', '--prefer-offline', '--no-frozen-lockfile'],
};

/** @throws UsageError if the installation fails */
export function installPackages(project: string, manager = packageManagerOf(project)): void {
  printError(`Installing packages with ${manager} …`);
  run(manager, project, INSTALL[manager]);
}

/**
 * Runs npm in a folder, and waits for it.
 *
 * @param words no paths or other texts of the user: on Windows, they pass through a shell
 * @returns its output
 * @throws UsageError if it fails, with its last lines
 */
export function runNpm(folder: string, words: readonly string[]): string {
  return run('npm', folder, words);
}

/** What `npx` and `npm run` tell their program about themselves. A second npm would take it for its own settings. */
const OF_NPX = /^npm_(?:config_(?:local_prefix|package|call|yes|workspaces?|prefix)$|package_|lifecycle_|command$)/i;

const LINES_MAX = 12;

function run(manager: PackageManager, folder: string, words: readonly string[]): string {
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !OF_NPX.test(name)));
  const command = [manager, ...words].join(' ');
  // On Windows, both programs are scripts, which only a shell can start.
  const { status, stdout, stderr, error } = spawnSync(command, {
    cwd: folder,
    env,
    encoding: 'utf8',
    maxBuffer: 2 ** 26,
    shell: true,
  });
  if (status === 0) return stdout;
  // pnpm prints its errors on the standard output.
  const reason = error?.message ?? `${stdout}${stderr}`.trim().split('\n').slice(-LINES_MAX).join('\n');
  throw new UsageError(`${command} failed in ${folder}:\n${reason}`);
}
