/** Installs the groups of packages that `npm ci` leaves out. The README of this folder says how. */
import { createHash, randomBytes } from 'node:crypto';
import { channel } from 'node:diagnostics_channel';
import * as fs from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';

import { runNpm } from '#cli/package-manager';
import { printError } from '#cli/print';
import { PROJECT_ROOT } from '#grader/root';
import { UsageError } from '#grader/usage-error';
import { decodeText } from '#kit/decode-text';
import { THIS_SYSTEM } from '#server/system/system';

export const GROUPS = ['browser', 'lint', 'proto', 'queue', 'sql-clients', 'tests'] as const;
export type Group = (typeof GROUPS)[number];

const NPM_CI = [
  ...['ci', '--ignore-scripts', '--prefer-offline', '--no-audit', '--no-fund'],
  // A group gets its peer dependencies, such as TypeScript, from the packages of the checkout.
  '--legacy-peer-deps',
  // This may run within another command of npm, whose settings are in the environment.
  ...['--no-global', '--no-dry-run', '--include=optional'],
];

interface PackageFile {
  readonly version: string;
  readonly dependencies: Readonly<Record<string, string>>;
  readonly bin?: Readonly<Record<string, string>>;
}

/**
 * Makes the packages of a group available in `node_modules`, unless they are there already. Several processes may do so
 * at the same time.
 *
 * @throws UsageError if npm fails
 */
export function installGroup(group: Group, root = PROJECT_ROOT): void {
  const source = join(root, 'tools', 'packages', group);
  const modules = fs.realpathSync(join(root, 'node_modules'));
  const hash = createHash('sha256').update(fs.readFileSync(join(source, 'package-lock.json')));
  const home = join(modules, '.groups', group, hash.digest('hex').slice(0, 12));
  const missing = Object.entries(readPackage(source).dependencies)
    .filter(([name, version]) => !isAvailable(join(modules, name), version, home))
    .map(([name]) => name);
  if (missing.length === 0) return;
  if (!missing.every((name) => isPackage(join(home, 'node_modules', name)))) download(source, home);
  for (const name of missing) link(name, join(home, 'node_modules'), modules);
}

/** Installs a group, and then loads a module that imports its packages. `name` begins with `#`. */
export function requireWithGroup<Module>(group: Group, name: string): Module {
  installGroup(group);
  // Uses `require`, because the compiler hook does not see a dynamic `import()`.
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  return require(name) as Module;
}

/** A folder that is not a link was installed by npm itself, and is good enough if it has the right version. */
function isAvailable(folder: string, version: string, home: string): boolean {
  if (!isPackage(folder)) return false;
  const real = fs.realpathSync(folder);
  return real === folder ? readPackage(folder).version === version : real.startsWith(home);
}

/** Installs into a temporary folder and renames it, so that `home` never has half of an installation. */
function download(source: string, home: string): void {
  const group = basename(source);
  printError(`Installing the packages of tools/packages/${group} with npm …`);
  // Tells the watchdog of the tests that a long wait follows.
  channel('typekv:download').publish(group);
  // `npm install` in the checkout may have removed some of the packages.
  if (fs.existsSync(home) && !isComplete(home)) remove(home);
  const temporary = `${home}-${randomBytes(4).toString('hex')}`;
  try {
    fs.mkdirSync(temporary, { recursive: true });
    for (const file of ['package.json', 'package-lock.json'])
      fs.copyFileSync(join(source, file), join(temporary, file));
    runNpm(temporary, NPM_CI);
    fs.renameSync(temporary, home);
  } catch (error) {
    remove(temporary);
    // Another process was faster.
    if (isComplete(home)) return;
    throw new UsageError(
      `The packages of tools/packages/${group} could not be installed.\n${(error as Error).message}\n` +
        `Check the network, and that you can write to node_modules. Then run: npm run packages ${group}`,
    );
  }
  // The other folders belong to an earlier lock file, to a killed process, or to a slower one.
  for (const name of fs.readdirSync(dirname(home))) if (name !== basename(home)) remove(join(dirname(home), name));
}

function isComplete(home: string): boolean {
  const has = (name: string): boolean => isPackage(join(home, 'node_modules', name));
  return isPackage(home) && Object.keys(readPackage(home).dependencies).every(has);
}

/** Links a package and its programs from one `node_modules` into another. The package comes last: it means "done". */
function link(name: string, from: string, to: string): void {
  for (const program of Object.keys(readPackage(join(from, name)).bin ?? {})) {
    fs.mkdirSync(join(to, '.bin'), { recursive: true });
    // npm's links and scripts name the package by a relative path, so they work in both folders.
    const [source, target] = [join(from, '.bin', program), join(to, '.bin', program)];
    if (THIS_SYSTEM.isWindows) for (const end of ['', '.cmd', '.ps1']) fs.copyFileSync(source + end, target + end);
    else replaceWithLink(target, fs.readlinkSync(source));
  }
  const path = join(to, name);
  fs.mkdirSync(dirname(path), { recursive: true });
  replaceWithLink(path, relative(dirname(path), join(from, name)));
}

/** Renames a new link, so that another process that has made the same link never finds it missing. */
function replaceWithLink(path: string, target: string): void {
  const temporary = `${path}.${process.pid}`;
  remove(temporary);
  fs.symlinkSync(target, temporary, 'junction');
  // A link cannot replace a folder, and on Windows no junction either.
  if (THIS_SYSTEM.isWindows || fs.lstatSync(path, { throwIfNoEntry: false })?.isDirectory()) remove(path);
  fs.renameSync(temporary, path);
}

function remove(path: string): void {
  try {
    fs.rmSync(path, { recursive: true, force: true });
  } catch {
    // Another process still writes there. It removes the folder itself.
  }
}

function isPackage(folder: string): boolean {
  return fs.existsSync(join(folder, 'package.json'));
}

function readPackage(folder: string): PackageFile {
  return JSON.parse(decodeText(fs.readFileSync(join(folder, 'package.json')))) as PackageFile;
}
