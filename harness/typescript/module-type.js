'use strict';
/**
 * Notices `"type": "module"` in a student's project. Node advises that line when it runs a TypeScript file itself. But
 * the imports of the labs have no file extensions, so the editor would refuse them, and so would Node in a script.
 */
const { join } = require('node:path');

const { findProject, readPackageFile } = require('./project.js');

/**
 * @param {string} root the folder of the running TypeKV
 * @returns {string | undefined} what the student must do; `undefined` if nothing is wrong
 */
function moduleTypeProblem(root) {
  const project = findProject(root);
  if (project === undefined) return undefined;
  const { type, imports } = readPackageFile(project) ?? {};
  // A program that only uses the database has no labs, and may be an ES module.
  if (type !== 'module' || imports?.['#labs/*'] === undefined) return undefined;
  return (
    `Remove "type": "module" from ${join(project, 'package.json')}. With it, scripts and your editor cannot find ` +
    'the imports of the labs. Run a script with npx ts-node FILE, which does not need that line.'
  );
}

module.exports = { moduleTypeProblem };
