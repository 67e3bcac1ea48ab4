'use strict';
/** Notices that a project names another TypeKV than the installed one, as after a pull of a teammate's update. */
const { readFileSync } = require('node:fs');
const { join, sep } = require('node:path');

const { findProject, readPackageFile } = require('./project.js');

/** The archive in a project. Its name has a hash of its content, so it also tells the editions of a version apart. */
const ARCHIVE = /(?<=file:(?:\.\/)?\.typekv[\\/]+)typekv-[\w.-]+\.tgz/;

/** The files in `node_modules` in which the package managers record what they have installed. */
const RECORDS = { npm: '.package-lock.json', pnpm: '.pnpm/lock.yaml' };

/**
 * Every command calls this function, so it reads only two files.
 *
 * @param {string} root the folder of a TypeKV
 * @returns {{ project: string, archive: string, manager: string } | undefined} the project in which this TypeKV is
 *   installed, and the archive that it names instead. `undefined` if they agree, or if that is unknown.
 */
function pendingInstall(root) {
  const manager = root.split(sep).includes('.pnpm') ? 'pnpm' : 'npm';
  try {
    const project = findProject(root);
    if (project === undefined) return undefined;
    const [archive] = ARCHIVE.exec(readPackageFile(project)?.dependencies?.typekv ?? '') ?? [];
    if (archive === undefined) return undefined;
    const record = readFileSync(join(project, 'node_modules', RECORDS[manager]), 'utf8');
    return ARCHIVE.test(record) && !record.includes(archive) ? { project, archive, manager } : undefined;
  } catch {
    // A command that needs a missing or damaged file reports it.
    return undefined;
  }
}

/** @param {string} root the folder of the running TypeKV */
function warnAboutPendingInstall(root) {
  const pending = pendingInstall(root);
  if (pending === undefined) return;
  console.error(`Warning: package.json names a TypeKV that is not installed. Run ${pending.manager} install.`);
}

module.exports = { pendingInstall, warnAboutPendingInstall };
