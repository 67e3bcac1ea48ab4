import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';

import { cacheFolder } from '#grader/cache-folder';

import { type BundleKind, cachedBundles } from './cached-bundles';

const folder = mkdtempSync(join(cacheFolder('tests'), 'bundles-'));
const write = (name: string, text: string): void => writeFileSync(join(folder, name), text);

afterAll(() => {
  rmSync(folder, { recursive: true });
  for (const name of readdirSync(cacheFolder('builds')))
    if (name.includes(basename(folder))) rmSync(join(cacheFolder('builds'), name));
});

/** @returns the scripts, and the files that the bundler has loaded */
async function build(atEnd?: () => void): Promise<{ scripts: string[]; loaded: string[] }> {
  // A file that has just been written keeps a program out of the cache.
  await setTimeout(100);
  const loaded: string[] = [];
  const onLoad = ({ path }: { path: string }): undefined => void loaded.push(basename(path));
  const kind: BundleKind = {
    options: {
      bundle: true,
      plugins: [{ name: 'spy', setup: (to) => (to.onLoad({ filter: /./ }, onLoad), to.onEnd(() => atEnd?.())) }],
    },
  };
  const entryPoints = ['a.ts', 'b.ts'].map((name) => `.cache/tests/${basename(folder)}/${name}`);
  return { scripts: await cachedBundles(kind, entryPoints), loaded: loaded.sort() };
}

test('only the programs with a changed file are built again, also if it changes during a build', async () => {
  write('a.ts', "import './of-a';");
  write('of-a.ts', 'console.log("one");');
  write('b.ts', 'console.log("b");');
  const { scripts } = await build();
  expect(await build()).toEqual({ scripts, loaded: [] });
  write('of-a.ts', 'console.log("two");');
  const second = await build(() => write('of-a.ts', 'console.log("six");'));
  expect(second).toEqual({ scripts: [expect.stringContaining('two'), scripts[1]], loaded: ['a.ts', 'of-a.ts'] });
  expect((await build()).scripts[0]).toContain('six');
});

test('a program is built again after an edit of a file that it finds by a pattern', async () => {
  mkdirSync(join(folder, 'parts'));
  write('a.ts', "require('./parts/' + name + '.ts');");
  write('b.ts', '');
  write('parts/one.ts', 'console.log("one");');
  await build();
  write('parts/one.ts', 'console.log("two");');
  expect((await build()).scripts[0]).toContain('two');
});
