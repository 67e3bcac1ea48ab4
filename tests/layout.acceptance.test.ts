/** The limits that keep the repository easy to read. Lint checks the direction of imports. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, posix, resolve } from 'node:path';

import ts from 'typescript';

import { PROJECT_ROOT } from '#grader/root';

/** Files whose formatting is not checked: generated files and solutions. The stubs have their own line width. */
const NOT_OURS_TO_FORMAT = /^(?:labs|tests\/grader\/cheats)\/|\/gen\//;

const read = (file: string): string => readFileSync(join(PROJECT_ROOT, file), 'utf8');

/** The files that git tracks, and the untracked ones that it does not ignore. */
function filesMatching(...patterns: string[]): string[] {
  const words = ['ls-files', '-z', '--cached', '--others', '--exclude-standard', ...patterns];
  return execFileSync('git', words, { cwd: PROJECT_ROOT, encoding: 'utf8' })
    .split('\0')
    .filter((file) => file !== '' && existsSync(join(PROJECT_ROOT, file)));
}

const CODE = filesMatching('*.ts', '*.js');

test('npm run typecheck checks every JavaScript file', () => {
  const { scripts } = JSON.parse(read('package.json')) as { scripts: { typecheck: string } };
  const checked = scripts.typecheck.match(/\S+\.json/g)!.flatMap((project) => {
    const path = join(PROJECT_ROOT, project);
    const config = ts.readJsonConfigFile(path, ts.sys.readFile);
    const { options, fileNames } = ts.parseJsonSourceFileConfigFileContent(config, ts.sys, dirname(path));
    return options.checkJs === true ? fileNames.map((file) => resolve(file)) : [];
  });
  const files = filesMatching('*.js', '*.cjs', '*.mjs');
  expect(files).toContain('harness/workers/pool/watchdog.js');
  expect(files.filter((file) => !checked.includes(join(PROJECT_ROOT, file)))).toEqual([]);
  expect(files.filter((file) => /@ts-(?:nocheck|ignore)/.test(read(file)))).toEqual([]);
});

test('a folder has at most 25 source files, except for the graded suites', () => {
  const folders = CODE.filter((file) => !/\.(?:test|bench)\.ts$|^grader\/parts\/[^/]+\/tests\/[^/]+$/.test(file)).map(
    posix.dirname,
  );
  const sizeOf = (folder: string): number => folders.filter((other) => other === folder).length;
  expect(folders).toContain('kit');
  expect([...new Set(folders)].filter((folder) => sizeOf(folder) > 25)).toEqual([]);
});

/** Tests have local classes, and all solutions of a part have the same ones. */
const TESTS_AND_SOLUTIONS =
  /\.test\.ts$|^(?:labs|tests\/grader|docs)\/|\/(?:testing\/solutions|designs|second-solution)\//;

test('no two classes have the same name', () => {
  const names = CODE.filter((file) => !TESTS_AND_SOLUTIONS.test(file)).flatMap(
    (file) => read(file).match(/(?<=^ *(?:export )?(?:default )?(?:abstract )?class )\w+/gm) ?? [],
  );
  const duplicates = new Set(names.filter((name, i) => names.indexOf(name) < i));
  expect([...duplicates].sort()).toEqual([]);
});

test('only `needing` skips a test for a missing program, so that CI fails instead', () => {
  const tests = CODE.filter((file) => /(?<!\.nightly)\.test\.ts$|\/testing\//.test(file));
  expect(tests.filter((file) => /\b(?:test|it|describe)\.skip\b/.test(read(file))).sort()).toEqual([
    // It needs data that are not ours to distribute.
    'harness/checkers/linearizability/published-histories.test.ts',
    'harness/testing/missing-programs.ts',
    // It needs Linux.
    'server/system/make-folder.test.ts',
    // It needs root.
    'tests/cli/elsewhere.product.test.ts',
  ]);
});

test('a line of code has at most 120 columns, and in the reference at most 100', () => {
  const widthOf = (file: string): number => (file.startsWith('reference/') ? 100 : 120);
  const longLines = CODE.filter((file) => !NOT_OURS_TO_FORMAT.test(file)).flatMap((file) =>
    read(file)
      .split('\n')
      .flatMap((line, i) => (line.length > widthOf(file) ? [`${file}:${i + 1}`] : [])),
  );
  expect(longLines).toEqual([]);
});

test('every link in the README of a folder leads to a file', () => {
  // The README of a student's project links to files of that project.
  const readmes = filesMatching('*/README.md').filter((file) => !file.startsWith('cli/project/template/'));
  const targets = readmes.flatMap((file) =>
    [...read(file).matchAll(/\]\(([^)#]+)/g)].map(([, target]) => `${posix.dirname(file)}/${target}`),
  );
  expect(targets).toContain('cluster/assemble-store.ts');
  expect(targets.filter((target) => !existsSync(join(PROJECT_ROOT, target)))).toEqual([]);
});
