/**
 * Goal: the programs of the latest release still compile, and its examples of plain tests pass. Method: unpack them,
 * and run the compiler with the settings of the checkout, and jest with those of a student's project.
 */
import { spawnSync } from 'node:child_process';
import { symlinkSync, writeFileSync } from 'node:fs';
import { join, parse } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { compilerCommand } from '#grader/run/compiler';
import { folderForTest } from '#harness/testing/fixtures';
import { readJson } from '#tools/release/names';
import { PROGRAMS } from '#tools/release/releases';

let home: string;
beforeEach(() => (home = folderForTest()));

/** The `paths` of our `tsconfig.json`, and the `#` names, which the compiler finds by itself only in the checkout. */
function importPaths(): Record<string, string[]> {
  type Config = { compilerOptions: { paths: Record<string, string[]> } };
  const { paths } = readJson<Config>(PROJECT_ROOT, 'tsconfig.json').compilerOptions;
  const all = Object.entries({ ...paths, '#kit/*': ['kit/*.ts'], '#labs/*': ['labs/*.ts'] });
  return Object.fromEntries(all.map(([name, files]) => [name, files.map((file) => join(PROJECT_ROOT, file))]));
}

test("the solution, the example lab and the examples compile against today's kit", () => {
  PROGRAMS.restore(home);
  const compilerOptions = {
    rootDir: parse(home).root,
    typeRoots: [join(PROJECT_ROOT, 'node_modules/@types')],
    paths: importPaths(),
    tsBuildInfoFile: 'tsconfig.tsbuildinfo',
  };
  const include = ['.', join(PROJECT_ROOT, 'tools/untyped-packages.d.ts')];
  const config = { extends: join(PROJECT_ROOT, 'tsconfig.json'), compilerOptions, include };
  writeFileSync(join(home, 'tsconfig.json'), JSON.stringify(config));
  const [compiler, ...words] = compilerCommand();
  const { status, stdout } = spawnSync(compiler, [...words, '-p', home], { encoding: 'utf8' });
  expect({ status, stdout }).toEqual({ status: 0, stdout: '' });
});

test('the examples of plain tests pass with the released solution', () => {
  const labs = PROGRAMS.restore(join(home, 'labs'), 'solution');
  for (const file of ['lab1/raw-api.test.ts', 'lab2a/election.test.ts'])
    writeFileSync(join(labs, file), PROGRAMS.readText(`examples/${parse(file).base}`));
  const config = { preset: join(PROJECT_ROOT, 'harness/typescript/jest-preset.js'), cacheDirectory: 'cache' };
  writeFileSync(join(home, 'package.json'), JSON.stringify({ jest: config }));
  symlinkSync(join(PROJECT_ROOT, 'node_modules'), join(home, 'node_modules'), 'junction');
  const words = [require.resolve('jest/bin/jest'), '--runInBand', '--no-color'];
  const { status, stderr } = spawnSync(process.execPath, words, { cwd: home, encoding: 'utf8' });
  expect({ status, stderr }).toEqual({ status: 0, stderr: expect.stringContaining('Test Suites: 2 passed, 2 total') });
});
