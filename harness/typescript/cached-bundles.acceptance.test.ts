import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';

import { folderForTest, writeBelow } from '#harness/testing/fixtures';

import { cachedBundles } from './cached-bundles';

let root: string;
beforeEach(() => {
  root = folderForTest();
  write('src/a.ts', "import './of-a';");
  write('src/of-a.ts', 'console.log("one");');
  write('src/b.ts', 'console.log("b");');
});

const write = (name: string, text: string): void => writeBelow(root, { [name]: text });

/** @returns the code of the program `a` */
async function build(replaced: Record<string, string> = {}, meanwhile?: () => void): Promise<string> {
  // A file that has just been written keeps a program out of the cache.
  await setTimeout(100);
  const bundles = cachedBundles(root, { bundle: true }, ['src/a.ts', 'src/b.ts'], replaced);
  meanwhile?.();
  return (await bundles)[0]!.code;
}

/** When the entries of `a` and `b` were written. */
function savedAt(): number[] {
  const folder = join(root, '.cache', 'builds');
  const names = readdirSync(folder).sort();
  return names.map((name) => statSync(join(folder, name)).mtimeMs);
}

test('only the programs with a changed file are built again', async () => {
  const code = await build();
  const [a, b] = savedAt();
  expect([await build(), savedAt()]).toEqual([code, [a, b]]);
  write('src/of-a.ts', 'console.log("two");');
  expect(await build()).toContain('two');
  expect(savedAt()[1]).toBe(b);
});

test('a program is not cached if one of its files changes during the build', async () => {
  await build({}, () => write('src/of-a.ts', 'console.log("two");'));
  expect(savedAt()).toHaveLength(1);
});

test('a program is built again if a file that it finds by a pattern is edited or added', async () => {
  write('src/a.ts', "require('../parts/' + name + '/main.ts');");
  write('parts/first/main.ts', 'console.log("one");');
  await build();
  write('parts/first/main.ts', 'console.log("two");');
  expect(await build()).toContain('two');
  write('parts/second/main.ts', 'console.log("six");');
  expect(await build()).toContain('six');
});

test('a program is built again after an edit of the settings in any folder above one of its files', async () => {
  write('src/a.ts', "import '../other/inner/fields';");
  write('other/inner/fields.ts', 'console.log(class { unset?: number });');
  expect(await build()).toContain('unset');
  write('other/tsconfig.json', '{ "compilerOptions": { "useDefineForClassFields": false } }');
  expect(await build()).not.toContain('unset');
});

test('a program is built again if the replacement of a file changes', async () => {
  expect(await build({ 'src/of-a.ts': 'console.log("two");' })).toContain('two');
  expect(await build({ 'src/of-a.ts': 'console.log("six");' })).toContain('six');
});
