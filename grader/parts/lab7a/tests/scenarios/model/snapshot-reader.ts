/** Reads one snapshot, and collects what it shows. The caller checks that against the history. */
import { compareBytes, copyBytes, equalBytes } from '#kit/bytes';
import { COLUMN_FAMILIES, type ColumnFamily } from '#kit/column-family';
import type { EngineIterator, EngineSnapshot } from '#kit/engine';
import type { Draws } from '#grader/parts/scenarios/draws';
import { check, printValue } from '#harness/scenario/check';
import { alwaysUnsafe } from '#harness/verdict/cause';

import { isSameValue } from '../explain-state';
import { INVALID_BATCH_VALUE, type Key, type Value, printKey } from './shape';

export interface Scan {
  readonly iterator: EngineIterator;
  readonly cf: ColumnFamily;
  readonly what: string;
  /** The keys of the range that the scan has not passed yet, the next one last. */
  readonly due: Key[];
}

/** The caller owns the bytes that it has passed or received, and may change them. */
export function scribble(...buffers: (Uint8Array | undefined)[]): void {
  for (const bytes of buffers) bytes?.fill(0x21);
}

export class SnapshotReader {
  readonly seen = new Map<Key, Value>();
  isClosed = false;
  private readonly sources = new Map<Key, string>();

  /** @param tolerate throws the error of a read again, unless the read may fail */
  constructor(
    private readonly snapshot: EngineSnapshot,
    private readonly keys: readonly Key[],
    private readonly tolerate: (error: unknown, what: string) => void,
  ) {}

  close(): void {
    this.isClosed = true;
    this.snapshot.close();
  }

  async get(key: Key): Promise<void> {
    const got = await this.attempt('a get', () => {
      const bytes = copyBytes(key.bytes);
      const value = this.snapshot.get(key.cf, bytes);
      scribble(bytes);
      return value;
    });
    if (got !== undefined) this.see(key, got.answer, 'a get');
  }

  /** Scans up to `count` entries of each column family, in directions that `draws` chooses. */
  async scanAll(draws: Draws, count = Infinity): Promise<void> {
    for (const cf of COLUMN_FAMILIES) if (!this.isClosed) await this.advance(this.scan(cf, draws.oneIn(3)), count);
  }

  /** Begins a scan whose bounds are keys, or lie just beside them. */
  drawScan(draws: Draws): Scan {
    const { cf } = draws.oneOf(this.keys);
    const bound = (): Uint8Array | undefined => {
      const { bytes } = draws.oneOf(this.keys);
      const bounds = { none: undefined, key: bytes, after: Uint8Array.of(...bytes, 0), before: bytes.subarray(0, -1) };
      return bounds[draws.weighted({ none: 1, key: 2, after: 1, before: 1 })];
    };
    const [one, other] = [bound(), bound()];
    const swaps = one !== undefined && other !== undefined && compareBytes(one, other) > 0;
    return this.scan(cf, draws.oneIn(2), ...(swaps ? [other, one] : [one, other]));
  }

  private scan(cf: ColumnFamily, isDescending: boolean, start?: Uint8Array, end?: Uint8Array): Scan {
    const isInRange = ({ bytes }: Key): boolean =>
      (start === undefined || compareBytes(bytes, start) >= 0) && (end === undefined || compareBytes(bytes, end) < 0);
    const due = this.keys.filter((key) => key.cf === cf && isInRange(key));
    // The hint is too small, which must not end the scan.
    const expected = due.length % 3 === 0 ? 1 : undefined;
    const range = { start: start && copyBytes(start), end: end && copyBytes(end), isDescending, expected };
    const iterator = this.snapshot.iterator(cf, range);
    scribble(range.start, range.end);
    const [from, to] = [start && ` with the start ${printValue(start)}`, end && ` with the end ${printValue(end)}`];
    const what = `${isDescending ? 'a descending' : 'an ascending'} scan of ${cf}${from ?? ''}${to ?? ''}`;
    return { iterator, cf, what, due: isDescending ? due : due.toReversed() };
  }

  /** Reads up to `count` entries. Returns whether the scan has ended. */
  async advance({ iterator, cf, what, due }: Scan, count: number): Promise<boolean> {
    for (let i = 0; i < count; i++) {
      const got = await this.attempt(what, () => iterator.next());
      const entry = got?.answer;
      const at = entry === undefined ? -1 : due.findLastIndex(({ bytes }) => equalBytes(bytes, entry.key));
      const message = (): string => {
        const key = printKey({ cf, bytes: entry!.key });
        return `In ${what}, the engine returns ${key}: out of order, twice, outside the range, or never written.`;
      };
      const showsInvalidBatch = (): boolean => isSameValue(entry!.value, INVALID_BATCH_VALUE);
      check(entry === undefined || at >= 0, 'scan', message, () => ({ unsafe: !showsInvalidBatch() }));
      if (got !== undefined) for (const key of due.splice(at + 1)) this.see(key, undefined, what);
      if (entry === undefined) {
        iterator.close();
        return true;
      }
      this.see(due.pop()!, entry.value, what);
      scribble(entry.key);
    }
    return false;
  }

  /** Repeats a read once if it fails. A read that is in flight when its snapshot closes may fail, but not lie. */
  private async attempt<Answer>(what: string, read: () => Promise<Answer>): Promise<{ answer: Answer } | undefined> {
    for (let attempt = 0; attempt < 2 && !this.isClosed; attempt++)
      try {
        return { answer: await read() };
      } catch (error) {
        if (!this.isClosed) this.tolerate(error, what);
      }
    return undefined;
  }

  private see(key: Key, value: Value, source: string): void {
    const before = this.seen.get(key);
    check(
      !this.seen.has(key) || isSameValue(before, value),
      'snapshot',
      () =>
        `One snapshot gives two answers for ${printKey(key)}: ${printValue(before)} in ${this.sources.get(key)}, ` +
        `and then ${printValue(value)} in ${source}.`,
      alwaysUnsafe,
    );
    this.seen.set(key, value && copyBytes(value));
    this.sources.set(key, source);
    scribble(value);
  }
}
