import type { CreateEngine } from '#kit/design/files';
import type { Engine } from '#kit/engine';
import { CheckedEngine } from '#kit/engines/checked-engine';
import { Draws } from '#grader/scenarios/draws';
import { BESIDE_OPERATIONS, type ScenarioContext } from '#harness/scenario/context';
import { violation } from '#harness/scenario/verdict';
import { purpose } from '#harness/simulation/choices/choices';
import { DiskTiming } from '#harness/simulation/disk/disk-timing';
import { SimulatedDirectory } from '#harness/simulation/files/directory';
import { simulatedFiles } from '#harness/simulation/files/simulated-files';
import type { SimulatedNode } from '#harness/simulation/simulated-node';

const FATE = purpose('files: what a power failure leaves');

export function isDiskError(error: unknown): boolean {
  return (error as { code?: unknown } | undefined)?.code === 'DiskError';
}

/** Passes on every error except `DiskError`. */
export function allowDiskError(error: unknown): void {
  if (!isDiskError(error)) throw error;
}

/** A store that consists of the solution's engine on simulated files. */
export class EngineStore {
  readonly directory = new SimulatedDirectory();
  readonly node: SimulatedNode<Engine>;
  readsFail = false;
  private fault: { readonly atCall: number; readonly act: () => boolean } | undefined;
  private wentDown = (): void => undefined;
  private crashes = 0;

  constructor(
    private readonly context: ScenarioContext,
    memoryBytes: number,
  ) {
    const { simulation } = context;
    const { directory } = this;
    const timing = new DiskTiming(simulation.choices, 1, () => 1);
    const fails = (call: string): boolean =>
      directory.counters.calls === this.fault?.atCall ? this.fault.act() : this.readsFail && call === 'read';
    this.node = context.store(async ({ isAlive }, code) => {
      const files = simulatedFiles({ simulation, actor: this.node.actor, directory, timing, isAlive, fails });
      const { createEngine } = code.load<{ createEngine: CreateEngine }>('#labs/lab7a/engine');
      const engine = new CheckedEngine(createEngine(files, { memoryBytes }));
      try {
        await engine.open();
      } catch (error) {
        await engine.close().catch(allowDiskError);
        throw error;
      }
      return engine;
    });
  }

  get engine(): Engine {
    return this.node.service!;
  }

  /** Plans a fault for the `calls`-th call from now. Shrinking can remove it by its `number`. */
  plan(number: number, kind: 'power failure' | 'process exit' | 'failing call', calls: number): void {
    if (!this.context.shouldRun(1, BESIDE_OPERATIONS + number)) return;
    const act = (): boolean => {
      this.context.cover(kind);
      if (kind !== 'failing call') this.crash(kind === 'process exit');
      return true;
    };
    this.fault = { atCall: this.directory.counters.calls + calls, act };
  }

  crash(keepsPower = false): void {
    this.fault = undefined;
    if (!this.node.isUp) return;
    const { simulation } = this.context;
    const draws = new Draws(this.context, FATE, ++this.crashes);
    if (keepsPower) this.note('only the process ends: the files lose nothing');
    this.node.crash();
    if (!keepsPower) this.directory.losePower(simulation, this.node.actor, (bound) => draws.below(bound));
    this.wentDown();
  }

  note(what: string): void {
    this.context.simulation.note(this.node.actor, 'fault', () => ({ what }));
  }

  /** Starts an incarnation. Returns whether its engine is open. */
  async start(mayRefuse = false): Promise<boolean> {
    try {
      return await this.untilCrash(() => this.node.start());
    } catch (error) {
      allowDiskError(error);
      if (mayRefuse) return false;
      throw violation('durability', `The engine does not open, although its disk works: ${(error as Error).message}`);
    }
  }

  /** Returns false if the store has crashed before `work` was done. */
  async untilCrash(work: () => Promise<unknown>): Promise<boolean> {
    await Promise.race([new Promise<void>((resolve) => (this.wentDown = resolve)), work()]);
    return this.node.isUp;
  }
}
