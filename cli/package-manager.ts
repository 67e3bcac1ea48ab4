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

/**
 * The install commands. They overrule settings such as `NODE_ENV=production` and `omit=optional`, because Jest is a
 * development package, and the compiler's binary is an optional one.
 */
const INSTALL: Readonly<Record<PackageManager, readonly string[]>> = {
  npm: ['install', '--include=dev', '--include=optional', '--no-audit', '--no-fund'],
  // Without `--no-frozen-lockfile`, pnpm would refuse to update its lock file in CI.
  pnpm: ['install', '--prod=false', '--optional', '--no-frozen-lockfile'],
};

/** The options that refresh the cache. A user's setting `prefer-offline` would win over `--prefer-online`. */
const REFRESH: Readonly<Record<PackageManager, readonly string[]>> = {
  npm: ['--prefer-offline=false', '--prefer-online'],
  pnpm: ['--prefer-offline=false'],
};

const NO_NETWORK = /\b(?:ENOTFOUND|EAI_AGAIN|ECONNREFUSED|ENETUNREACH|ETIMEDOUT|ENOTCACHED)\b/;

/** @throws UsageError if the installation fails */
export function installPackages(project: string, manager = packageManagerOf(project)): void {
  printError(`Installing packages with ${manager} …`);
  showInTerminal(`Waiting for ${manager}`);
  runInstall(manager, project);
}

/**
 * The first attempt prefers the cache, which is fast and needs no network. But it never refreshes a cached list of
 * versions. An old list causes several different errors, so any failure gets a second attempt if there is a network.
 *
 * @throws UsageError if the installation fails
 */
export function runInstall(manager: PackageManager, folder: string, options: readonly string[] = []): void {
  const words = [...INSTALL[manager], ...options];
  try {
    run(manager, folder, [...words, '--prefer-offline']);
  } catch (error) {
    if (!(error instanceof UsageError) || NO_NETWORK.test(error.message)) throw error;
    run(manager, folder, [...words, ...REFRESH[manager]]);
  }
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
