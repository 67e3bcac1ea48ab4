/** Tests the files, errors and options of LevelDB. The contract of Engine is tested in engines.test. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { ClassicLevel } from 'classic-level';

import { folderForTest } from '#harness/testing/fixtures';
import { bytesOf } from '#kit/bytes';
import { contents, NO_SYNC, put, scan, SYNC } from '#kit/engines/conformance/engine-helpers';

import { LevelEngine } from './level-engine';

let directory: string;

beforeEach(() => void (directory = folderForTest()));
afterEach(() => jest.restoreAllMocks());

async function opened(): Promise<LevelEngine> {
  const engine = new LevelEngine({ directory });
  await engine.open();
  return engine;
}

const diskError = (message: string) =>
  expect.objectContaining({ code: 'DiskError', message: expect.stringContaining(message) });

test('a directory is created where it is missing, with the folders above it', async () => {
  const engine = new LevelEngine({ directory: join(directory, 'a', 'b') });
  await engine.open();
  await engine.close();
  await expect(new LevelEngine({ directory: join(directory, 'a') }).open()).resolves.toBeUndefined();
});

test('a directory that cannot be created is a DiskError that names it', async () => {
  await writeFile(join(directory, 'file'), '');
  const inFile = join(directory, 'file', 'database');
  await expect(new LevelEngine({ directory: inFile }).open()).rejects.toEqual(
    diskError(`cannot open the database in ${inFile}: E`),
  );
});

test('a directory that another engine has open is a DiskError that says so, and opens once it is closed', async () => {
  const first = await opened();
  await first.write([put('a', '1')], NO_SYNC);
  const second = new LevelEngine({ directory });
  await expect(second.open()).rejects.toEqual(diskError('has it open'));
  await first.close();
  await second.open();
  expect(await contents(second)).toEqual(['"a"="1"']);
  await second.close();
});

test('a directory that another process has open is a DiskError that says so', async () => {
  const holder = await holdOpen();
  const refusal = new LevelEngine({ directory }).open().catch((error: unknown) => error);
  await refusal;
  holder.kill('SIGKILL');
  await once(holder, 'exit');
  expect(await refusal).toEqual(diskError('another process'));
  await (await opened()).close();
});

/** Starts a process, and completes when it has opened the database. */
async function holdOpen(): Promise<ChildProcess> {
  const program = `
    const { ClassicLevel } = require('classic-level');
    new ClassicLevel(process.argv[1]).open().then(() => console.log('open'));
    setInterval(() => {}, 1000);`;
  const holder = spawn(process.execPath, ['-e', program, directory], { stdio: ['ignore', 'pipe', 'inherit'] });
  await once(holder.stdout, 'data');
  return holder;
}

test('sync goes to LevelDB, and an empty batch is written too', async () => {
  const engine = await opened();
  const writes = jest.spyOn(await batchPrototype(), 'write');
  await engine.write([put('a', '1')], SYNC);
  await engine.write([put('a', '2')], NO_SYNC);
  await engine.write([], SYNC);
  expect(writes.mock.calls.map(([options], i) => [writes.mock.contexts[i]!.length, options])).toEqual([
    [1, SYNC],
    [1, NO_SYNC],
    [1, SYNC],
  ]);
  await engine.close();
});

test('what the empty batch writes is in no column family', async () => {
  const engine = await opened();
  await engine.write([put('', 'x'), put(Uint8Array.of(0), 'y')], NO_SYNC);
  await engine.write([], SYNC);
  expect(await contents(engine)).toEqual(['""="x"', '0x00="y"']);
  await engine.close();
});

test('errors of LevelDB are DiskErrors, with its message', async () => {
  const engine = await opened();
  await engine.write([put('a', '1')], NO_SYNC);
  const snapshot = engine.snapshot();
  const iterator = snapshot.iterator('default');
  const failure = new Error('Input/output error');
  jest.spyOn(await batchPrototype(), 'write').mockImplementation(() => Promise.reject(failure));
  jest.spyOn(ClassicLevel.prototype, 'getSync').mockImplementation(() => {
    throw failure;
  });
  jest.spyOn(await iteratorPrototype(), 'nextv').mockImplementation(() => Promise.reject(failure));

  await expect(engine.write([put('a', '2')], NO_SYNC)).rejects.toEqual(diskError('cannot write: Input/output error'));
  await expect(snapshot.get('default', bytesOf('a'))).rejects.toEqual(diskError('cannot read: Input/output error'));
  await expect(iterator.next()).rejects.toEqual(diskError('cannot read: Input/output error'));
  await engine.close();
});

test('LevelDB hears at once of each closed snapshot, so that it can drop old data', async () => {
  const engine = await opened();
  const [snapshots, iterators] = [
    jest.spyOn(ClassicLevel.prototype, 'snapshot'),
    jest.spyOn(ClassicLevel.prototype, 'iterator'),
  ];
  const snapshot = engine.snapshot();
  // Each fetch opens an iterator of LevelDB, and closes it.
  const fetched = snapshot.iterator('default').next();
  const closes = [snapshots, iterators].map((calls) =>
    jest.spyOn(calls.mock.results[0]!.value as { close(): Promise<void> }, 'close'),
  );
  await fetched;
  expect(closes.map((close) => close.mock.calls.length)).toEqual([0, 1]);
  snapshot.close();
  expect(closes.map((close) => close.mock.calls.length)).toEqual([1, 1]);
  await engine.close();
});

/** The prototype of all batches, which classic-level does not export. */
async function batchPrototype(): Promise<{ readonly length: number; write(options: object): Promise<void> }> {
  const database = new ClassicLevel(join(directory, 'other'));
  await database.open();
  const prototype = Object.getPrototypeOf(database.batch());
  await database.close();
  return prototype;
}

/** The prototype of LevelDB's iterators, which has `nextv`. The class is not exported. */
async function iteratorPrototype(): Promise<{ nextv(): Promise<unknown> }> {
  const database = new ClassicLevel(join(directory, 'other'));
  await database.open();
  const prototype = Object.getPrototypeOf(Object.getPrototypeOf(database.iterator()));
  await database.close();
  return prototype;
}

test('closing waits for a fetch that is in flight', async () => {
  const engine = await opened();
  await engine.write(
    Array.from({ length: 1000 }, (_, i) => put(String(i), 'x'.repeat(100))),
    NO_SYNC,
  );
  const snapshots = Array.from({ length: 10 }, () => engine.snapshot());
  const entries = snapshots.map((snapshot) => snapshot.iterator('default').next());
  const settled = Promise.allSettled(entries);
  await engine.close();
  expect((await settled).map((result) => result.status === 'rejected' && result.reason.code)).toEqual(
    Array(10).fill('Stopped'),
  );
  await (await opened()).close();
});

test('after a failed write, writes are refused until a reopen, and no acknowledged write is lost', async () => {
  const engine = await opened();
  await engine.write([put('a', '1')], SYNC);
  const write = jest.spyOn(await batchPrototype(), 'write').mockRejectedValueOnce(new Error('No space left on device'));
  // The second write waits for the first, so it has not reached LevelDB when the first one fails.
  const results = await Promise.allSettled([engine.write([put('b', '1')], SYNC), engine.write([put('c', '1')], SYNC)]);
  const refused = diskError(
    'no write is accepted since one has failed (cannot write: No space left on device): ' +
      'correct the cause, then restart',
  );
  expect(results.map((result) => result.status === 'rejected' && result.reason)).toEqual([
    diskError('No space left'),
    refused,
  ]);
  await expect(engine.write([put('d', '1')], NO_SYNC)).rejects.toEqual(refused);
  expect(write).toHaveBeenCalledTimes(1);
  expect(await contents(engine)).toEqual(['"a"="1"']);
  await engine.close();
  const again = await opened();
  await again.write([put('e', '1')], SYNC);
  expect(await contents(again)).toEqual(['"a"="1"', '"e"="1"']);
  await again.close();
});

test('writes that arrive while another one is synced are written together', async () => {
  const engine = await opened();
  const write = jest.spyOn(await batchPrototype(), 'write');
  const keys = Array.from({ length: 100 }, (_, i) => String(i).padStart(2, '0'));
  await Promise.all(keys.map((key) => engine.write([put(key, 'x')], SYNC)));
  expect(write.mock.contexts.map(({ length }) => length)).toEqual([1, 99]);
  expect(await contents(engine)).toHaveLength(100);
  await engine.close();
});

test('closing a reader closes no other that was opened between the same writes', async () => {
  const engine = await opened();
  await engine.write([put('a', '1')], SYNC);
  const [one, two] = [engine.snapshot(), engine.snapshot()];
  one.close();
  await engine.write([put('a', '2')], SYNC);
  const later = engine.snapshot();
  expect(await Promise.all([scan(two), scan(later)])).toEqual([['"a"="1"'], ['"a"="2"']]);
  await engine.close();
});

describe('an engine that writes behind', () => {
  const behind = async (): Promise<LevelEngine> => {
    const engine = new LevelEngine({ directory, writesBehind: true });
    await engine.open();
    return engine;
  };

  test('completes one unsynced write at a time before LevelDB has it; a snapshot sees it, no later one', async () => {
    const engine = await behind();
    const order: string[] = [];
    const write = jest.spyOn(await batchPrototype(), 'write').mockImplementationOnce(async function (this: {
      write(): Promise<void>;
    }) {
      await new Promise((resolve) => setTimeout(resolve, 20));
      order.push('LevelDB has it');
      return this.write();
    });
    await engine.write([put('a', '1')], NO_SYNC);
    order.push('completed');
    const snapshot = engine.snapshot();
    await engine.write([put('a', '2')], NO_SYNC);
    order.push('the second one completed');
    expect(order).toEqual(['completed', 'LevelDB has it', 'the second one completed']);
    expect(await scan(snapshot)).toEqual(['"a"="1"']);
    expect(write).toHaveBeenCalledTimes(3);
    await engine.close();
  });

  test('gives LevelDB small unsynced writes together with the next synced one', async () => {
    const engine = await behind();
    const write = jest.spyOn(await batchPrototype(), 'write');
    write.mockClear();
    await engine.write([put('a', '1')], NO_SYNC);
    await engine.write([put('b', '2')], NO_SYNC);
    await engine.write([put('c', '3')], { sync: true });
    expect(write.mock.calls).toEqual([[{ sync: true }]]);
    expect(await scan(engine.snapshot())).toEqual(['"a"="1"', '"b"="2"', '"c"="3"']);
    write.mockRestore();
    await engine.close();
  });

  test('writes a held batch by itself after a while, and at its close', async () => {
    const engine = await behind();
    const write = jest.spyOn(await batchPrototype(), 'write');
    write.mockClear();
    await engine.write([put('a', '1')], NO_SYNC);
    while (write.mock.calls.length === 0) await new Promise((resolve) => setTimeout(resolve, 5));
    write.mockRestore();
    await engine.write([put('b', '2')], NO_SYNC);
    await engine.close();
    const again = await behind();
    expect(await scan(again.snapshot())).toEqual(['"a"="1"', '"b"="2"']);
    await again.close();
  });

  test('refuses all reads and writes when a write that had completed is lost', async () => {
    const engine = await behind();
    jest.spyOn(await batchPrototype(), 'write').mockImplementationOnce(async () => {
      await new Promise((resolve) => setTimeout(resolve, 20));
      throw new Error('No space left on device');
    });
    await engine.write([put('a', '1')], NO_SYNC);
    const [unread, early] = [engine.snapshot(), engine.snapshot()];
    unread.iterator('default').close();
    unread.close();
    await expect(early.get('default', bytesOf('a'))).rejects.toEqual(diskError('No space left'));
    await expect(scan(early)).rejects.toEqual(diskError('No space left'));
    expect(() => engine.snapshot()).toThrow('No space left');
    await expect(engine.write([put('b', '1')], SYNC)).rejects.toEqual(diskError('No space left'));
    await engine.close();
  });
});

test('an operation that is refused leaves nothing in the batches that are written together with it', async () => {
  const engine = await opened();
  const [, wrong] = await Promise.allSettled([
    engine.write([put('a', '1')], SYNC),
    engine.write([put('b', '1'), put('c', '1', 'unknown')], SYNC),
    engine.write([put('d', '1')], SYNC),
  ]);
  expect(wrong).toEqual({ status: 'rejected', reason: expect.objectContaining({ code: 'UnknownColumnFamily' }) });
  expect(await contents(engine)).toEqual(['"a"="1"', '"d"="1"']);
  await engine.close();
});

test('data of an unknown format are refused by name, and no file is changed', async () => {
  await (await opened()).close();
  await writeFile(join(directory, 'FORMAT'), 'TypeKV data format 99\n');
  const before = await filesIn(directory);
  await expect(new LevelEngine({ directory }).open()).rejects.toEqual(
    diskError('FORMAT cannot be used: it has data format 99, and this version of TypeKV knows only formats 1 to 3'),
  );
  expect(await filesIn(directory)).toEqual(before);
});

test('a process that cannot open the database does not change its format file', async () => {
  const engine = await opened();
  const file = join(directory, 'FORMAT');
  await writeFile(file, 'TypeKV data format 1\n');
  await expect(new LevelEngine({ directory }).open()).rejects.toMatchObject({ code: 'DiskError' });
  expect(await readFile(file, 'latin1')).toBe('TypeKV data format 1\n');
  await engine.close();
});

async function filesIn(folder: string): Promise<[name: string, content: string][]> {
  const names = (await readdir(folder)).sort();
  return Promise.all(
    names.map(async (name): Promise<[string, string]> => [name, await readFile(join(folder, name), 'latin1')]),
  );
}

test('damaged data are refused, and the message names the directory and the file', async () => {
  const engine = await opened();
  await engine.write([put('a', '1'), put('b', '2')], SYNC);
  await engine.close();
  const log = (await readdir(directory)).find((name) => name.endsWith('.log'))!;
  const bytes = await readFile(join(directory, log));
  bytes[20]! ^= 1;
  await writeFile(join(directory, log), bytes);
  const message =
    `cannot open the database in ${directory}: ${log} is damaged: ` +
    'at byte 0, the checksum of a record does not match';
  await expect(new LevelEngine({ directory }).open()).rejects.toEqual(diskError(message));
});
