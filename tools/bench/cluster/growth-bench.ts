/** Measures the memory and the disk of real stores under overwrites with large values, and after all is deleted. */
import { randomBytes } from 'node:crypto';
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { storeProgram } from '#operations/store-program';
import { connect, type Database, OutcomeUnknown, Unavailable } from '#server/connect/connect';
import { freePorts } from '#server/supervisor/free-ports';
import { LocalCluster } from '#server/supervisor/local-cluster';

const STORES = 3;
const WRITERS = 4;
const VALUE_BYTES = 1024 * 1024;
const KEYS = Array.from({ length: 64 }, (_, i) => `key ${i}`);

const SAMPLE_MS = 250;

/** The time between the deletion and the last measurement. */
const SHRINKING_MS = 20_000;

/** Each size is that of the largest store. */
export interface GrowthFigures {
  readonly puts: number;
  /** The puts that were not acknowledged. */
  readonly failures: number;
  /** Resident memory, including the files that LevelDB maps. */
  readonly peakMemoryBytes: number;
  readonly peakDiskBytes: number;
  readonly finalDiskBytes: number;
}

/** One run. All data is in a temporary directory, which `cleanUp` removes. */
export class GrowthBench {
  private readonly directory = mkdtempSync(join(tmpdir(), 'typekv-bench-'));
  private readonly ending = new AbortController();
  private readonly figures = { puts: 0, failures: 0, peakMemoryBytes: 0, peakDiskBytes: 0, finalDiskBytes: 0 };
  private running: Promise<unknown> | undefined;

  /** @param seconds the duration of the overwrites */
  run(seconds: number): Promise<GrowthFigures> {
    return (this.running = this.withCluster(seconds));
  }

  /** Stops all processes and removes the data. It also aborts an unfinished run. */
  async cleanUp(): Promise<void> {
    this.ending.abort();
    await this.running?.catch(() => undefined);
    rmSync(this.directory, { recursive: true, force: true });
  }

  private async withCluster(seconds: number): Promise<GrowthFigures> {
    const { directory } = this;
    const basePort = await freePorts(STORES);
    const cluster = new LocalCluster({ directory, stores: STORES, basePort, program: storeProgram('reference') });
    try {
      await cluster.start();
      const database = await connect({ directory });
      await this.measure(cluster, database, seconds).finally(() => database.close());
      return this.figures;
    } finally {
      await cluster.stop();
    }
  }

  private async measure(cluster: LocalCluster, database: Database, seconds: number): Promise<void> {
    const until = performance.now() + seconds * 1_000;
    const writers = Array.from({ length: WRITERS }, () => this.overwrite(database, until));
    await Promise.all([...writers, this.sample(cluster, until)]);
    for (const key of KEYS) await database.raw.delete(key);
    await this.sample(cluster, performance.now() + SHRINKING_MS);
  }

  private async overwrite({ raw }: Database, until: number): Promise<void> {
    // Random bytes, so that LevelDB cannot compress them.
    const value = randomBytes(VALUE_BYTES);
    for (let next = Math.floor(Math.random() * KEYS.length); performance.now() < until; next++) {
      this.ending.signal.throwIfAborted();
      try {
        await raw.put(KEYS[next % KEYS.length]!, value);
        this.figures.puts++;
      } catch (error) {
        if (!(error instanceof Unavailable || error instanceof OutcomeUnknown)) throw error;
        this.figures.failures++;
      }
    }
  }

  private async sample(cluster: LocalCluster, until: number): Promise<void> {
    const { figures, directory, ending } = this;
    const ids = [...cluster.addresses.keys()];
    while (performance.now() < until) {
      await sleep(SAMPLE_MS, undefined, { signal: ending.signal });
      for (const inspection of await Promise.all(ids.map((id) => cluster.inspect(id))))
        figures.peakMemoryBytes = Math.max(figures.peakMemoryBytes, inspection?.metrics.memoryBytes ?? 0);
      figures.finalDiskBytes = Math.max(...ids.map((id) => folderBytes(join(directory, `store-${id}`))));
      figures.peakDiskBytes = Math.max(figures.peakDiskBytes, figures.finalDiskBytes);
    }
  }
}

function folderBytes(folder: string): number {
  const bytesOf = (name: string): number => statSync(join(folder, name), { throwIfNoEntry: false })?.size ?? 0;
  return readdirSync(folder).reduce((sum, name) => sum + bytesOf(name), 0);
}
