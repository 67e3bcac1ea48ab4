/**
 * Gives the space of deleted data back. LevelDB compacts a range only when new writes push its files down, so deleted
 * data can stay on disk forever. The compactor asks for the ranges in which a compaction is worth its cost.
 */
import { readFileSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { compareBytes } from '#kit/bytes';
import { encodeColumnFamilyKey } from '#kit/codec/column-family-key';
import { COLUMN_FAMILIES } from '#kit/column-family';
import type { WriteBatch } from '#kit/engine';

import { type Database, UNCACHED } from '../level-database';
import { levelError } from '../level-error';
import { type Garbage, GarbageEstimate } from '../level-garbage';
import type { LevelWriter } from '../level-writer';

const MIB = 1024 * 1024;

/** Less garbage than this is left alone. */
const GARBAGE_BYTES_MIN = MIB / 2;

/** While deletes continue, a compaction waits for this much garbage. */
const BUSY_GARBAGE_BYTES_MIN = 64 * MIB;

/**
 * Every lock and every entry of a Raft log is deleted soon, but in bursts. So the deletes of these column families
 * have not paused while their puts continue. A compaction after each burst would rewrite the newest tables of all
 * column families, and so cost a large load more than its own writes.
 */
const SHORT_LIVED_FAMILIES = ['lock', 'raft'];

/** A compaction rewrites at most this many bytes per byte of garbage, and one piece more. */
const COST_FACTOR_MAX = 8;

/** A range is compacted in pieces of about this size, because LevelDB's own compactions wait meanwhile. */
const PIECE_BYTES = 32 * MIB;

/** A key after those of all column families. */
const NO_KEY = Uint8Array.of(0xff);

/** Keeps the estimate over a restart. It is only a hint: without it, some space comes back later. */
const GARBAGE_FILE = 'GARBAGE';

/** Compacts in the background. It has no timer unless something was deleted. */
export class LevelCompactor {
  private readonly estimate: GarbageEstimate;
  private readonly file: string;
  private readonly stopping = new AbortController();
  private running: Promise<void> | undefined;
  private hasNewGarbage = false;
  /** The garbage whose compaction has begun. */
  private compacting: [string, Garbage] | undefined;
  private isSaved = false;
  /** The bytes that were put into each short-lived column family since the last pause began. */
  private readonly putBytes = new Map<string, number>();

  /**
   * @param delayMs how long deletes must pause before a small amount of garbage is compacted
   * @param checkTables see `CompactionGuard.check`
   */
  constructor(
    private readonly database: Database,
    private readonly writer: LevelWriter,
    private readonly delayMs: number,
    private readonly checkTables: () => Promise<void> = () => Promise.resolve(),
  ) {
    this.file = join(database.location, GARBAGE_FILE);
    this.estimate = new GarbageEstimate((cf, key) => valueBytes(database, encodeColumnFamilyKey(cf, key)));
    for (const [cf, garbage] of readGarbage(this.file)) this.estimate.add(cf, garbage);
    this.isSaved = this.estimate.families.size > 0;
    if (this.isSaved) this.start();
  }

  /** Call it before a batch is written. */
  count(batch: WriteBatch): void {
    for (const operation of batch) {
      if (operation.type !== 'put' || !SHORT_LIVED_FAMILIES.includes(operation.cf)) continue;
      const { cf, key, value } = operation;
      this.putBytes.set(cf, (this.putBytes.get(cf) ?? 0) + key.length + value.length);
    }
    if (this.estimate.count(batch)) this.start();
  }

  /** Completes after the piece that is being compacted. */
  async stop(): Promise<void> {
    this.stopping.abort();
    await this.running;
    await this.save();
  }

  private start(): void {
    this.hasNewGarbage = true;
    // Errors are ignored: the compactor was stopped, or the disk has failed, which the next write reports.
    this.running ??= this.run()
      .catch(() => undefined)
      .finally(() => (this.running = undefined));
  }

  private async run(): Promise<void> {
    const { families } = this.estimate;
    while (this.hasNewGarbage) {
      this.hasNewGarbage = false;
      const before = new Map([...families].map(([cf, { bytes }]) => [cf, bytes]));
      this.putBytes.clear();
      await this.pause(this.delayMs);
      this.estimate.forgetSamples();
      await this.save();
      for (const cf of COLUMN_FAMILIES) if (await this.isDue(cf, before.get(cf) ?? 0)) await this.compact(cf);
    }
  }

  private async isDue(cf: string, bytesBefore: number): Promise<boolean> {
    const garbage = this.estimate.families.get(cf);
    if (garbage === undefined) return false;
    const isBusy = garbage.bytes - bytesBefore + (this.putBytes.get(cf) ?? 0) >= GARBAGE_BYTES_MIN / 8;
    // The puts may end without another delete, so look again after the next pause.
    this.hasNewGarbage ||= isBusy;
    if (garbage.bytes < (isBusy ? BUSY_GARBAGE_BYTES_MIN : GARBAGE_BYTES_MIN)) return false;
    return (
      (await this.database.approximateSize(...rangeOf(cf, garbage))) <= garbage.bytes * COST_FACTOR_MAX + PIECE_BYTES
    );
  }

  private async compact(cf: string): Promise<void> {
    const garbage = this.estimate.families.get(cf)!;
    this.estimate.families.delete(cf);
    this.compacting = [cf, garbage];
    // A compaction keeps the values that an open snapshot can read.
    await this.untilReadersEnd();
    // LevelDB chooses the levels to compact before it flushes its memtables, and so would miss their tables. An empty
    // range flushes them first.
    await this.writer.compactRange(NO_KEY, NO_KEY);
    const [first, end] = rangeOf(cf, garbage);
    for (let start = first; compareBytes(start, end) < 0;) {
      const next = await this.endOfPiece(start, end);
      // The guard must hold the newest tables before they are compacted.
      await this.checkTables();
      const begun = performance.now();
      await this.writer.compactRange(start, next);
      // Leave time to LevelDB's own compactions: if they fall behind, LevelDB stalls writes. The pause has a limit,
      // because one call can last as long as heavy writes do. LevelDB repeats it for each new table of level 0.
      await this.pause(Math.min(performance.now() - begun, this.delayMs));
      start = next;
    }
    // LevelDB deletes a table that was still being read only after its next compaction. An empty range is enough.
    await this.untilReadersEnd();
    await this.writer.compactRange(NO_KEY, NO_KEY);
    this.compacting = undefined;
    await this.save();
  }

  /** Waits for the readers that are open now. */
  private async untilReadersEnd(): Promise<void> {
    const isAnyOpen = await this.writer.watchReaders();
    while (isAnyOpen()) await this.pause(this.delayMs / 10);
  }

  /** Finds, by bisection, a key after `start` up to which the files have about `PIECE_BYTES`. */
  private async endOfPiece(start: Uint8Array, end: Uint8Array): Promise<Uint8Array> {
    let [low, high] = [start, end];
    for (let key: Uint8Array | undefined = end; key !== undefined; key = keyBetween(low, high)) {
      const bytes = await this.database.approximateSize(start, key);
      if (bytes > PIECE_BYTES) high = key;
      else if (key === end || bytes >= PIECE_BYTES / 2) return key;
      else low = key;
    }
    return high;
  }

  private pause(ms: number): Promise<void> {
    return sleep(ms, undefined, { ref: false, signal: this.stopping.signal });
  }

  private async save(): Promise<void> {
    const records = [...this.estimate.families, ...(this.compacting ? [this.compacting] : [])]
      .filter(([, { bytes }]) => bytes >= GARBAGE_BYTES_MIN)
      .map(([cf, { first, last, bytes }]) => `${cf} ${hexOf(first)} ${hexOf(last)} ${bytes}\n`);
    if (records.length === 0 && !this.isSaved) return;
    this.isSaved = records.length > 0;
    await (this.isSaved ? writeFile(this.file, records.join('')) : rm(this.file)).catch(() => undefined);
  }
}

/** @throws TypeKVError `DiskError` */
function valueBytes(database: Database, key: Uint8Array): number {
  try {
    return database.getSync(key, UNCACHED)?.length ?? 0;
  } catch (error) {
    throw levelError('cannot read', error);
  }
}

function readGarbage(file: string): [string, Garbage][] {
  try {
    return [...readFileSync(file, 'latin1').matchAll(/^(\w+) ([\da-f]*) ([\da-f]*) (\d+)\n/gm)]
      .filter(([, cf]) => COLUMN_FAMILIES.some((known) => known === cf))
      .map(([, cf, first, last, bytes]) => [
        cf!,
        { first: Buffer.from(first!, 'hex'), last: Buffer.from(last!, 'hex'), bytes: Number(bytes) },
      ]);
  } catch {
    return [];
  }
}

/** The range of LevelDB's keys that contains the garbage. */
function rangeOf(cf: string, { first, last }: Garbage): [start: Uint8Array, end: Uint8Array] {
  return [encodeColumnFamilyKey(cf, first), encodeColumnFamilyKey(cf, Uint8Array.of(...last, 0))];
}

/** Bisection looks at this many bytes of a key. Keys that differ only later end up in one piece. */
const BISECTED_BYTES = 64;

/** The key halfway between two keys; `undefined` if they are too close. */
function keyBetween(low: Uint8Array, high: Uint8Array): Uint8Array | undefined {
  const digits = 2 * BISECTED_BYTES;
  const numberOf = (key: Uint8Array): bigint => BigInt(`0x${hexOf(key).slice(0, digits).padEnd(digits, '0')}`);
  const middle = (numberOf(low) + numberOf(high)) / 2n;
  return middle === numberOf(low) ? undefined : Buffer.from(middle.toString(16).padStart(digits, '0'), 'hex');
}

function hexOf(key: Uint8Array): string {
  return Buffer.from(key).toString('hex');
}
