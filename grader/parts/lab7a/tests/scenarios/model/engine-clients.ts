/** The clients of one open engine. They write and read concurrently, and check each answer against the history. */
import { copyBytes } from '#kit/bytes';
import type { Engine, WriteOperation } from '#kit/engine';
import { quantity } from '#kit/quantity';
import { Draws } from '#grader/parts/scenarios/draws';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { purpose } from '#harness/simulation/choices/choices';
import type { About } from '#harness/simulation/files/simulated-files';
import type { DescribeSubject } from '#harness/verdict/subject';
import { violation } from '#harness/verdict/verdict';

import { type EngineStore, allowDiskError } from '../engine-store';
import type { BatchHistory } from './batch-history';
import type { CallKinds } from './call-kinds';
import { type Change, INVALID_BATCH_VALUE, type Key, type Shape, drawValue } from './shape';
import { type Scan, SnapshotReader, scribble } from './snapshot-reader';

const ACTION = purpose('engine test: action');
const TIMING = purpose('engine test: timing of an action');
/** A run has fewer steps than this. */
export const STEPS_PER_RUN = 2048;
/** Clients 1 to 3 write. Each of the next ones keeps a snapshot, and the last one takes a new one for each read. */
const READERS = [4, 5, 6];
const FRESH_READER = 7;
const ENTRIES_PER_READ_MAX = 30;

export interface ClientsOptions {
  readonly context: ScenarioContext;
  readonly store: EngineStore;
  readonly shape: Shape;
  readonly history: BatchHistory;
  /** Clients with the same script and shape make the same choices. */
  readonly script: number;
  /** Chooses the calls of `Files` during which clients begin to act. */
  readonly moments: CallKinds;
  /** Whether the engine may throw `DiskError` now. */
  mayFail(): boolean;
}

interface OpenSnapshot {
  readonly reader: SnapshotReader;
  readonly taken: number;
  scan?: Scan;
  isBusy?: boolean;
}

interface Action {
  /** Asked at each call of `Files`. An action that is never due begins when the first batch of its step has ended. */
  isDue(about: About): boolean;
  run(): Promise<void> | void;
}

export class EngineClients {
  private readonly engine: Engine;
  private readonly incarnation: number;
  private readonly snapshots = new Map<number, OpenSnapshot>();
  private readonly readers = new Set<SnapshotReader>();
  /** The keys that the last step has written, once per batch. */
  private recent: Key[] = [];

  constructor(private readonly options: ClientsOptions) {
    this.engine = options.store.engine;
    this.incarnation = options.store.node.incarnations;
  }

  /** The code of a crashed engine can still answer from its memory, but nobody hears it. */
  private get isAlive(): boolean {
    const { node } = this.options.store;
    return node.isUp && node.incarnations === this.incarnation;
  }

  /** Client 1 writes a batch, and the others begin to act during its calls. The step waits only for the batches. */
  async step(step: number, alwaysSync = false): Promise<void> {
    const { store } = this.options;
    const running: Promise<void>[] = [];
    let waiting = this.drawActions(step);
    const start = (actions: readonly Action[]): void => {
      waiting = waiting.filter((action) => !actions.includes(action));
      // The engine is in the middle of a call, so the action begins after it.
      for (const { run } of actions) running.push(Promise.resolve().then(() => (this.isAlive ? run() : undefined)));
    };
    const { onCall } = store;
    store.onCall = (about) => {
      onCall?.(about);
      start(waiting.filter((action) => action.isDue(about)));
    };
    this.recent = [];
    await store.untilCrash(() => this.write(1, step, this.drawsOf(1, step), alwaysSync));
    store.onCall = onCall;
    start(waiting);
    await Promise.all(running);
    if (this.isAlive) await this.settleOrder();
  }

  private drawsOf(client: number, step: number, what = ACTION): Draws {
    const { context, script } = this.options;
    return new Draws(context, what, (script * STEPS_PER_RUN + step) * (FRESH_READER + 1) + client);
  }

  private drawActions(step: number): Action[] {
    const { shape } = this.options;
    const writers = [2, 3].slice(0, shape.writers - 1);
    const readers = [FRESH_READER, ...READERS].slice(0, shape.readers);
    const actions: Action[] = [];
    for (const client of [...writers, ...readers]) {
      const draws = this.drawsOf(client, step);
      const staysIdle = draws.oneIn(3);
      if (staysIdle) continue;
      const timing = this.drawsOf(client, step, TIMING);
      if (writers.includes(client))
        actions.push({ isDue: this.drawWriteMoment(timing), run: () => this.write(client, step, draws, false) });
      else actions.push({ isDue: this.drawReadMoment(timing, client), run: () => this.read(client, step, draws) });
    }
    return actions;
  }

  /** Most writes begin during one of the first two calls of their step. */
  private drawWriteMoment(timing: Draws): Action['isDue'] {
    if (timing.weighted({ firstCalls: 3, chosenCall: 1 }) === 'firstCalls') return afterCalls(timing.below(2));
    return this.atChosenCall(timing, 'write');
  }

  /** One of four reads begins during one of the first four calls of its step. */
  private drawReadMoment(timing: Draws, client: number): Action['isDue'] {
    if (timing.oneIn(4)) return afterCalls(timing.below(4));
    return this.atChosenCall(timing, this.snapshots.has(client) ? 'old snapshot' : 'new snapshot');
  }

  /** The action begins during a call that `moments` chooses. */
  private atChosenCall(timing: Draws, situation: string): Action['isDue'] {
    return (about) => {
      const isUseful = about.call !== 'read' || timing.oneIn(4);
      return this.options.moments.shouldHit(timing, about, situation, isUseful);
    };
  }

  private async write(client: number, step: number, draws: Draws, alwaysSync: boolean): Promise<void> {
    const { context, store, shape, history } = this.options;
    if (!context.shouldRun(client, step)) return;
    const changes = shape.drawBatch(draws, step);
    // The writers of a step often meet in one key.
    if (shape.writers > 1 && changes.length > 0 && draws.oneIn(2))
      changes.push([this.drawsOf(0, step).oneOf(shape.keys), drawValue(draws, 8)]);
    const sync = draws.oneIn(shape.syncOneIn) || alwaysSync;
    if (draws.oneIn(32)) await this.writeInvalid(changes, sync);
    if (!this.isAlive) return;
    const batch = history.begin(`batch ${step} of client ${client}`, new Map(changes));
    this.recent = [...this.recent, ...batch.changes.keys()];
    const what = `batch ${step}, ${quantity(changes.length, 'change')}, ${sync ? 'with' : 'without'} sync`;
    await this.recorded(client, step, what, async () => {
      const operations = changes.map(toOperation);
      const written = this.engine.write(operations, { sync });
      for (const operation of operations) scribble(operation.key, 'value' in operation ? operation.value : undefined);
      await written;
      if (!this.isAlive) return;
      history.acknowledge(batch, sync);
      store.hasAcknowledged = true;
    });
  }

  /** The history does not know this batch, so none of its changes may ever appear. */
  private async writeInvalid(changes: readonly Change[], sync: boolean): Promise<void> {
    const value = copyBytes(INVALID_BATCH_VALUE);
    const valid = changes.slice(0, 3).map(([key]) => toOperation([key, value]));
    const error = await this.engine.write([...valid, { type: 'put', cf: 'unknown', key: value, value }], { sync }).then(
      () => undefined,
      (thrown: { code?: unknown }) => thrown,
    );
    check(error !== undefined, 'column families', () => 'The engine accepts a batch with an unknown column family.');
    if (error!.code !== 'UnknownColumnFamily') this.tolerate(error, 'a batch with an unknown column family');
  }

  /** Finds out in which order the concurrent batches of this step have changed the same keys. */
  private async settleOrder(): Promise<void> {
    const { history, shape, mayFail } = this.options;
    const contested = this.recent.filter((key, i) => shape.writers > 1 && this.recent.indexOf(key) < i).slice(0, 3);
    if (contested.length === 0 || mayFail()) return;
    const { reader, taken } = this.takeSnapshot()!;
    for (const key of contested) await reader.get(key);
    reader.close();
    if (!this.isAlive) return;
    history.checkSnapshot(reader.seen, taken);
    history.confirmOrder(reader.seen);
  }

  /** Takes, reads or closes the snapshot of `client`. A read can last for many steps. */
  private read(client: number, step: number, draws: Draws): void {
    const { context, shape } = this.options;
    if (!context.shouldRun(client, step)) return;
    const note = (what: string): void => context.simulation.note(`client ${client}`, 'call', () => ({ what }));
    const known = this.snapshots.get(client);
    const snapshot = known ?? this.takeSnapshot();
    if (snapshot === undefined) return;
    this.snapshots.set(client, snapshot);
    const close = (): void => {
      note(`close() on the snapshot of client ${client}`);
      this.snapshots.delete(client);
      snapshot.reader.close();
    };
    if (known === undefined) note(`snapshot() for client ${client}`);
    const isLast = client === FRESH_READER || (known !== undefined && draws.oneIn(shape.readsPerSnapshot ?? 1));
    if (snapshot.isBusy) return isLast ? close() : undefined;
    // A snapshot that is first read much later finds nothing in the caches.
    if (known === undefined && !isLast && draws.oneIn(2)) return;
    const closesEarly = isLast && draws.oneIn(known === undefined ? 3 : 6);
    snapshot.isBusy = true;
    this.recorded(client, step, 'read snapshot', () => this.readSome(snapshot, draws, isLast && known !== undefined))
      .then(() => {
        snapshot.isBusy = false;
        if (isLast && !snapshot.reader.isClosed && this.isAlive) close();
      })
      .catch((error: unknown) => context.simulation.failWith(error));
    if (closesEarly) close();
  }

  private async readSome(snapshot: OpenSnapshot, draws: Draws, isLastChance: boolean): Promise<void> {
    const { shape, history } = this.options;
    const { reader, taken } = snapshot;
    const way = isLastChance && !draws.oneIn(3) ? 'scanAll' : draws.weighted({ scanAll: 1, gets: 2, advanceScan: 2 });
    if (way === 'scanAll') await reader.scanAll(draws, ENTRIES_PER_READ_MAX);
    else if (way === 'gets') {
      const drawKey = (): Key => draws.oneOf(this.recent.length > 0 && draws.oneIn(2) ? this.recent : shape.keys);
      await Promise.all(Array.from({ length: draws.between(1, 5) }, () => reader.get(drawKey())));
    } else {
      if (draws.oneIn(4)) {
        snapshot.scan?.iterator.close();
        snapshot.scan = undefined;
      }
      snapshot.scan ??= reader.drawScan(draws);
      if (await reader.advance(snapshot.scan, draws.oneOf([1, 4, ENTRIES_PER_READ_MAX]))) snapshot.scan = undefined;
    }
    if (this.isAlive && this.readers.has(reader)) history.checkSnapshot(reader.seen, taken);
  }

  /** Returns `undefined` if the engine refuses. */
  takeSnapshot(): OpenSnapshot | undefined {
    const { store, shape, history } = this.options;
    // A read that fails beside a change of files may have lost a race, and a new snapshot may succeed. Without any
    // change, the engine cannot read the data that it has recovered.
    const isOutOfReach: DescribeSubject = () => ({ unsafe: store.hasAcknowledged && store.hasOnlyRead });
    try {
      const reader = new SnapshotReader(this.engine.snapshot(), shape.keys, (error, what) =>
        this.tolerate(error, what, isOutOfReach),
      );
      this.readers.add(reader);
      return { reader, taken: history.now() };
    } catch (error) {
      this.tolerate(error, 'a new snapshot');
      return undefined;
    }
  }

  /** Tells the clients that the engine is about to close their snapshots. */
  leave(): void {
    for (const reader of this.readers) reader.isClosed = true;
    this.readers.clear();
  }

  private async recorded(client: number, operation: number, what: string, work: () => Promise<void>): Promise<void> {
    const { simulation } = this.options.context;
    simulation.record(`client ${client}`, 'invoke', { operation, what });
    let result = 'ok';
    await work().catch((error: unknown) => {
      this.tolerate(error, `"${what}"`);
      result = 'DiskError';
    });
    if (this.isAlive) simulation.record(`client ${client}`, 'return', { operation, outcome: 'answered', result });
  }

  private tolerate(error: unknown, what: string, about?: DescribeSubject): void {
    if (!this.isAlive) return;
    allowDiskError(error);
    if (this.options.mayFail()) return;
    throw violation(
      this.options.store.lastFault === undefined ? 'snapshot' : 'durability',
      `The engine answers ${what} with DiskError, although its disk works: ${(error as Error).message}`,
      [],
      about,
    );
  }
}

/** The action lets `count` calls pass, and begins during the next one. */
function afterCalls(count: number): Action['isDue'] {
  let calls = 0;
  return () => {
    calls++;
    return calls === count + 1;
  };
}

function toOperation([{ cf, bytes }, value]: Change): WriteOperation {
  const key = copyBytes(bytes);
  return value === undefined ? { type: 'delete', cf, key } : { type: 'put', cf, key, value: copyBytes(value) };
}
