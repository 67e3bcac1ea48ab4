'use strict';
/**
 * The start of the program `typekv`. A very old Node must get as far as the check of its version, so this file avoids
 * newer syntax such as `?.`.
 */
const path = require('path');

const ROOT = path.dirname(__dirname);

/** An uncaught error would give the exit code 1, which means that points were lost. */
const INTERNAL_ERROR = 3;

/** The same version as in `engines` of package.json. */
const NODE_MAJOR_MIN = 26;

const nodeVersion = process.versions.node;
if (Number.parseInt(nodeVersion) >= NODE_MAJOR_MIN) {
  start(process.argv.slice(2));
} else {
  const cure = `install Node ${NODE_MAJOR_MIN} or later from https://nodejs.org`;
  console.error(`TypeKV does not run with Node ${nodeVersion}: ${cure}.`);
  process.exitCode = INTERNAL_ERROR;
}

/** @param {string[]} words */
function start(words) {
  const { checkBuild, checkPackages, describeInstallationError } = require('#harness/typescript/installation');
  try {
    const isInstalled = require('#harness/typescript/project').isInstalled(ROOT);
    if (isInstalled) checkBuild(ROOT);
    // `update` installs the right TypeKV itself.
    if (words[0] !== 'update') require('#harness/typescript/pending-install').warnAboutPendingInstall(ROOT);
    const problem = isInstalled ? require('#harness/typescript/module-type').moduleTypeProblem(ROOT) : undefined;
    if (problem !== undefined) console.error(`Warning: ${problem}`);
    // People wait for `kv`, so it runs as one compiled file.
    const kv = words[0] === 'kv' ? compiledKv(isInstalled) : undefined;
    if (kv !== undefined) {
      require('#harness/typescript/bundled-program').runBundle(ROOT, 'kv.js', kv);
    } else {
      // Everything else is TypeScript.
      checkPackages(ROOT);
      require('#harness/typescript/register');
      require('./main.ts').main(words);
    }
  } catch (error) {
    const cure = describeInstallationError(error);
    if (cure === undefined) console.error('Internal error: TypeKV itself failed.', error);
    else console.error(cure);
    process.exitCode = INTERNAL_ERROR;
  }
}

/**
 * The npm package has this file. A checkout makes it at first use, if its development tools work.
 * @param {boolean} isInstalled
 */
function compiledKv(isInstalled) {
  if (isInstalled) return require('node:fs').readFileSync(`${ROOT}/dist/kv.js`, 'utf8');
  try {
    return require('#harness/typescript/bundled-program').bundleProgram(ROOT, 'operations/kv/main.ts').code;
  } catch {
    // The bundle only saves time. Without it, the command works or reports its own problem.
    return undefined;
  }
}
