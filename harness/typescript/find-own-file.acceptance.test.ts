import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, win32 } from 'node:path';
import { runInNewContext } from 'node:vm';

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

// Node identifies a module by its file name. With two spellings, it would load the module and its state twice.
test.each(['#grader/catalogue/extra-tests', './extra-tests', '../catalogue/extra-tests'])(
  'on Windows, the file of %s has only backslashes',
  (name) => {
    const Module = { _resolveFilename: (_name: string, _importer: object) => 'left to Node' };
    const windows: Record<string, unknown> = {
      'node:fs': { existsSync: () => true },
      'node:module': Module,
      'node:path': win32,
    };
    runInNewContext(readFileSync(join(__dirname, 'find-own-file.js'), 'utf8'), {
      require: (module: string): unknown => windows[module] ?? createRequire(__filename)(module),
      exports: {},
      __dirname: 'C:\\kv\\harness\\typescript',
    });
    const file = Module._resolveFilename(name, { filename: 'C:\\kv\\grader\\catalogue\\suites.ts' });
    expect(file).toBe('C:\\kv\\grader\\catalogue\\extra-tests.ts');
  },
);
