'use strict';
/**
 * Decides whether TypeKV is a checkout or a package, and which project has installed it. Node follows links, so the
 * path of a package can end in `node_modules.nosync/typekv`, or lie outside of its project.
 */
const { existsSync, readFileSync, realpathSync } = require('node:fs');
const { dirname, join, resolve, sep } = require('node:path');

/**
 * Whether this is the npm package, and not a checkout. A checkout can have a build, too, but only it has the settings
 * of our tests.
 *
 * @param {string} root the folder of a TypeKV
 */
function isInstalled(root) {
  if (root.split(sep).includes('node_modules')) return true;
  return existsSync(join(root, 'dist', 'version.txt')) && !existsSync(join(root, 'jest.config.js'));
}

/**
 * Finds the project whose `node_modules/typekv` leads to `root`.
 *
 * @param {string} root the folder of a TypeKV
 * @param {string[]} starts the search goes up from each of these paths, and then from `root`
 * @returns {string | undefined}
 */
function findProject(root, starts = ['.', dirname(process.argv[1] ?? '.')]) {
  const wanted = realPath(root);
  /** @param {string} folder */
  const isProject = (folder) =>
    existsSync(join(folder, 'package.json')) && realPath(join(folder, 'node_modules', 'typekv')) === wanted;
  const project = wanted && [...starts.map((start) => resolve(start)), root].flatMap(foldersAbove).find(isProject);
  return project && realPath(project);
}

/**
 * @param {string} project
 * @returns {{ type?: string, imports?: Record<string, unknown>, dependencies?: { typekv?: string } } | undefined}
 *   `undefined` if the file is missing or damaged. A command that needs it reports that
 */
function readPackageFile(project) {
  try {
    // The decoder drops a byte-order mark.
    return JSON.parse(new TextDecoder().decode(readFileSync(join(project, 'package.json'))));
  } catch {
    return undefined;
  }
}

/**
 * A folder and those around it, the nearest first.
 * @param {string} folder
 * @returns {string[]}
 */
function foldersAbove(folder) {
  return dirname(folder) === folder ? [folder] : [folder, ...foldersAbove(dirname(folder))];
}

/** @param {string} path */
function realPath(path) {
  return existsSync(path) ? realpathSync.native(path) : undefined;
}

module.exports = { findProject, isInstalled, readPackageFile };
