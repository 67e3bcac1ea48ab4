/**
 * Goal: the type check reads a solution as the module loader does, wherever the solution is located.
 * Method: check a solution that has one real type error.
 */
import { createHash } from 'node:crypto';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { cacheFolder } from '#grader/cache-folder';
import { EDITION } from '#grader/catalogue/course';
import { folderForFile } from '#harness/testing/fixtures';
import { PARTS } from '#kit/parts';

import { findSolution, foldersFor } from './plan/solution';
import { startTypeCheck } from './type-check';

const home = folderForFile();

const MAIN = `import { one } from './names';
import { two } from './names.js';
import { three } from './names.ts';
export const wrong: string = one + two + three;
`;

test('imports and folders that the loader accepts have no type errors, and a real one is found', async () => {
  const folder = join(home, 'Übung (1)', 'lab1');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(home, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(folder, 'names.ts'), 'export const [one, two, three] = [1, 2, 3];\n');
  writeFileSync(join(folder, 'main.ts'), `\ufeff${MAIN.replaceAll('\n', '\r\n')}`, 'utf16le');
  expect(await startTypeCheck({ lab1: folder }, [PARTS[0]!]).errors()).toEqual([
    `${join(folder, 'main.ts')}(4,14): error TS2322: Type 'number' is not assignable to type 'string'.`,
  ]);
});

test('a JavaScript file is no part of a solution, so importing one is an error', async () => {
  const folder = join(home, 'with-javascript', 'lab1');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'names.js'), 'export const one = 1;\n');
  writeFileSync(join(folder, 'main.ts'), "export { one } from './names';\n");
  expect(await startTypeCheck({ lab1: folder }, [PARTS[0]!]).errors()).toEqual([expect.stringContaining('TS7016')]);
});

test('all parts of the reference are checked together', async () => {
  const check = startTypeCheck(foldersFor(findSolution('reference', EDITION), EDITION.parts, new Set()), PARTS);
  expect([await check.errors(), check.hasSucceeded()]).toEqual([[], true]);
});

test('a solution with a long path inside of the checkout is checked', async () => {
  const submissions = mkdtempSync(join(cacheFolder('tests'), 'submissions-'));
  try {
    const folder = join(submissions, 'a'.repeat(250), 'labs', 'lab1');
    cpSync(join(findSolution('reference', EDITION).folder, 'lab1'), folder, { recursive: true });
    const check = startTypeCheck({ lab1: folder }, [PARTS[0]!]);
    expect([await check.errors(), check.hasSucceeded()]).toEqual([[], true]);
  } finally {
    rmSync(submissions, { recursive: true });
  }
});

test('the type errors of helpers are found, under both of their names', async () => {
  const labs = join(home, 'with-helpers');
  mkdirSync(join(labs, 'lab1'), { recursive: true });
  writeFileSync(join(labs, 'lab1', 'main.ts'), "export { one } from '../one';\nexport { two } from '#labs/two';\n");
  for (const name of ['one', 'two']) writeFileSync(join(labs, `${name}.ts`), `export const ${name}: string = 1;\n`);
  expect(await startTypeCheck({ lab1: join(labs, 'lab1') }, [PARTS[0]!]).errors()).toEqual(
    ['one', 'two'].map((name) => expect.stringContaining(`${join(labs, name)}.ts(1,14): error TS2322`) as string),
  );
});

test('an error that only damaged build information has is not reported', async () => {
  const folders = foldersFor(findSolution('reference', EDITION), EDITION.parts, new Set());
  // No grade has the parts in this order, so no other test reads the same file.
  const parts = [PARTS[1]!, PARTS[0]!];
  const check = (): Promise<readonly string[]> => startTypeCheck(folders, parts).errors();
  await check();
  const graded = parts.map(({ folder }) => folders[folder]).join('\n');
  const name = createHash('sha256').update(graded).digest('hex').slice(0, 16);
  const file = join(cacheFolder('type-check'), `${name}.tsbuildinfo`);
  const info = JSON.parse(readFileSync(file, 'utf8')) as { fileNames: string[] };
  const id = info.fileNames.findIndex((path) => path.includes('reference/lab1/')) + 1;
  const error = { pos: 0, end: 1, code: 1002, category: 1, messageKey: 'Unterminated_string_literal_1002' };
  writeFileSync(file, JSON.stringify({ ...info, semanticDiagnosticsPerFile: [[id, [error]]] }));
  expect(await check()).toEqual([]);
});
