/** Runs npm and pnpm. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { UsageError } from '#grader/usage-error';

import { printError } from './print';
import { showInTerminal } from './progress/progress';

export type PackageManager = 'npm' | 'pnpm';

/** The package manager whose lock file the project has. For a new project, the one that started this program. */
export function packageManagerOf(project: string, environment = process.env): PackageManager {
  if (existsSync(join(project, 'pnpm-lock.yaml'))) return 'pnpm';
  if (existsSync(join(project, 'package-lock.json'))) return 'npm';
  return environment['npm_config_user_agent']?.startsWith('pnpm/') === true ? 'pnpm' : 'npm';
}

/** The install commands. They prefer the cache, which already has most packages because TypeKV needs them, too. */
const INSTALL: Readonly<Record<PackageManager, readonly string[]>> = {
  npm: ['install', '--prefer-offline', '--no-audit', '--no-fund'],
  // Without `--no-frozen-lockfile`, pnpm would refuse to update its lock file in CI.
  pnpm: ['install', '--prefer-offline', '--no-frozen-lockfile'],
};

/** @throws UsageError if the installation fails */
export function installPackages(project: string, manager = packageManagerOf(project)): void {
  printError(`Installing packages with ${manager} …`);
  showInTerminal(`Waiting for ${manager}`);
  run(manager, project, INSTALL[manager]);
}

/**
 * Runs npm in a folder, and waits for it.
 *
 * @param words must not contain paths or other user input: on Windows, the words pass through a shell
 * @returns npm's output
 * @throws UsageError if npm fails, with the last lines of its output
 */
export function runNpm(folder: string, words: readonly string[]): string {
  return run('npm', folder, words);
}

/**
 * The environment variables that `npx` and `npm run` set for their child. A nested npm would mistake them for its own
 * settings.
 */
const NPX_VARIABLES =
  /^npm_(?:config_(?:local_prefix|package|call|yes|workspaces?|prefix)$|package_|lifecycle_|command$)/i;

const LINES_MAX = 12;

function run(manager: PackageManager, folder: string, words: readonly string[]): string {
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !NPX_VARIABLES.test(name)));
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
