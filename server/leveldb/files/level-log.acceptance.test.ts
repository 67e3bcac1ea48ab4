/**
 * Goal: no log switch of LevelDB meets an unsynced write or an open snapshot. Method: write to a real LevelDB, record
 * the calls that reach it, and look for a new log file after each of them.
 */
import { randomBytes } from 'node:crypto';
import fs, { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import promises from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { ClassicLevel } from 'classic-level';

import { bytesOf } from '#kit/bytes';
import type { WriteOperation } from '#kit/engine';
import { NO_SYNC, put, remove, SYNC } from '#kit/engines/conformance/engine-helpers';

import { LevelEngine, type LevelEngineOptions } from '../level-engine';

const PLATFORM = process.platform;

let directory: string;
let engine: LevelEngine;

beforeEach(() => void (directory = mkdtempSync(join(tmpdir(), 'typekv-log-'))));

afterEach(async () => {
  Object.defineProperty(process, 'platform', { value: PLATFORM });
  await engine.close();
  jest.restoreAllMocks();
  rmSync(directory, { recursive: true });
});

async function open(options: Partial<LevelEngineOptions> = {}): Promise<void> {
  engine = new LevelEngine({ directory, ...options });
  await engine.open();
}

const newestLog = (): string | undefined =>
  readdirSync(directory)
    .filter((name) => name.endsWith('.log'))
    .sort()
    .at(-1);

/** Calls `synced` with each directory that was synced. */
function watchDirectories(synced: (path: string) => void): void {
  const { open: openFile } = promises;
  jest.spyOn(promises, 'open').mockImplementation(async (path, flags) => {
    const handle = await openFile(path, flags);
    const sync = handle.sync.bind(handle);
    return Object.assign(handle, { sync: () => sync().then(() => synced(String(path))) });
  });
}

class Observer {
  /** The state before each switch. */
  readonly switches: { readonly isLogSynced: boolean; readonly snapshots: number }[] = [];
  readonly writes = { all: 0, synced: 0, beforeDirectorySync: 0, duringSwitch: 0 };
  private readonly snapshots = new Set<object>();
  private isLogSynced = true;
  private durableLog: string | undefined;
  /** The log that a compaction was asked to replace. */
  private replacedLog: string | undefined;

  constructor() {
    watchDirectories((path) => path === directory && (this.durableLog = newestLog()));
    const { batch, snapshot, compactRange } = ClassicLevel.prototype;
    const observer = { snapshots: this.snapshots, write: this.write.bind(this), compact: this.compact.bind(this) };
    jest.spyOn(ClassicLevel.prototype, 'snapshot').mockImplementation(function (this: ClassicLevel) {
      const native = snapshot.call(this) as ReturnType<typeof snapshot> & { _close(): Promise<void> };
      const release = native['_close'].bind(native);
      observer.snapshots.add(native);
      return Object.assign(native, {
        _close: () => {
          observer.snapshots.delete(native);
          return release();
        },
      });
    });
    jest.spyOn(ClassicLevel.prototype, 'batch').mockImplementation(function (this: ClassicLevel) {
      const chained = (batch as () => { write(options: object): Promise<void> }).call(this);
      const write = chained.write.bind(chained);
      return Object.assign(chained, {
        write: (options: typeof SYNC) => observer.write(options.sync, () => write(options)),
      });
    } as never);
    jest.spyOn(ClassicLevel.prototype, 'compactRange').mockImplementation(async function (
      this: ClassicLevel,
      ...range
    ) {
      observer.compact();
      // A busy pool of threads delays the compaction in this way.
      await sleep(10);
      return compactRange.apply(this, range);
    });
  }

  private async write(sync: boolean, write: () => Promise<void>): Promise<void> {
    const [log, state] = [newestLog(), { isLogSynced: this.isLogSynced, snapshots: this.snapshots.size }];
    if (log !== this.durableLog) this.writes.beforeDirectorySync++;
    if (log === this.replacedLog) this.writes.duringSwitch++;
    await write();
    if (newestLog() !== log) this.switches.push(state);
    this.isLogSynced = sync;
    this.writes.all++;
    if (sync) this.writes.synced++;
  }

  private compact(): void {
    this.replacedLog = newestLog();
    this.switches.push({ isLogSynced: this.isLogSynced, snapshots: this.snapshots.size });
  }

  expectSafeSwitches(): void {
    expect(this.switches).toEqual(this.switches.map(() => ({ isLogSynced: true, snapshots: 0 })));
    expect(this.writes).toMatchObject({ beforeDirectorySync: 0, duringSwitch: 0 });
  }
}

/** Writes a batch while a reader is open, and checks that the reader does not see it. */
async function writeUnderReader(batch: readonly WriteOperation[]): Promise<void> {
  const reader = engine.snapshot();
  await engine.write(batch, NO_SYNC);
  expect(await reader.get('default', batch[0]!.key)).toBeUndefined();
  reader.close();
}

test.each([
  { entries: 500, bytes: 40, writesBehind: false },
  // Values of this size waste the most memory in a memtable.
  { entries: 50, bytes: 1_000, writesBehind: true },
  { entries: 1, bytes: 100_000, writesBehind: false },
])('before a switch, the log is synced and LevelDB has no snapshot: %j', async ({ entries, bytes, writesBehind }) => {
  const observer = new Observer();
  await open({ writesBehind });
  const value = randomBytes(bytes);
  for (let round = 0; observer.switches.length < 2; round++) {
    const keys = Array.from({ length: entries }, (_, i) => bytesOf(`${round} ${i}`));
    await writeUnderReader(keys.map((key) => ({ type: 'put', cf: 'default', key, value })));
  }
  observer.expectSafeSwitches();
  expect(observer.writes.synced).toBeLessThan(observer.writes.all);
});

test('the same holds for the switches of compactions, and no write overtakes them', async () => {
  const observer = new Observer();
  await open({ compactsAfterMs: 1 });
  await engine.write([{ type: 'put', cf: 'default', key: bytesOf('a'), value: randomBytes(1_000_000) }], NO_SYNC);
  await engine.write([remove('a')], NO_SYNC);
  for (let round = 0; observer.switches.length < 3; round++) await writeUnderReader([put(`key ${round}`, 'x')]);
  observer.expectSafeSwitches();
});

test('of small unsynced writes, only the first one of a log is synced', async () => {
  // A new database would begin its log with the format record.
  await open();
  await engine.close();
  const observer = new Observer();
  await open();
  for (let i = 0; i < 100; i++) await engine.write([put('a', '1')], NO_SYNC);
  expect(observer.writes).toMatchObject({ all: 100, synced: 1 });
});

test('a new database is synced together with the folders that lead to it', async () => {
  const synced: string[] = [];
  watchDirectories((path) => synced.push(path));
  const inner = join(directory, 'a', 'b');
  await open({ directory: inner });
  expect(synced.slice(0, 3)).toEqual([inner, dirname(inner), directory]);
});

test.each([
  ['darwin', ['fsync', 'completed']],
  ['linux', ['completed']],
] as const)("on %s, a synced write has these steps after LevelDB's sync: %j", async (platform, expected) => {
  await open();
  const steps: string[] = [];
  Object.defineProperty(process, 'platform', { value: platform });
  jest.spyOn(fs, 'fsync').mockImplementation((_, done) => {
    void sleep(10).then(() => {
      steps.push('fsync');
      done(null);
    });
  });
  await engine.write([put('a', '1')], NO_SYNC);
  await engine.write([put('a', '2')], SYNC);
  expect([...steps, 'completed']).toEqual(expected);
});
