import { createHash } from 'node:crypto';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';

import { SolutionError } from '#harness/workers/loader/solution-error';
import { bytesOf, equalBytes } from '#kit/bytes';
import type { Engine, EngineSnapshot, PutOperation } from '#kit/engine';
import type { DiskEngine } from '#server/engines/disk-engine';
import { listEntries } from '#server/system/list-files';

export const VALUE_BYTES = 100;
const BATCH_KEYS = 100;
const WRITERS = 16;
const SHORT_SCAN_KEYS = 20;
/** A prime that divides no number of keys. Its multiples visit every key once, in a scattered order. */
const STRIDE = 104_729;
/** So many different values that no block of a file has the same one twice: compression gains nothing. */
const VALUES = 1_009;

export interface Figure {
  readonly what: string;
  readonly value: number;
  readonly unit: 'µs' | 'ms' | 'MB';
}

export interface WorkloadOptions {
  readonly engine: DiskEngine;
  /** The name of the engine in errors. */
  readonly title: string;
  /** An empty folder. */
  readonly directory: string;
  /** A multiple of 1,000. */
  readonly keys: number;
}

/** Writes keys, opens the engine again, and reads them. It checks every result, because a wrong engine can be fast. */
export class EngineWorkload {
  private readonly figures: Figure[] = [];
  private readonly values = Array.from({ length: VALUES }, (_, i) => noise(i));
  private engine: Engine | undefined;
  private isStopped = false;

  constructor(private readonly options: WorkloadOptions) {}

  /** @throws SolutionError if the engine fails, or returns wrong data */
  async run(): Promise<readonly Figure[]> {
    try {
      await this.open();
      await this.write();
      await this.engine!.close();
      const began = performance.now();
      await this.open();
      const openMs = performance.now() - began;
      await this.read();
      await this.engine!.close();
      return [
        ...this.figures,
        { what: 'open', value: openMs, unit: 'ms' },
        { what: 'files', value: bytesIn(this.options.directory) / 1e6, unit: 'MB' },
      ];
    } catch (error) {
      const { name, message, stack } = error as Error;
      const isClear = ['SolutionError', 'TypeKVError'].includes(name);
      throw new SolutionError(`The benchmark of ${this.options.title} failed: ${isClear ? message : stack}`);
    }
  }

  /** Closes the engine, so that its folder can be removed. */
  async stop(): Promise<void> {
    this.isStopped = true;
    await this.engine?.close().catch(() => undefined);
  }

  private async open(): Promise<void> {
    if (this.isStopped) return;
    this.engine = this.options.engine.make({ directory: this.options.directory });
    await this.engine.open();
  }

  private async write(): Promise<void> {
    const write = (first: number, length: number): Promise<void> =>
      this.engine!.write(
        Array.from({ length }, (_, i) => this.put(this.scattered(first + i))),
        { sync: true },
      );
    const { keys } = this.options;
    await this.time(`put, in synced batches of ${BATCH_KEYS}`, keys / BATCH_KEYS, BATCH_KEYS, (i) =>
      write(i * BATCH_KEYS, BATCH_KEYS),
    );
    await this.time('synced put, 1 writer', keys / 500, 1, (i) => write(i, 1));
    await this.time(`synced put, ${WRITERS} writers`, keys / 1_000, WRITERS, (i) =>
      Promise.all(Array.from({ length: WRITERS }, (_, writer) => write(i * WRITERS + writer, 1))),
    );
  }

  private async read(): Promise<void> {
    const { keys } = this.options;
    await this.time('get, with its snapshot', keys / 10, 1, (i) => this.get(this.scattered(i)));
    await this.time('get of a missing key', keys / 10, 1, (i) => this.getMissing(this.scattered(i)));
    await this.time(`scan of ${SHORT_SCAN_KEYS} entries`, keys / 100, 1, (i) =>
      this.scan(this.scattered(i) % (keys - SHORT_SCAN_KEYS), SHORT_SCAN_KEYS),
    );
    await this.time('entry of a long scan', 1, keys, () => this.scan(0, keys));
  }

  /** Runs the steps one after the other, and records the elapsed time per operation. */
  private async time(
    what: string,
    steps: number,
    operationsPerStep: number,
    step: (index: number) => Promise<unknown>,
  ): Promise<void> {
    const began = performance.now();
    for (let i = 0; i < steps; i++) {
      await step(i);
      // An engine that answers from memory never lets Node see a Ctrl-C.
      if (i % 1_000 === 0) await setImmediate();
    }
    this.figures.push({ what, value: ((performance.now() - began) * 1_000) / (steps * operationsPerStep), unit: 'µs' });
  }

  private get(index: number): Promise<void> {
    const { cf, key, value } = this.put(index);
    return this.withSnapshot(async (snapshot) => {
      const found = await snapshot.get(cf, key);
      if (found === undefined || !equalBytes(found, value))
        throw new SolutionError(`a get of "${keyText(index)}" did not return the value that was written.`);
    });
  }

  private getMissing(index: number): Promise<void> {
    const key = `${keyText(index)}?`;
    return this.withSnapshot(async (snapshot) => {
      if ((await snapshot.get('default', bytesOf(key))) !== undefined)
        throw new SolutionError(`a get of "${key}" returned a value, but this key was never written.`);
    });
  }

  private scan(first: number, count: number): Promise<void> {
    return this.withSnapshot(async (snapshot) => {
      const entries = snapshot.iterator('default', { start: bytesOf(keyText(first)), expected: count });
      for (let index = first; index < first + count; index++) {
        const entry = await entries.next();
        if (entry === undefined || !equalBytes(entry.value, this.values[index % VALUES]!))
          throw new SolutionError(`a scan did not return the value of "${keyText(index)}" at its place.`);
      }
    });
  }

  private async withSnapshot(read: (snapshot: EngineSnapshot) => Promise<void>): Promise<void> {
    const snapshot = this.engine!.snapshot();
    try {
      await read(snapshot);
    } finally {
      snapshot.close();
    }
  }

  private put(index: number): PutOperation {
    return { type: 'put', cf: 'default', key: bytesOf(keyText(index)), value: this.values[index % VALUES]! };
  }

  private scattered(step: number): number {
    return (step * STRIDE) % this.options.keys;
  }
}

function keyText(index: number): string {
  return `key ${String(index).padStart(12, '0')}`;
}

function noise(seed: number): Uint8Array {
  return new Uint8Array(createHash('shake256', { outputLength: VALUE_BYTES }).update(String(seed)).digest());
}

function bytesIn(folder: string): number {
  const sizes = listEntries(folder).map((entry) =>
    entry.isDirectory() ? bytesIn(join(folder, entry.name)) : statSync(join(folder, entry.name)).size,
  );
  return sizes.reduce((sum, size) => sum + size, 0);
}
