'use strict';
/** Finds and explains faults of `node_modules`. This file needs no package, because each of them may be missing. */
const { existsSync, readFileSync, readdirSync, realpathSync } = require('node:fs');
const { createRequire } = require('node:module');
const path = require('node:path');

const SYSTEM = `${process.platform}-${process.arch}`;

/** The file in `dist/` that names the version from which that folder was built. */
const BUILT_VERSION = 'version.txt';

/**
 * With `ignore-scripts`, `npm pack` builds nothing. The package then has no `dist/`, or that of an earlier version.
 *
 * @param {string} root the folder of an installed TypeKV
 * @throws an error with the name `NotBuilt`
 */
function checkBuild(root) {
  /** @type {{ version: string }} */
  const { version } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));
  const file = path.join(root, 'dist', BUILT_VERSION);
  if (existsSync(file) && readFileSync(file, 'utf8') === version) return;
  const message =
    "This TypeKV package is incomplete: its folder dist/ is missing or outdated, probably because of npm's setting " +
    'ignore-scripts. In a checkout of TypeKV, run npm pack --ignore-scripts=false, and install the new file.';
  throw Object.assign(new Error(message), { name: 'NotBuilt' });
}

/**
 * Checks that a package has its dependencies, and that they have theirs. Many are loaded only by workers and stores,
 * where a missing one would look like a crash.
 *
 * @param {string} folder the folder of the package
 * @param {Set<string>} checked the folders to skip
 * @throws an error with the code `MODULE_NOT_FOUND`
 */
function checkPackages(folder, checked = new Set()) {
  if (checked.has(folder)) return;
  checked.add(folder);
  const file = path.join(folder, 'package.json');
  /** @type {{ name: string, dependencies?: object, optionalDependencies?: object }} */
  const { name, dependencies = {}, optionalDependencies = {} } = JSON.parse(readFileSync(file, 'utf8'));
  /** @param {string} wanted */
  const find = (wanted) => findPackage(folder, wanted);
  for (const wanted of Object.keys(dependencies).filter((each) => !(each in optionalDependencies))) {
    const found = find(wanted);
    if (found === undefined && existsSync(path.join(folder, '..', wanted, 'package.json')))
      throw notFound(`Node finds no packages in ${path.dirname(folder)}, whose name is not node_modules`);
    if (found === undefined) throw notFound(`the package ${wanted} is missing`);
    // pnpm links each package, and puts its dependencies beside the target of the link.
    checkPackages(realpathSync(found), checked);
  }
  if (name !== '@swc/core') return;
  // npm installs the compiler's binary only for the system on which it runs, and a virus scanner may remove it.
  const binaries = Object.keys(optionalDependencies).filter((each) => each.includes(SYSTEM));
  /** @param {string | undefined} found */
  const hasBinary = (found) => found !== undefined && readdirSync(found).some((each) => each.endsWith('.node'));
  if (!binaries.map(find).some(hasBinary)) throw missingBinary(name);
}

/**
 * Returns the folder in which the package in `folder` finds the package `name`.
 * @param {string} folder
 * @param {string} name
 */
function findPackage(folder, name) {
  // `require.resolve` would fail for packages that have only types, or that do not export their package.json.
  const places = createRequire(path.join(folder, 'package.json')).resolve.paths('any-package') ?? [];
  return places.map((place) => path.join(place, name)).find((each) => existsSync(path.join(each, 'package.json')));
}

/** @param {string} name a package with native code */
function missingBinary(name) {
  return notFound(`${name} has no working binary for ${SYSTEM}`);
}

/**
 * The code is Node's own for a missing module. The loader of solutions knows that it must not cost points.
 * @param {string} message
 */
function notFound(message) {
  return Object.assign(new Error(message), { code: 'MODULE_NOT_FOUND' });
}

/** How other packages say that their binary is missing or does not start. These errors have no code of their own. */
const BINARY_ERRORS = {
  'classic-level': /^No native build was found|classic-level[.\w]*\.node/,
  esbuild: /installed esbuild for another platform|is needed by esbuild|^The service (?:was stopped|is no longer)/,
};

/**
 * @param {unknown} error
 * @returns {string | undefined} the cause and its cure; `undefined` if the installation is not the cause
 */
function describeInstallationError(error) {
  if (!(error instanceof Error)) return undefined;
  if (error.name === 'NoCompilerFolder' || error.name === 'NotBuilt') return error.message;
  if (error.message.startsWith('No native build was found for platform=win32 arch=arm64'))
    return 'This command needs LevelDB, which has no binary for Windows on Arm: use WSL, or the x64 build of Node.';
  const [name] = Object.entries(BINARY_ERRORS).find(([, pattern]) => pattern.test(error.message)) ?? [];
  /** @type {NodeJS.ErrnoException} */
  const { code, message } = name === undefined ? error : missingBinary(name);
  if (code !== 'MODULE_NOT_FOUND') return undefined;
  const [cause] = message.split('\n', 1);
  return `The installed packages are incomplete or for another system (${cause}): ${howToReinstall(__dirname)}.`;
}

/**
 * The options overrule settings such as `omit=optional`, which would leave out the same packages again.
 * @param {string} folder a folder of the running TypeKV
 */
function howToReinstall(folder) {
  // `npx ./typekv.tgz` installs TypeKV in npm's cache.
  const [cached] = /^.*[\\/]_npx[\\/][\da-f]+(?=[\\/]node_modules)/.exec(folder) ?? [];
  if (cached !== undefined)
    return `delete the folder ${cached}, and run your command again, with npx --include=optional instead of npx`;
  const isPnpm = folder.split(path.sep).includes('.pnpm');
  const install = isPnpm ? 'pnpm install --optional' : 'npm install --include=dev --include=optional';
  return `delete the folder node_modules, and run ${install}`;
}

module.exports = {
  BUILT_VERSION,
  checkBuild,
  checkPackages,
  describeInstallationError,
  findPackage,
  howToReinstall,
  missingBinary,
};
