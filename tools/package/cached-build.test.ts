import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';

import { makeTemporaryFolder, writeFiles } from '#server/system/files';

import { cachedBuild } from './cached-build';

let root: string;
let builds: number;

/** Returns the number of the build whose files are in the output. */
async function build(meanwhile = (): void => undefined, name = 'one'): Promise<number[]> {
  const output = join(root, 'dist', name);
  await cachedBuild({ name: 'dist', root, output }, () => {
    writeFiles(output, new Map([['a/.b', Uint8Array.of(0xff, ++builds)]]));
    return Promise.resolve(meanwhile());
  });
  return [...readFileSync(join(output, 'a', '.b'))];
}

const write = (path: string, text: string): void => writeFiles(root, new Map([[path, text]]));

beforeEach(() => {
  [root, builds] = [makeTemporaryFolder('typekv-build-'), 0];
  write('.gitignore', '/.cache/\n/dist/\n');
  write('kit/a.ts', 'a');
});
afterEach(() => rmSync(root, { recursive: true }));

test('an unchanged checkout is built once, even if two callers ask at the same time', async () => {
  const results = [...(await Promise.all([build(), build(undefined, 'other')])), await build()];
  expect(results).toEqual(Array(3).fill([0xff, 1]));
});

test.each([
  ['an edited', () => write('kit/a.ts', 'edited')],
  ['a new', () => write('new/a.md', '')],
  ['a deleted', () => rmSync(join(root, 'kit', 'a.ts'))],
])('%s file causes a new build, even if it changes during the first one', async (_, change) => {
  await build(change);
  expect(await build()).toEqual([0xff, 2]);
});
