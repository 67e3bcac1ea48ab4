/** The life of one directory: engines open it, serve clients, and close or crash. Each of these is a stage. */
import { Draws } from '#grader/parts/scenarios/draws';
import type { ScenarioContext } from '#harness/scenario/context';
import { purpose } from '#harness/simulation/choices/choices';
import type { FileEffect } from '#harness/simulation/faults/kinds/files';
import { describeFileCall } from '#harness/trace/print-file-call';
import { violation } from '#harness/verdict/verdict';

import { type Aim, EngineStore, allowDiskError } from '../engine-store';
import { BatchHistory, type Content } from './batch-history';
import { CallKinds } from './call-kinds';
import { EngineClients, STEPS_PER_RUN } from './engine-clients';
import type { Shape } from './shape';
import type { SnapshotReader } from './snapshot-reader';

const COURSE = purpose('engine test: course of a run');
const TARGET = purpose('engine test: target of a fault');
const STAGES_PER_STEP = 32;

export type Phase = 'open' | 'work' | 'close';

export class EngineRun {
  readonly store: EngineStore;
  history = new BatchHistory();
  /** Chooses the fault of each stage. */
  aimAt: (phase: Phase) => Aim | undefined = () => undefined;
  /** Whether a bit has flipped. From then on, each call of the engine may throw `DiskError`. */
  isDamaged = false;
  /** So many attempts to open may have a fault. */
  faultyOpensMax = 3;
  /** Whether an engine whose `open` has failed sometimes gets a second call, which has no fault. */
  mayRepeatOpen = true;
  /** The choices of the current step, apart from those of its clients. */
  draws!: Draws;
  private readonly moments = new CallKinds();
  private clients: EngineClients | undefined;
  private step = 0;
  private stage = 0;

  /**
   * @param number is unique among the runs of a test, so that their stages differ
   * @param script decides the choices of the clients
   */
  constructor(
    private readonly context: ScenarioContext,
    readonly shape: Shape,
    private readonly number: number,
    private readonly script = number,
  ) {
    this.store = new EngineStore(context, shape.memoryBytes);
    this.store.hasSlowCalls = shape.hasSlowCalls ?? false;
    this.store.hasHarshCrashes = true;
    this.beginStep(0);
  }

  get isOpen(): boolean {
    return this.clients !== undefined && this.store.node.isUp;
  }

  /** The choices and stages of a step depend only on its number, so they stay if shrinking removes other steps. */
  beginStep(step: number): void {
    const identity = this.number * STEPS_PER_RUN + step;
    [this.step, this.stage] = [step, identity * STAGES_PER_STEP];
    this.draws = new Draws(this.context, COURSE, identity);
  }

  /** Choices for the fault of the next stage. A shrunk run does not draw them, so they are apart from `draws`. */
  drawsOfStage(): Draws {
    return new Draws(this.context, TARGET, this.stage);
  }

  /** Runs the next stage. */
  during(fault: FileEffect | Aim | undefined, work: () => Promise<unknown>): Promise<boolean> {
    return this.store.during(this.stage++, fault, work);
  }

  /** Runs the clients of the current step, if the engine is open. */
  async work(alwaysSync = false): Promise<void> {
    if (this.isOpen) await this.during(this.aimAt('work'), () => this.clients!.step(this.step, alwaysSync));
  }

  /** Closes the engine, if it is open. If that fails, the process ends. */
  async close(): Promise<void> {
    if (!this.isOpen) return;
    const { store } = this;
    this.leave();
    let isClosed = false;
    await this.during(this.aimAt('close'), async () => {
      try {
        await store.close();
        isClosed = store.node.isUp;
      } catch (error) {
        allowDiskError(error);
        if (this.mayFail()) return;
        throw violation(
          'closing an engine',
          `The engine does not close, although its disk works: ${(error as Error).message}`,
        );
      }
      const change = store.unfinishedChange;
      if (change !== undefined)
        throw violation('durability', `close() has returned, but ${describeFileCall(change)} is still in flight.`);
    });
    if (isClosed) this.history.expectDurable('It was acknowledged before a close that succeeded');
    else store.crash('cached');
  }

  /** The power fails. Often nothing survives that was not synced. */
  losePower(): void {
    this.leave();
    this.store.crash(this.draws.oneIn(2) ? 'lost' : undefined);
  }

  /** Opens an engine unless one is open, and checks its content. A fault can make this take several attempts. */
  async recover(): Promise<void> {
    for (let attempt = 1; !this.isOpen; attempt++) {
      const isOpen = await this.open(attempt <= this.faultyOpensMax ? this.aimAt('open') : undefined);
      if (isOpen && (await this.checkRecovered())) return;
      this.store.crash('cached');
    }
  }

  /** Makes one attempt to open an engine, and returns whether it has succeeded. */
  async open(aim?: Aim): Promise<boolean> {
    const { context, store, shape, history, script, moments } = this;
    this.leave();
    store.repeatsOpen = this.draws.oneIn(2) && this.mayRepeatOpen;
    let isOpen = false;
    await this.during(aim, async () => {
      isOpen = await (store.node.isUp ? store.reopen(this.isDamaged) : store.start(this.isDamaged));
    });
    if (!isOpen || !store.node.isUp) return false;
    this.clients = new EngineClients({
      context,
      store,
      shape,
      history,
      script,
      moments,
      mayFail: () => this.mayFail(),
    });
    return true;
  }

  /**
   * Checks the content of an engine that has just opened. Returns whether it has shown all keys.
   * @param gets so many keys are also read with a get
   */
  async checkRecovered(gets = 4): Promise<boolean> {
    const snapshot = this.clients!.takeSnapshot();
    if (snapshot === undefined) return false;
    const seen = await this.readAll(snapshot.reader, gets);
    this.history.checkRecovered(seen);
    if (seen.size < this.shape.keys.length) return false;
    this.history.restartFrom(seen);
    return true;
  }

  /** Takes a snapshot of the open engine, waits for `meanwhile`, and checks all keys with scans and gets. */
  async checkSnapshot(meanwhile?: () => Promise<void>): Promise<void> {
    const snapshot = this.clients!.takeSnapshot();
    await meanwhile?.();
    if (snapshot === undefined || !this.isOpen) return;
    this.history.checkSnapshot(await this.readAll(snapshot.reader, Infinity), snapshot.taken);
  }

  /**
   * Takes a snapshot, and begins gets and a scan whose reads of files stay in flight during `meanwhile`.
   * @param closesEarly whether the snapshot closes before `meanwhile`
   */
  async checkHeldReads(closesEarly: boolean, meanwhile: () => Promise<void>): Promise<void> {
    const { store, draws } = this;
    const { reader, taken } = this.clients!.takeSnapshot()!;
    const overtake = async (): Promise<void> => {
      await this.context.simulation.sleep(2);
      store.holdsReads = false;
      if (closesEarly) reader.close();
      await meanwhile();
    };
    store.holdsReads = true;
    store.note('some of the next reads take seconds');
    const gets = draws.shuffled(this.shape.keys).map((key) => reader.get(key));
    await Promise.all([...gets, reader.scanAll(draws), overtake()]);
    if (!closesEarly) reader.close();
    this.history.checkSnapshot(reader.seen, taken);
  }

  private async readAll(reader: SnapshotReader, gets: number): Promise<Content> {
    const { keys } = this.shape;
    await reader.scanAll(this.draws);
    for (const key of gets >= keys.length ? keys : this.draws.some(keys, gets)) await reader.get(key);
    reader.close();
    return reader.seen;
  }

  private mayFail(): boolean {
    return this.isDamaged || this.store.hasFailedCall;
  }

  private leave(): void {
    this.clients?.leave();
    this.clients = undefined;
  }
}
