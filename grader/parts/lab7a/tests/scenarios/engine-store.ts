import type { Engine } from '#kit/engine';
import { CheckedEngine } from '#kit/engines/checked-engine';
import { Draws } from '#grader/parts/scenarios/draws';
import type { ScenarioContext } from '#harness/scenario/context';
import { violation } from '#harness/verdict/verdict';
import { latencyPurpose, purpose } from '#harness/simulation/choices/choices';
import { DiskTiming } from '#harness/simulation/disk/disk-timing';
import { AFTER_STAGE, type FileEffect } from '#harness/simulation/faults/kinds/files';
import { SimulatedDirectory } from '#harness/simulation/files/directory';
import { type About, type FilesHost, SimulatedFiles } from '#harness/simulation/files/simulated-files';
import type { SimulatedNode, Unsynced } from '#harness/simulation/simulated-node';
import type { ResultNote } from '#harness/trace/facts';

const FATE = purpose('files: what a power failure leaves');
const HARM = purpose('files: what a failed call leaves');
const SLOW = latencyPurpose('files: slow call');

export function isDiskError(error: unknown): boolean {
  return (error as { code?: unknown } | undefined)?.code === 'DiskError';
}

/** Passes on every error except `DiskError`. */
export function allowDiskError(error: unknown): void {
  if (!isDiskError(error)) throw error;
}

/** Chooses the fault of a stage while it runs. It sees each call as it begins, with its number in the stage. */
export type Aim = (about: About, call: number) => FileEffect | undefined;

/** A store that consists of the solution's engine on simulated files. */
export class EngineStore {
  readonly directory = new SimulatedDirectory();
  readonly node: SimulatedNode<Engine>;
  readsFail = false;
  /** Whether single calls take hundreds of times as long as usual, so that many others overtake them. */
  hasSlowCalls = false;
  /** Whether every second read that begins now takes seconds, so that whole compactions overtake it. */
  holdsReads = false;
  /** Whether crashes prefer the outcomes that show a missing sync. */
  hasHarshCrashes = false;
  /** Whether an `open` that has failed is called once more, on the same engine. */
  repeatsOpen = false;
  /** Whether a call was made to fail since the last engine was created. */
  hasFailedCall = false;
  /** Whether a batch was acknowledged. Until then, an engine that is unusable has put no data out of reach. */
  hasAcknowledged = false;
  /** Whether the engine has only read its files since it was opened. */
  hasOnlyRead = false;
  /** The last fault that was not scripted. */
  lastFault: FileEffect | undefined;
  /** Called when a call begins. */
  onCall: ((about: About) => void) | undefined;
  /** Names the place of a flipped bit in reports. */
  describeByte = (name: string, byte: number): string => `byte ${byte} of ${JSON.stringify(name)}`;
  private files: SimulatedFiles | undefined;
  private create!: () => Engine;
  private reopened: Engine | undefined;
  /** The fault that waits for a call. */
  private aim: Aim | undefined;
  private repeats = { call: '', count: 0 };
  /** The method in whose next call the power fails. */
  private fatalCall: string | undefined;
  private isInStage = false;
  private isReading = false;
  private stage = 0;
  private callsBeforeStage = 0;
  private hasStruck = false;
  private readonly waitingForCrash: (() => void)[] = [];

  constructor(
    private readonly context: ScenarioContext,
    memoryBytes: number,
  ) {
    const { simulation } = context;
    const { directory } = this;
    const oneIn = (count: number): boolean =>
      simulation.choices.choose(SLOW, 1, directory.counters.calls, count) === count - 1;
    const timing = new DiskTiming(simulation.choices, 1, () => {
      if (this.holdsReads && this.isReading && oneIn(2)) return 100_000;
      return this.hasSlowCalls && oneIn(12) ? 500 : 1;
    });
    const fails: FilesHost['fails'] = (_, about) => this.fails(about);
    this.node = context.store(({ isAlive }, code) => {
      this.files = new SimulatedFiles({ simulation, actor: this.node.actor, directory, timing, isAlive, fails });
      const files = this.files.facade();
      const { createEngine } = code.load('#labs/lab7a/engine');
      this.create = () => new CheckedEngine(createEngine(files, { memoryBytes }));
      this.reopened = undefined;
      return this.open();
    });
    this.node.onCrash((unsynced) => this.afterCrash(unsynced));
  }

  get engine(): Engine {
    return this.reopened ?? this.node.service!;
  }

  /** See `SimulatedFiles.unfinishedChange`. */
  get unfinishedChange(): About | undefined {
    return this.files?.unfinishedChange;
  }

  private async open(): Promise<Engine> {
    this.hasFailedCall = false;
    const engine = this.create();
    for (let isLast = !this.repeatsOpen; ; isLast = true)
      try {
        this.directory.evict();
        await this.noted('open()', () => engine.open());
        this.hasOnlyRead = this.unfinishedChange === undefined;
        return engine;
      } catch (error) {
        if (!isLast && isDiskError(error) && this.hasFailedCall) continue;
        await this.noted('close()', () => engine.close()).catch(allowDiskError);
        throw error;
      }
  }

  /**
   * Runs `work` as a stage with at most one fault, until it is done or the store crashes. If the work makes too few
   * calls for a crash, the crash follows it. Returns whether the fault has happened.
   * @param stage is unique in the run. By this number, a shrunk run keeps the fault or leaves it out
   */
  async during(stage: number, drawn: FileEffect | Aim | undefined, work: () => Promise<unknown>): Promise<boolean> {
    const chosen = this.context.fileFault(stage, drawn);
    const fault = typeof chosen === 'function' ? undefined : chosen;
    [this.stage, this.callsBeforeStage, this.hasStruck] = [stage, this.directory.counters.calls, false];
    if (typeof chosen === 'function') this.aim = chosen;
    else if (fault !== undefined && 'call' in fault) this.aim = (_, call) => (call === fault.call ? fault : undefined);
    else if (fault !== undefined) this.strike(fault);
    this.isInStage = true;
    await this.untilCrash(work);
    [this.aim, this.repeats.count, this.isInStage] = [undefined, 0, false];
    this.directory.capacity = Infinity;
    const isCrash = fault?.kind === 'power failure' || fault?.kind === 'process exit';
    if (isCrash && this.node.isUp) this.strike({ kind: fault.kind, call: AFTER_STAGE });
    return this.hasStruck;
  }

  private fails(about: About): ReturnType<FilesHost['fails']> {
    this.onCall?.(about);
    this.isReading = about.call === 'read';
    this.hasOnlyRead &&= this.isReading;
    if (about.call === this.fatalCall && this.isInStage) {
      this.crash();
      return true;
    }
    const fault = this.aim?.(about, this.directory.counters.calls - this.callsBeforeStage);
    if (fault === undefined)
      return (
        (this.readsFail && about.call === 'read') || (about.call === this.repeats.call && this.repeats.count-- > 0)
      );
    this.strike(fault);
    if (fault.kind !== 'failing call') return true;
    this.hasFailedCall = true;
    this.repeats = { call: about.call, count: fault.repeats ?? 0 };
    if (fault.precedesPowerFailure === true) this.fatalCall = about.call;
    const draws = new Draws(this.context, HARM, this.stage);
    return fault.doesHarm === true ? (bound) => draws.below(bound) : true;
  }

  private strike(planned: FileEffect): void {
    const fault = planned.kind === 'flipped bit' ? this.flip(planned) : planned;
    if (fault === undefined) return;
    [this.aim, this.hasStruck, this.lastFault] = [undefined, true, fault];
    this.context.cover(fault.kind);
    this.context.recordFileFault({ ...fault, stage: this.stage, store: this.node.id }, 'random');
    if (fault.kind === 'full disk') this.directory.capacity = this.directory.bytesUsed + fault.freeBytes;
    else if (fault.kind === 'power failure') this.node.crash();
    else if (fault.kind === 'process exit') this.node.crash('cached');
  }

  /** A position beyond the files wraps around. Returns the fault with its true position, unless all files are empty. */
  private flip(fault: Extract<FileEffect, { kind: 'flipped bit' }>): FileEffect | undefined {
    const files = this.directory.list().filter(({ size }) => size > 0);
    if (files.length === 0) return undefined;
    const file = fault.file % files.length;
    const { name, size } = files[file]!;
    const byte = fault.byte % size;
    const { visible, durable } = this.directory.file(name);
    for (const { bytes } of [visible, durable]) bytes[byte]! ^= 1 << fault.bit;
    this.note(`a bit flips in ${this.describeByte(name, byte)}`);
    return { ...fault, file, byte };
  }

  /** A crash that belongs to the script of the test. By default the power fails, and chance decides what survives. */
  crash(unsynced?: Unsynced): void {
    if (!this.node.isUp) return;
    const { stage, node } = this;
    const kind = unsynced === 'cached' ? 'process exit' : 'power failure';
    this.context.recordFileFault({ kind, call: AFTER_STAGE, stage, store: node.id }, 'scripted');
    node.crash(unsynced);
  }

  private afterCrash(unsynced: Unsynced | undefined): void {
    const draws = new Draws(this.context, FATE, this.stage);
    // The user of the debugger chooses `lost` or `kept`.
    const below = (bound: number): number => {
      if (unsynced === 'lost') return 0;
      return unsynced === 'kept' ? bound - 1 : draws.below(bound);
    };
    this.fatalCall = undefined;
    this.files?.interrupt(below, this.hasHarshCrashes && unsynced !== 'kept');
    const reorders = this.hasHarshCrashes && unsynced === undefined && !draws.oneIn(3);
    if (unsynced !== 'cached') this.directory.losePower(this.context.simulation, this.node.actor, below, reorders);
    for (const resolve of this.waitingForCrash.splice(0)) resolve();
  }

  close(): Promise<void> {
    return this.noted('close()', () => this.engine.close());
  }

  /** Shows a call of the engine and its end in reports. */
  private async noted(what: string, call: () => Promise<void>): Promise<void> {
    const { simulation } = this.context;
    const note = (deed: ResultNote['deed'], error = ''): void =>
      simulation.note(this.node.actor, 'result', () => ({
        what: `${what} ${deed}${error}`,
        deed,
        content: error.trim(),
      }));
    simulation.note(this.node.actor, 'call', () => ({ what }));
    try {
      await call();
    } catch (error) {
      note('throws', isDiskError(error) ? ' DiskError' : '');
      throw error;
    }
    note('returns');
  }

  note(what: string): void {
    this.context.simulation.note(this.node.actor, 'fault', () => ({ what }));
  }

  /** Starts an incarnation. Returns whether its engine is open. */
  start(mayRefuse = false): Promise<boolean> {
    return this.tryToOpen(() => this.node.start(), mayRefuse);
  }

  /** Opens a new engine in the process of the closed one, which can still make calls. Returns whether it is open. */
  reopen(mayRefuse = false): Promise<boolean> {
    return this.tryToOpen(async () => void (this.reopened = await this.open()), mayRefuse);
  }

  private async tryToOpen(open: () => Promise<void>, mayRefuse: boolean): Promise<boolean> {
    try {
      return await this.untilCrash(open);
    } catch (error) {
      allowDiskError(error);
      if (mayRefuse || this.hasFailedCall) return false;
      const message = `The engine does not open, although its disk works: ${(error as Error).message}`;
      throw violation('durability', message, [], () => ({ unsafe: this.hasAcknowledged }));
    }
  }

  /** Returns false if the store has crashed before `work` was done. */
  async untilCrash(work: () => Promise<unknown>): Promise<boolean> {
    await Promise.race([new Promise<void>((resolve) => this.waitingForCrash.push(resolve)), work()]);
    return this.node.isUp;
  }
}
