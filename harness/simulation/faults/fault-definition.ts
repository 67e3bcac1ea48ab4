import type { Address } from '#harness/simulation/address';
import type { LinkCondition, StoreCondition, Window } from '#harness/simulation/faults/conditions';
import type { FaultDraw } from '#harness/simulation/faults/fault-draw';
import type { SimulatedNetwork } from '#harness/simulation/network/simulated-network';
import type { SimulatedNode } from '#harness/simulation/simulated-node';

/** A fault as plain data. Each kind adds its own fields. */
export interface FaultData {
  readonly kind: string;
}

/** What a user of the debugger can do to a run, at any moment. */
export type Disturbance = 'lost messages' | 'duplicates' | 'delays' | 'crashes' | 'pauses' | 'cut links';

/** The interface through which a fault acts on the simulation. */
export interface FaultEnvironment {
  readonly network: SimulatedNetwork;
  /** The stores that faults can hit. */
  storeIds(): readonly number[];
  store(id: number): SimulatedNode<unknown> | undefined;
  /**
   * Runs `action` at a virtual time, or now if that time has passed. The action does not run if `heal` has ended all
   * faults by then.
   */
  at(milliseconds: number, action: () => void): void;
  /** Activates the fault: from now on, `worsenLink` and `worsenStore` of its definition apply. */
  start(fault: FaultData): void;
  end(fault: FaultData): void;
  /** The active faults of this kind. */
  activeOf<Fault extends FaultData>(kind: Fault['kind']): readonly Fault[];
}

/** What reports and replay files need to know about a kind of fault. */
export type FaultDescription<Fault extends FaultData> = Pick<
  FaultDefinition<Fault>,
  'kind' | 'name' | 'describe' | 'time' | 'addresses'
>;

/**
 * The complete definition of one kind of fault. All definitions are listed in `kinds.ts`. The code that draws, runs and
 * reports faults uses only that list, and has no special cases for any kind.
 */
export interface FaultDefinition<Fault extends FaultData> {
  readonly kind: Fault['kind'];
  /** The display name of the kind. Default: `kind`. */
  readonly name?: string;
  /** A test that has this kind of fault also survives these disturbances, so the debugger allows them. */
  readonly implies: readonly Disturbance[];
  /** Whether `typekv/lab` offers this kind to authors of labs. If so, `FAULTS` in `grader/lab/api.ts` lists it. */
  readonly isInLabApi: boolean;
  /** Set only for a tactic (see `tactics/`): the maximum number of faults of this kind in a run. */
  readonly tacticsMax?: number;
  /** For any other kind: the maximum number of its faults in a run. Default: 3. */
  readonly countMax?: number;
  /** Whether the fault combines the effects of simpler kinds, and aims them. A tactic does so, too. */
  readonly isCompound?: boolean;
  draw(draw: FaultDraw): Fault;
  /** Describes the fault in one line, without its time. */
  describe(fault: Fault): string;
  /** The time window of the fault. `toMs` is Infinity if the fault lasts until the end of the run. */
  time(fault: Fault): Window;
  /** The participants that the fault affects, as far as they are known. */
  addresses(fault: Fault): readonly Address[];
  /** Schedules the actions of the fault, such as its start and end. Called once, before the fault's time. */
  schedule(fault: Fault, environment: FaultEnvironment): void;
  /** Called by `environment.start`, which is called by `schedule` or directly by a scenario. */
  onStart?(fault: Fault, environment: FaultEnvironment): void;
  /** Called after the fault was deactivated, either by `environment.end` or by `heal`, which ends all active faults. */
  onEnd?(fault: Fault, environment: FaultEnvironment): void;
  /** Applies the effect of the active fault to the condition of the link from `from` to `to`. */
  worsenLink?(fault: Fault, condition: LinkCondition, from: Address, to: Address): void;
  /** Applies the effect of the active fault to the condition of `store`. */
  worsenStore?(fault: Fault, condition: StoreCondition, store: number): void;
}
