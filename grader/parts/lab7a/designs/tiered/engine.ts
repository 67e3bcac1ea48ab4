/**
 * Size-tiered sorted runs without a manifest: the names of the files say which ones count.
 *
 * Batches go to `log-N` and to the memtable. A flush turns the memtable into `run-N-N`, and a merge turns neighbouring
 * runs into one that spans all their numbers. The commit point of both is the renaming of the new run: from then on,
 * recovery ignores each log and each run within its span. `open` and `close` flush, so they leave nothing but runs.
 */
import { copyBytes } from '#kit/bytes';
import { encodeColumnFamilyKey } from '#kit/codec/column-family-key';
import type { EngineOptions, FileInfo, Files } from '#kit/design/files';
import { OrderedMap } from '#kit/design/ordered-map';
import type { WriteBatch } from '#kit/engine';
import { type BackendView, type EngineBackend, ignoreError } from '#kit/engines/engine-backend';
import { TypeKVError } from '#kit/errors';

import { type Layer, type Stored, lookUp, mergeLayers, openCursor, readValue } from './layers';
import { type Change, Log, replay } from './log';
import { INDEX_ENTRY_BYTES, Run, SequentialReader, type Span } from './run';

/** So many runs of similar size are merged. */
const MERGE_WIDTH = 4;
/** Less garbage than this is not worth a flush. */
const SLACK_BYTES = 2048;
const MAX_BUFFER_BYTES = 65_536;

export function createEngine(files: Files, options: EngineOptions): EngineBackend {
  return new TieredEngine(files, options.memoryBytes);
}

class TieredEngine implements EngineBackend {
  #log: Log | undefined;
  #memtable = OrderedMap.empty<Uint8Array | null>();
  /** The size of the values in the memtable. */
  #memtableBytes = 0;
  /** The newest comes first. */
  #runs: readonly Run[] = [];
  /** The size that a merge of everything would have. */
  #liveBytes = 0;
  /** The runs of each open snapshot. */
  readonly #pins = new Set<{ readonly runs: readonly Run[] }>();
  /** Merged runs whose files still exist. */
  readonly #retired = new Set<Run>();
  #queue: Promise<unknown> = Promise.resolve();
  #isOpen = false;
  #hasFailed = false;

  constructor(
    private readonly files: Files,
    private readonly memoryBytes: number,
  ) {}

  async open(): Promise<void> {
    // The name of a new run must be durable before the files that it replaces are removed.
    await this.files.syncDirectory();
    const listing = await this.files.list();
    this.#runs = await loadRuns(this.files, listing);
    this.#retired.clear();
    this.#resetMemtable();
    this.#liveBytes = 0;
    for (const [key, stored] of mergeLayers(this.#layers())) this.#liveBytes += sizeInRun(key, stored);

    const log = listing.find(({ name }) => name === `log-${this.#logNumber()}`);
    for (const file of listing)
      if (file !== log && !this.#runs.some(({ name }) => name === file.name)) await this.files.remove(file.name);
    await this.files.syncDirectory();
    if (log !== undefined) {
      this.#log = new Log(this.files, log.name, log.size);
      for await (const changes of replay(this.files, log)) this.#apply(changes);
      await this.#flush();
      await this.#compact();
    }
    this.#isOpen = true;
  }

  write(batch: WriteBatch, sync: boolean): Promise<void> {
    const changes = batch.map((operation): Change => {
      const key = encodeColumnFamilyKey(operation.cf, operation.key);
      return [key, operation.type === 'put' ? copyBytes(operation.value) : null];
    });
    return this.#enqueue(async () => {
      this.#log ??= await Log.create(this.files, `log-${this.#logNumber()}`);
      await this.#log.append(changes, sync);
      this.#apply(changes);
      const hasMuchGarbage = this.#log.size + totalSize(this.#runs) > 2 * this.#liveBytes + SLACK_BYTES;
      if (this.#memtableBytes < this.memoryBytes && !hasMuchGarbage) return;
      await this.#flush();
      await this.#compact();
    });
  }

  view(): BackendView {
    const layers = this.#layers();
    const pin = { runs: this.#runs };
    this.#pins.add(pin);
    return {
      get: (cf, key) => {
        const stored = lookUp(layers, encodeColumnFamilyKey(cf, key));
        return stored && readValue(stored);
      },
      cursor: (cf, range) => openCursor(layers, cf, range),
      close: () => {
        this.#pins.delete(pin);
        if (this.#retired.size > 0) ignoreError(this.#enqueue(() => this.#removeRetired()));
      },
    };
  }

  async close(): Promise<void> {
    if (!this.#isOpen) return;
    await this.#enqueue(async () => {
      await this.#flush();
      await this.#compact();
    });
  }

  /** Runs changes of files one at a time. After a failure the state of the disk is unknown, so no other one runs. */
  #enqueue(change: () => Promise<void>): Promise<void> {
    const result = this.#queue.then(() => {
      if (this.#hasFailed) throw new TypeKVError('DiskError', 'an earlier change has failed: open the engine again');
      return change();
    });
    this.#queue = result.catch(() => (this.#hasFailed = true));
    return result;
  }

  #layers(): Layer[] {
    return [this.#memtable, ...this.#runs.map((run) => run.index)];
  }

  #logNumber(): number {
    return (this.#runs[0]?.span.last ?? 0) + 1;
  }

  #apply(changes: readonly Change[]): void {
    for (const [key, value] of changes) {
      this.#liveBytes += sizeInRun(key, value) - sizeInRun(key, lookUp(this.#layers(), key));
      this.#memtableBytes += (value?.length ?? 0) - (this.#memtable.get(key)?.length ?? 0);
      this.#memtable = this.#memtable.set(key, value);
    }
  }

  #resetMemtable(): void {
    this.#log = undefined;
    this.#memtable = OrderedMap.empty();
    this.#memtableBytes = 0;
  }

  /** Replaces the log with a run, which uses up the number of the log. */
  async #flush(): Promise<void> {
    const log = this.#log;
    if (log === undefined) return;
    const number = this.#logNumber();
    const run = await this.#writeRun({ first: number, last: number }, [this.#memtable], this.#runs);
    this.#runs = [run, ...this.#runs];
    this.#resetMemtable();
    await this.files.remove(log.name);
  }

  /** Merges all runs if a third of their bytes is garbage, and otherwise the newest ones if their sizes are similar. */
  async #compact(): Promise<void> {
    const runs = this.#runs;
    if (runs.length < 2) return;
    if (totalSize(runs) > 1.5 * this.#liveBytes) return this.#merge(runs.length);
    let count = 1;
    while (count < runs.length && runs[count]!.size <= 1.2 * totalSize(runs.slice(0, count))) count++;
    if (count >= MERGE_WIDTH) await this.#merge(count);
  }

  /** Merges the newest `count` runs. */
  async #merge(count: number): Promise<void> {
    const inputs = this.#runs.slice(0, count);
    const older = this.#runs.slice(count);
    const span = { first: inputs.at(-1)!.span.first, last: inputs[0]!.span.last };
    const layers = inputs.map((run) => run.index);
    this.#runs = [await this.#writeRun(span, layers, older), ...older];
    for (const run of inputs) this.#retired.add(run);
    await this.#removeRetired();
  }

  /** A tombstone is kept only if it hides a value in the `older` runs. */
  #writeRun(span: Span, layers: readonly Layer[], older: readonly Run[]): Promise<Run> {
    const bufferBytes = Math.min(MAX_BUFFER_BYTES, Math.ceil(this.memoryBytes / (layers.length + 1)));
    const reader = new SequentialReader(bufferBytes);
    const below = older.map((run) => run.index);
    async function* entries(): AsyncGenerator<Change> {
      for (const [key, stored] of mergeLayers(layers)) {
        if (stored !== null) yield [key, 'run' in stored ? await reader.read(stored) : stored];
        else if (lookUp(below, key) !== undefined) yield [key, null];
      }
    }
    return Run.write(this.files, span, entries(), bufferBytes);
  }

  async #removeRetired(): Promise<void> {
    for (const run of this.#retired) {
      if ([...this.#pins].some((pin) => pin.runs.includes(run))) continue;
      await this.files.remove(run.name);
      this.#retired.delete(run);
    }
  }
}

/** Loads the runs that are not within the span of another one, the newest first. */
async function loadRuns(files: Files, listing: readonly FileInfo[]): Promise<Run[]> {
  const found = listing.flatMap(({ name, size }) => {
    const match = /^run-(\d+)-(\d+)$/.exec(name);
    return match === null ? [] : [{ first: Number(match[1]), last: Number(match[2]), size }];
  });
  found.sort((left, right) => left.first - right.first || right.last - left.last);
  const runs: Run[] = [];
  for (const { first, last, size } of found)
    if (last > (runs[0]?.span.last ?? 0)) runs.unshift(await Run.load(files, { first, last }, size));
  return runs;
}

function sizeInRun(key: Uint8Array, stored: Stored | null | undefined): number {
  return stored ? INDEX_ENTRY_BYTES + key.length + stored.length : 0;
}

function totalSize(runs: readonly Run[]): number {
  return runs.reduce((sum, run) => sum + run.size, 0);
}
