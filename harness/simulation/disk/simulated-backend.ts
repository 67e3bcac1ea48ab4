import { copyBytes, keyId } from '#kit/bytes';
import { columnFamilyIndex } from '#kit/column-family-index';
import type { IteratorRange, KeyValue, WriteBatch } from '#kit/engine';
import type { BackendCursor, BackendView, EngineBackend } from '#kit/engines/engine-backend';
import type { MemTree } from '#kit/engines/mem-tree';
import { RunningHash } from '#harness/trace/hash';
import { type Printers, printBatch } from '#harness/trace/printers';
import { END_OF_RANGE, type EventData, type EventKind } from '#harness/trace/vocabulary';
import type { SimulatedDisk } from './disk';
import type { DiskTiming } from './disk-timing';
import type { Incarnation } from '#harness/simulation/incarnation';
import { ownBatch } from '#harness/simulation/own-data';

type EntryFields = Pick<EventData['next'], 'record' | 'stored'>;

/** One incarnation's access to the store's disk. Every operation takes virtual time and is recorded in the trace. */
export class SimulatedBackend implements EngineBackend {
  /** When the last write ends, in virtual microseconds. */
  private busyUntil = 0;
  /** By column family and key. It stays empty unless the run keeps its events. */
  private readonly described = new Map<string, { version: Uint8Array | undefined; fields: EntryFields }>();

  constructor(
    private readonly incarnation: Incarnation,
    private readonly disk: SimulatedDisk,
    private readonly timing: DiskTiming,
  ) {}

  private get printers(): Printers {
    return this.incarnation.simulation.printers;
  }

  open(): Promise<void> {
    return this.incarnation.later(this.timing.latency('read'), () => undefined);
  }

  write(batch: WriteBatch, sync: boolean): Promise<void> {
    const own = ownBatch(batch);
    for (const { cf } of own) columnFamilyIndex(cf);
    const begun = this.disk.begin(own);
    const { number } = begun;
    const { simulation } = this.incarnation;
    this.record('write', { number, sync, digest: digestBatch(begun.batch) }, () => {
      const facts = this.printers.batch(begun.batch);
      const lines = simulation.changes?.batchLines(batch) ?? simulation.runningLine();
      return { operations: printBatch(facts), batch: facts, ...lines };
    });
    const completed = simulation.earlyAnswers?.write(this.incarnation.actor);
    const complete = (): void => {
      completed?.();
      this.disk.complete(begun, sync);
      this.record('written', { number });
    };
    const subject = this.incarnation.operation(
      () => `write ${number} is complete: ${printBatch(this.printers.batch(begun.batch))}`,
    );
    const wait = { kind: 'disk write', name: sync ? 'synced' : 'unsynced' } as const;
    const latency = this.timing.latency(sync ? 'sync' : 'write');
    this.busyUntil = Math.max(simulation.now + latency, this.disk.keepsOrder ? this.busyUntil : 0);
    return this.incarnation.later(this.busyUntil - simulation.now, complete, subject, wait);
  }

  view(): BackendView {
    const { tree } = this.disk;
    return {
      get: (cf, key) => this.get(tree, cf, key),
      cursor: (cf, range) => this.cursor(tree, cf, range),
      close: () => undefined,
    };
  }

  private get(tree: MemTree, cf: string, key: Uint8Array): Promise<Uint8Array | undefined> {
    const value = tree.get(cf, key);
    this.record('get', { cf, key: copyBytes(key), found: value !== undefined }, () => ({
      record: value === undefined ? `${this.printers.key(cf, key)}: nothing` : this.printers.record(cf, key, value),
      stored: this.printers.recordFacts(cf, key, value),
      ...this.incarnation.simulation.runningLine(),
    }));
    return this.read(cf, value);
  }

  private cursor(tree: MemTree, cf: string, range: IteratorRange): BackendCursor {
    const cursor = tree.cursor(cf, range);
    const next = (): Promise<KeyValue | undefined> => {
      const entry = cursor.next();
      this.record('next', { cf, key: entry === undefined ? END_OF_RANGE : copyBytes(entry.key) }, () => ({
        ...(entry === undefined ? { record: `${cf}: no more`, stored: undefined } : this.describe(tree, cf, entry)),
        ...this.incarnation.simulation.runningLine(),
      }));
      return this.read(cf, entry);
    };
    return { next, close: () => undefined };
  }

  /** Describing an entry costs more than reading it, and a wasteful search reads the same entries again and again. */
  private describe(tree: MemTree, cf: string, { key, value }: KeyValue): EntryFields {
    const [id, version] = [`${cf} ${keyId(key)}`, tree.shared(cf, key)];
    const known = this.described.get(id);
    if (known !== undefined && known.version === version) return known.fields;
    const fields = { record: this.printers.record(cf, key, value), stored: this.printers.recordFacts(cf, key, value) };
    this.described.set(id, { version, fields });
    return fields;
  }

  private read<Result>(cf: string, result: Result): Promise<Result> {
    return this.incarnation.later(this.timing.latency('read'), () => result, undefined, {
      kind: 'disk read',
      name: cf,
    });
  }

  close(): void {
    // There is nothing to release: the data stays on the simulated disk.
  }

  private record<Kind extends EventKind>(
    kind: Kind,
    data: EventData[Kind],
    more?: () => Partial<EventData[Kind]>,
  ): void {
    this.incarnation.simulation.record(this.incarnation.actor, kind, data, more);
  }
}

function digestBatch(batch: WriteBatch): number {
  const hash = new RunningHash();
  for (const operation of batch) {
    hash.addText(operation.cf);
    hash.addBytes(operation.key);
    if (operation.type === 'put') hash.addBytes(operation.value);
  }
  return hash.shortDigest();
}
