import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

const ROOT = join(__dirname, '..', '..');

/**
 * A script that loads two programs, and checks that `find-own-file.js` resolves each import to the same file as Node
 * does.
 */
const COMPARE = `
const Module = require('node:module');
const byNode = Module._resolveFilename;
require('./harness/typescript/register.js');
const found = Module._resolveFilename;
let own = 0;
Module._resolveFilename = function (name, importer, ...others) {
  const file = found.call(this, name, importer, ...others);
  const expected = byNode.call(this, name, importer, ...others);
  if (file !== expected) throw new Error(name + ' is ' + file + ', not ' + expected);
  if (/^[#.]/.test(name)) own++;
  return file;
};
require('./grader/worker/run-task.ts');
require('./cli/grade/grading.ts');
console.log(own);
`;

test('an import means the file that Node finds for it', () => {
  expect(Number(execFileSync(process.execPath, ['-e', COMPARE], { cwd: ROOT }))).toBeGreaterThan(300);
});
