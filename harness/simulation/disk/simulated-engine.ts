import type { Engine, EngineIterator, EngineSnapshot, WriteBatch, WriteOptions } from '#kit/engine';
import { CheckedEngine } from '#kit/engines/checked-engine';
import type { MemTree } from '#kit/engines/mem-tree';
import type { SimulatedDisk } from './disk';
import type { DiskTiming } from './disk-timing';
import { describeThrown, stackOf } from '#harness/simulation/failure-from';
import type { Incarnation } from '#harness/simulation/incarnation';
import { ownBytes, ownRange, ownText } from '#harness/simulation/own-data';
import { PeekedReader, answerPeek } from './peek';
import type { Diagnosis } from '#harness/verdict/cause';
import { SimulatedBackend } from './simulated-backend';

/** Snapshots and iterators that were opened and not closed. */
export interface OpenHandles {
  readonly snapshots: number;
  readonly iterators: number;
  /** The stack that opened the first of the snapshots; `undefined` if the run does not keep events. */
  readonly snapshotSite?: Error | undefined;
  /** The same for the iterators. */
  readonly iteratorSite?: Error | undefined;
}

/**
 * A suffix for a failure message that shows where a leaked reader was opened. Empty if that is unknown.
 * @param site an error that was created when the reader was opened, for its stack
 */
export function openedAt(site: Error | undefined): string {
  if (site === undefined) return '';
  return ` A reader was opened here and not closed:\n${describeThrown(site).split('\n').slice(1).join('\n')}`;
}

export function leak(kind: 'open reader' | 'open iterator', site: Error | undefined): Diagnosis {
  return { cause: { kind }, stack: site && stackOf(site) };
}

/** The stacks that opened a snapshot and its open iterators. */
interface Sites {
  readonly snapshot: Error;
  readonly iterators: Set<Error>;
}

/**
 * The engine of one incarnation of a store. The store may crash in the middle of any call. After that, no call has an
 * effect, and none is ever answered.
 */
export class SimulatedEngine implements Engine {
  private readonly engine: CheckedEngine;
  private readers = 0;
  /** The sites of each open reader. Empty if the run does not keep events. */
  private readonly sites = new Map<number, Sites>();

  constructor(
    readonly incarnation: Incarnation,
    readonly disk: SimulatedDisk,
    timing: DiskTiming,
  ) {
    this.engine = new CheckedEngine(new SimulatedBackend(incarnation, disk, timing));
  }

  open(): Promise<void> {
    return this.incarnation.call(() => this.engine.open());
  }

  close(): Promise<void> {
    return this.incarnation.call(() => this.engine.close());
  }

  write(batch: WriteBatch, { sync }: WriteOptions): Promise<void> {
    return this.incarnation.call(() => this.engine.write(batch, { sync: Boolean(sync) }));
  }

  snapshot(): EngineSnapshot {
    answerPeek(this.disk);
    const opened = this.incarnation.callNow(() => this.engine.snapshot());
    const reader = ++this.readers;
    this.note(reader, true);
    if (this.incarnation.simulation.trace.keepsEvents)
      this.sites.set(reader, { snapshot: new Error(), iterators: new Set() });
    const snapshot = snapshotOf(this.incarnation, opened, this.disk.tree, this.sites.get(reader)?.iterators, () => {
      this.note(reader, false);
      this.sites.delete(reader);
    });
    this.incarnation.countCall();
    return snapshot;
  }

  private note(reader: number, opened: boolean): void {
    const { simulation, actor } = this.incarnation;
    simulation.note(actor, 'reader', () => ({ reader, opened, ...simulation.callerOfInterface() }));
  }

  /** The snapshots and iterators that are still open. An idle store must have none. */
  openHandles(): OpenHandles {
    const sites = [...this.sites.values()];
    const [iteratorSite] = sites.flatMap(({ iterators }) => [...iterators]);
    return { ...this.engine.openHandles(), snapshotSite: sites[0]?.snapshot, iteratorSite };
  }

  /**
   * The object for the store's code. It has only the methods of `Engine`, so that the code cannot reach the simulation.
   */
  facade(): Engine {
    return Object.freeze<Engine>({
      open: () => this.open(),
      close: () => this.close(),
      write: (batch, options) => this.write(batch, options),
      snapshot: () => this.snapshot(),
    });
  }
}

/** @param sites receives the stacks that opened the iterators, while they are open */
function snapshotOf(
  incarnation: Incarnation,
  snapshot: EngineSnapshot,
  tree: MemTree,
  sites: Set<Error> | undefined,
  closed: () => void,
): EngineSnapshot {
  return Object.freeze<EngineSnapshot>({
    get: (cf, key) => incarnation.call(() => snapshot.get(ownText(cf), ownBytes(key))),
    iterator: (cf, range) => {
      answerPeek(new PeekedReader(tree, range));
      const iterator = iteratorOf(
        incarnation,
        incarnation.callNow(() => snapshot.iterator(ownText(cf), ownRange(range))),
        sites,
      );
      incarnation.countCall();
      return iterator;
    },
    close: () => {
      snapshot.close();
      closed();
    },
  });
}

function iteratorOf(incarnation: Incarnation, iterator: EngineIterator, sites: Set<Error> | undefined): EngineIterator {
  const site = sites && new Error();
  sites?.add(site!);
  return Object.freeze<EngineIterator>({
    next: () => incarnation.call(() => iterator.next()),
    close: () => {
      iterator.close();
      sites?.delete(site!);
    },
  });
}
