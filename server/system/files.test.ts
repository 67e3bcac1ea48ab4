import { existsSync, mkdirSync, readdirSync, realpathSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { type FileCalls, copyFiles, discardFiles, makeTemporaryFolder, removeFolder, replaceFile } from './files';
import { listNames, treeFiles } from './list-files';
import { watchFiles } from './watch-files';

/** Fake file calls whose first `refusals` calls fail with `code`. */
function refusing(platform: NodeJS.Platform, code: string, refusals: number): FileCalls & { tries: number } {
  const change = (): void => {
    if (++calls.tries <= refusals) throw Object.assign(new Error(code), { code });
  };
  const calls = { platform, tries: 0, sleep: () => undefined, rename: change, copy: change, remove: change };
  return calls;
}

test('on Windows, a folder is removed when the process in it has ended', () => {
  const calls = refusing('win32', 'EBUSY', 3);
  removeFolder('a', calls);
  expect(calls.tries).toBe(4);
});

test('on Windows, a file is replaced when its reader has closed it', () => {
  const calls = refusing('win32', 'EPERM', 3);
  replaceFile('a', 'b', calls);
  expect(calls.tries).toBe(4);
});

test.each<[string, NodeJS.Platform, string, number]>([
  ['a file that stays open on Windows', 'win32', 'EBUSY', 41],
  ['a missing file on Windows', 'win32', 'ENOENT', 1],
  ['a missing right on macOS', 'darwin', 'EPERM', 1],
])('%s is an error', (_, platform, code, tries) => {
  const calls = refusing(platform, code, Infinity);
  expect(() => replaceFile('a', 'b', calls)).toThrow(code);
  expect(calls.tries).toBe(tries);
});

test('a temporary folder has its real path, also below a link such as /tmp of macOS', () => {
  const home = makeTemporaryFolder('typekv-files-');
  mkdirSync(join(home, 'private'));
  symlinkSync(join(home, 'private'), join(home, 'tmp'), 'junction');
  const [folder, real] = [makeTemporaryFolder('x-', join(home, 'tmp')), realpathSync(join(home, 'private'))];
  removeFolder(home);
  expect(dirname(folder)).toBe(real);
});

describe('in a folder that editors and systems have used', () => {
  const LITTER = ['._a.ts', '.DS_Store', '__MACOSX/a.ts', 'Thumbs.db', 'Desktop.ini', '.a.ts.swp', '.#a.ts', 'a.ts~'];
  let home: string;
  const write = (path: string, text = ''): void => {
    mkdirSync(dirname(join(home, path)), { recursive: true });
    writeFileSync(join(home, path), text);
  };
  beforeEach(() => {
    home = makeTemporaryFolder('typekv-José (1)-');
    for (const path of ['a.ts', '.hidden', 'inner/b.ts', ...LITTER]) write(`labs/${path}`);
  });
  afterEach(() => removeFolder(home));

  test('a list has no litter, and a tree has no hidden files either', () => {
    expect(listNames(join(home, 'labs'))).toEqual(['.hidden', 'a.ts', 'inner']);
    expect(treeFiles(join(home, 'labs'))).toEqual(['a.ts', 'inner/b.ts']);
  });

  test('a copy has everything but the litter', () => {
    copyFiles(join(home, 'labs'), join(home, 'new', 'labs'));
    const copied = readdirSync(join(home, 'new', 'labs'), { recursive: true, encoding: 'utf8' }).sort();
    expect(copied).toEqual(['.hidden', 'a.ts', 'inner', join('inner', 'b.ts')]);
  });

  test('on Windows, a file is copied when a virus scanner has closed it', () => {
    const calls = refusing('win32', 'EBUSY', 3);
    copyFiles(join(home, 'labs', 'inner'), join(home, 'new'), calls);
    expect(calls.tries).toBe(4);
  });

  test('a folder is removed with its litter, but without the targets of its links', () => {
    write('other/c.ts');
    symlinkSync(join(home, 'other'), join(home, 'labs', 'link'), 'junction');
    removeFolder(join(home, 'labs'));
    expect(['labs', 'other/c.ts'].filter((path) => existsSync(join(home, path)))).toEqual(['other/c.ts']);
  });

  test('a temporary file that cannot be removed is no error', () => {
    expect(() => discardFiles(join(home, 'labs', 'a.ts', 'below-a-file'))).not.toThrow();
  });

  test('a watcher ignores litter and reports, and notices a saved source', async () => {
    const change = watchFiles(home, /\.ts$/)().then(() => 'changed');
    for (const path of [...LITTER, 'report.html']) write(`labs/${path}`, 'new');
    expect(await Promise.race([change, sleep(500, 'quiet')])).toBe('quiet');
    write('labs/inner/b.ts', 'new');
    expect(await change).toBe('changed');
  });

  test('a watcher notices other content with the same size and time of modification', async () => {
    const unpack = (text: string): void => {
      write('labs/a.ts', text);
      utimesSync(join(home, 'labs', 'a.ts'), 1, 1);
    };
    unpack('old');
    const changed = watchFiles(home, /\.ts$/);
    // The clock of a file system advances in steps.
    await sleep(30);
    unpack('new');
    await expect(changed(AbortSignal.timeout(3_000))).resolves.toBeUndefined();
  });

  test('a watcher notices a removal that happened before anyone waited', async () => {
    const changed = watchFiles(home, /\.ts$/);
    removeFolder(join(home, 'labs'));
    await expect(changed()).resolves.toBeUndefined();
  });
});
