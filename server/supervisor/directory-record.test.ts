/**
 * Goal: every older copy of a folder is refused, and the latest one never is. Method: record starts and stops without
 * any process, copy folders between them, and interrupt them at each call of the file system.
 */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { readClusterFile, writeClusterFile } from '#server/directory/cluster-file';
import { markFolder } from '#server/directory/folder-identity';

import { DirectoryRecord } from './directory-record';
import { checkFolders } from './start-failures';

const FOLDERS = ['store-1', 'scheduler-1'];

let home: string;
let directory: string;

/** Makes a directory as version 0.11.0 has left it. */
beforeEach(() => {
  home = fs.mkdtempSync(join(tmpdir(), 'typekv-record-'));
  directory = join(home, 'cluster');
  const identity = 'a'.repeat(16);
  const initialized = new Set([1]);
  const scheduler = { founders: [1], initialized, replicas: 1 };
  writeClusterFile(directory, { identity, addresses: new Map([[1, '127.0.0.1:1']]), initialized, scheduler });
  for (const name of FOLDERS) {
    markFolder(join(directory, name), { cluster: identity, storeId: 1 });
    fs.writeFileSync(join(directory, name, 'CURRENT'), '');
  }
});

afterEach(() => {
  jest.restoreAllMocks();
  fs.rmSync(home, { recursive: true });
});

function start(): DirectoryRecord {
  const record = new DirectoryRecord({ directory });
  record.begin(record.read(), undefined);
  record.started(1);
  return record;
}

const run = (): void => start().ended(1, false);

/** Copies a folder of the directory, or all of it. @returns a function that puts the copy back */
function backUp(name = ''): () => void {
  const [folder, copy] = [join(directory, name), fs.mkdtempSync(join(home, 'backup-'))];
  fs.cpSync(folder, copy, { recursive: true });
  return () => {
    fs.rmSync(folder, { recursive: true });
    fs.cpSync(copy, folder, { recursive: true });
  };
}

function refusal(): string | undefined {
  try {
    checkFolders(1, directory, readClusterFile(directory)!);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

describe.each(FOLDERS)('a copy of %s', (name) => {
  const isOld = `${name} is an older copy`;

  test('from before the upgrade is refused', () => {
    const restore = backUp(name);
    run();
    restore();
    expect(refusal()).toContain(isOld);
  });

  test('from before the last start is refused, even if the machine has crashed since', () => {
    run();
    const restore = backUp(name);
    start();
    restore();
    expect(refusal()).toContain(isOld);
  });

  test('from the last run is refused, even if it was put back during that run', () => {
    const record = start();
    backUp(name)();
    record.ended(1, false);
    expect(refusal()).toContain(isOld);
  });

  test('from after the last stop is accepted', () => {
    run();
    backUp(name)();
    expect(refusal()).toBeUndefined();
  });
});

test('a backup of the whole directory is accepted', () => {
  run();
  const restore = backUp();
  run();
  restore();
  expect(refusal()).toBeUndefined();
});

test('folders that another store has proved to be old stay refused', () => {
  start().ended(1, true);
  expect(refusal()).toContain('is an older copy');
});

test('a stop does not create a deleted directory again', () => {
  const record = start();
  fs.rmSync(directory, { recursive: true });
  record.ended(1, false);
  expect(fs.existsSync(directory)).toBe(false);
});

test('the folders are accepted after version 0.11.0 has used them, which drops the generations', () => {
  run();
  writeClusterFile(directory, { ...readClusterFile(directory)!, generations: undefined });
  expect(refusal()).toBeUndefined();
  run();
  expect(refusal()).toBeUndefined();
});

const WRITES = ['writeFileSync', 'writeSync', 'renameSync', 'fsyncSync'] as const;

/** Calls `before` ahead of each write. The writes that it causes, and those inside another one, do not count. */
function interceptWrites(before: (call: string, target: unknown) => void): void {
  let isInside = false;
  for (const call of WRITES) {
    const original = fs[call] as (...values: unknown[]) => never;
    jest.spyOn(fs, call).mockImplementation((...values: unknown[]) => {
      if (isInside) return original(...values);
      isInside = true;
      try {
        before(call, values[0]);
        return original(...values);
      } finally {
        isInside = false;
      }
    });
  }
}

test('a kill at any moment of a start or a stop leaves folders that are accepted', () => {
  const refusals: (string | undefined)[] = [];
  interceptWrites(() => refusals.push(refusal()));
  run();
  run();
  expect(refusals.length).toBeGreaterThan(20);
  expect(new Set(refusals)).toEqual(new Set([undefined]));
});

test('the folders are synced before cluster.json is written, so a power failure is like a kill', () => {
  const record = new DirectoryRecord({ directory });
  record.begin(record.read(), undefined);
  const calls: string[] = [];
  interceptWrites((call, target) => calls.push(String(target).includes('cluster.json') ? 'cluster.json' : call));
  const untilRecord = (): string[] => calls.splice(0).join(' ').split(' cluster.json')[0]!.split(' ');
  record.started(1);
  expect(untilRecord()).toEqual(FOLDERS.flatMap(() => ['writeFileSync', 'renameSync', 'fsyncSync']));
  record.ended(1, false);
  expect(untilRecord()).toEqual(FOLDERS.flatMap(() => ['writeSync', 'fsyncSync']));
});

test('a disk that refuses any one write of a start or a stop leaves folders that are accepted', () => {
  let writesLeft = 0;
  interceptWrites(() => {
    if (writesLeft-- === 0) throw Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
  });
  for (let failing = 0; writesLeft <= 0; failing++) {
    writesLeft = failing;
    try {
      run();
    } catch (error) {
      expect((error as Error).message).toContain('no space left');
    }
    expect([failing, refusal()]).toEqual([failing, undefined]);
  }
});
