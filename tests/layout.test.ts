/** The limits that keep the repository easy to read. Lint checks the direction of imports. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';

/**
 * Files whose formatting is not checked: generated files, released files and solutions. The reference and the stubs
 * have their own line width.
 */
const NOT_OURS_TO_FORMAT = /^(?:reference|labs|releases\/\w+|tests\/grader\/cheats)\/|\/gen\//;

const read = (file: string): string => readFileSync(join(PROJECT_ROOT, file), 'utf8');

/** The source files that git tracks, and the untracked ones that it does not ignore. */
const CODE = execFileSync('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard', '*.ts', '*.js'], {
  cwd: PROJECT_ROOT,
  encoding: 'utf8',
})
  .split('\0')
  .filter((file) => file !== '' && existsSync(join(PROJECT_ROOT, file)));

test('a folder has at most 25 source files, except for the graded suites', () => {
  const folders = CODE.filter((file) => !/\.(?:test|bench)\.ts$|^grader\/suites\//.test(file)).map(posix.dirname);
  const sizeOf = (folder: string): number => folders.filter((other) => other === folder).length;
  expect(folders).toContain('kit');
  expect([...new Set(folders)].filter((folder) => sizeOf(folder) > 25)).toEqual([]);
});

test('the list of the files of the package has at most five negations', () => {
  const { files } = JSON.parse(read('package.json')) as { files: readonly string[] };
  expect(files.filter((pattern) => pattern.startsWith('!')).length).toBeLessThanOrEqual(5);
});

test('a line of code has at most 120 columns', () => {
  const longLines = CODE.filter((file) => !NOT_OURS_TO_FORMAT.test(file)).flatMap((file) =>
    read(file)
      .split('\n')
      .flatMap((line, i) => (line.length > 120 ? [`${file}:${i + 1}`] : [])),
  );
  expect(longLines).toEqual([]);
});

test('every link in the README of a folder leads to a file', () => {
  const folders = new Set(CODE.filter((file) => /^(?:cluster|server|sql|harness)\//.test(file)).map(posix.dirname));
  const targets = [...folders]
    .filter((folder) => existsSync(join(PROJECT_ROOT, folder, 'README.md')))
    .flatMap((folder) =>
      [...read(`${folder}/README.md`).matchAll(/\]\(([^)#]+)/g)].map(([, target]) => `${folder}/${target}`),
    );
  expect(targets).toContain('cluster/assemble-store.ts');
  expect(targets.filter((target) => !existsSync(join(PROJECT_ROOT, target)))).toEqual([]);
});
