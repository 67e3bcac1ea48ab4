'use strict';
/**
 * Loads the compiler, swc. Its native module is compressed, and unpacks itself into the user's cache folder, or else
 * into the temporary folder. On a shared machine, both can be full or read-only.
 */
const path = require('node:path');

const { missingBinary } = require('./installation.js');

const OWN_FOLDER = path.join(__dirname, '..', '..', '.cache', 'compiler');

/** The machine has no folder for the compiler. Callers compare the name, because some of them also run in a browser. */
class NoCompilerFolder extends Error {
  /** @override */
  name = 'NoCompilerFolder';
}

/**
 * Returns `@swc/core`. If the usual folders fail, it is unpacked into the cache of TypeKV.
 * @throws NoCompilerFolder, or the error of `missingBinary`
 */
function loadCompiler() {
  try {
    return require('@swc/core');
  } catch (error) {
    if (folderProblem(error) === undefined) throw missingBinary('@swc/core');
  }
  process.env.SWC_NATIVE_BINDING_CACHE = OWN_FOLDER;
  try {
    return require('@swc/core');
  } catch (error) {
    const problem = folderProblem(error);
    if (problem === undefined) throw missingBinary('@swc/core');
    throw new NoCompilerFolder(
      'The compiler needs a folder that it can write, and has found none. Your code is not the cause. ' +
        `Free some space in your home folder, or set XDG_CACHE_HOME to another folder.\n${problem.message}`,
    );
  }
}

/**
 * swc tries several native modules, and lists their errors as the cause.
 * @param {unknown} error
 */
function folderProblem(error) {
  const { cause: causes } = /** @type {{ cause?: NodeJS.ErrnoException | NodeJS.ErrnoException[] }} */ (error);
  return [causes].flat().find((cause) => cause?.code === 'ERR_SWC_NATIVE_CACHE');
}

/** @type {(isRunning: boolean) => void} */
let watcher = () => undefined;

/** @param {typeof watcher} listener is called before and after each `runCompiler` */
function watchCompiler(listener) {
  watcher = listener;
}

/**
 * Compiles a text. At some texts, swc starts one thread per core, and aborts the process if the machine refuses one.
 * @param {ReturnType<typeof loadCompiler>} compiler
 * @param {string} source
 * @param {import('@swc/core').Options} options
 */
function runCompiler(compiler, source, options) {
  watcher(true);
  try {
    return compiler.transformSync(source, options);
  } finally {
    watcher(false);
  }
}

module.exports = { loadCompiler, runCompiler, watchCompiler };
