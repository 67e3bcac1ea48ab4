/**
 * Decides what a cluster has lost, and what its operator should do. The start, `--detach`, `status`, the status page
 * and `recover` all ask this function, so their advice cannot contradict each other. It has two rules:
 *
 * - A majority is one of a region's replicas, or of the scheduler's. The number of stores says nothing about it.
 * - Silent is not lost. A store that does not answer may have the only copy of an acknowledged write. So the first step
 *   is to start it, and only the operator can know that its disk is gone for good.
 */
import { hasMajority, type Voters } from './machine-warnings';

/** What one machine knows about the cluster. */
export interface Situation {
  readonly stores: readonly StoreFacts[];
  /** Where the replicas of each region are. */
  readonly regions: readonly Voters[];
  /** Where the scheduler's replicas are. Missing if the cluster has no scheduler, and so cannot change its stores. */
  readonly scheduler?: Voters | undefined;
}

export interface StoreFacts {
  readonly id: number;
  /** Whether the store belongs to the machine that asks. */
  readonly isHere: boolean;
  /** The name of its machine. */
  readonly machine: string;
  /**
   * - `running`: it may be unreachable from this machine, if another store hears from it.
   * - `intact`: its machine is stopped, and its disks have been read.
   * - `copied`: like `intact`, but it belongs to another machine, whose directory was copied to this one.
   * - `down`: it does not run or does not answer, and nothing says that its data are lost.
   * - `lost`: it cannot start, because a folder is missing, damaged or old. Other machines learn only of the last.
   */
  readonly condition: 'running' | 'intact' | 'copied' | 'down' | 'lost' | 'removed';
  /**
   * Whether a recovery could read regions from it. A lost store may lack only its scheduler's folder, and an intact one
   * may be empty. Default: true, unless the store is lost, removed, or silent on another machine.
   */
  readonly mayHaveData?: boolean;
  /** Whether a store of another cluster answers at its address. Default: false. */
  readonly isDisplaced?: boolean;
}

/** Something that the operator does. `on` and `at` name a machine by one of its stores. */
export type Step =
  /** Start a machine. If it is displaced, another cluster must first give up its address. */
  | { readonly kind: 'start'; readonly stores: readonly number[]; readonly isDisplaced?: true }
  /** Start one store of a machine whose other stores run. */
  | { readonly kind: 'restart'; readonly store: number }
  | { readonly kind: 'replace'; readonly store: number }
  | { readonly kind: 'remove'; readonly store: number; readonly on: number }
  | { readonly kind: 'join'; readonly at: number; readonly isHere: boolean }
  /** Export the data, and import them into a new cluster. */
  | { readonly kind: 'export' }
  | { readonly kind: 'stop'; readonly on: number }
  /** Copy the directory of a stopped machine to this one. */
  | { readonly kind: 'copy'; readonly from: number }
  /** Recover on this machine. It reads the directories that were copied before, and those of `with`. */
  | { readonly kind: 'recover'; readonly with: readonly number[] }
  /** Begin a new cluster, because no copy of the data is left. */
  | { readonly kind: 'start-over' };

export interface Diagnosis {
  /**
   * - `whole`: the running and intact stores are a majority of every region, and of the scheduler.
   * - `waits`: they are not, and stores that are down must be started before anything else.
   * - `broken`: they are not, and all other stores are lost.
   */
  readonly verdict: 'whole' | 'waits' | 'broken';
  /** What to do now, in order. None of these steps gives up a store that is only down. */
  readonly steps: readonly Step[];
  /** What to do instead, if the operator knows that the disks of these stores are gone for good. */
  readonly ifGone?: { readonly stores: readonly number[]; readonly steps: readonly Step[] };
  /** Whether this machine should keep running: a store runs here, and some region has a majority or may get one. */
  readonly isWorthRunning: boolean;
  /** Whether `recover` may write now: it is the last resort, and no store runs. */
  readonly mayRecover: boolean;
}

export function diagnose(situation: Situation): Diagnosis {
  const { stores, regions } = situation;
  const working = stores.filter(isWorking);
  const down = stores.filter(({ condition }) => condition === 'down');
  const silent = down.filter(({ isHere }) => !isHere);
  const starts = startSteps(down, stores);
  const isWorthRunning =
    working.some(({ isHere }) => isHere) && regions.some((region) => hasMajority(region, ids([...working, ...silent])));
  const safe = { isWorthRunning, mayRecover: false };
  if (canServe(situation, working)) return { verdict: 'whole', ...repair(situation, starts), ...safe };
  if (canServe(situation, [...working, ...down.filter(({ isHere }) => isHere)]))
    return { verdict: 'waits', steps: starts, ...safe };
  const steps = lastResort(situation);
  const mayRecover = steps[0]!.kind === 'recover';
  return down.length === 0
    ? { verdict: 'broken', steps, isWorthRunning, mayRecover }
    : { verdict: 'waits', steps: starts, ifGone: { stores: ids(down), steps }, isWorthRunning, mayRecover };
}

/** Whether these stores are a majority of every region, and of the scheduler. */
export function canServe({ regions, scheduler }: Situation, stores: readonly StoreFacts[]): boolean {
  return [...regions, ...(scheduler ? [scheduler] : [])].every((group) => hasMajority(group, ids(stores)));
}

function startSteps(down: readonly StoreFacts[], stores: readonly StoreFacts[]): Step[] {
  return byMachine(down).flatMap((own): Step[] =>
    machineRuns(own[0]!, stores)
      ? own.map(({ id }) => ({ kind: 'restart', store: id }))
      : [{ kind: 'start', stores: ids(own), ...(own.some((store) => store.isDisplaced) && { isDisplaced: true }) }],
  );
}

/** The steps that give a cluster with all its majorities its full number of replicas again. */
function repair({ stores, scheduler }: Situation, starts: readonly Step[]): Pick<Diagnosis, 'steps' | 'ifGone'> {
  const here = stores.filter(({ isHere }) => isHere);
  const lost = ids(here.filter(({ condition }) => condition === 'lost'));
  const running = stores.filter(({ condition }) => condition === 'running');
  const own = running.find(({ isHere }) => isHere);
  const removals = (gone: readonly number[], on: number): Step[] =>
    gone.map((store) => ({ kind: 'remove', store, on }));
  if (own === undefined) {
    // To replace a store, its machine must run. A machine that cannot run any store must join again.
    const intact = ids(here.filter(({ condition }) => condition === 'intact'));
    if (intact.length > 0) return { steps: [{ kind: 'start', stores: intact }, ...starts] };
    if (here.length === 0 || here.some(({ condition }) => condition === 'down')) return { steps: starts };
    // The process of a removed store can still run, and have the port that the new store needs.
    const stop: Step = { kind: 'stop', on: here[0]!.id };
    const at = running[0]!.id;
    return { steps: [...starts, ...removals(lost, at), stop, { kind: 'join', at, isHere: true }] };
  }
  if (scheduler === undefined) return { steps: lost.length === 0 ? starts : [...starts, { kind: 'export' }] };
  const join: Step = { kind: 'join', at: own.id, isHere: false };
  const lostElsewhere = stores.filter(({ isHere, condition }) => !isHere && condition === 'lost');
  // A store can be replaced only on its own machine. If no store runs there, the machine must join again.
  const replaced = [...lost, ...ids(lostElsewhere.filter((store) => machineRuns(store, stores)))];
  const leaving = ids(lostElsewhere).filter((id) => !replaced.includes(id));
  const steps = [
    ...starts,
    ...replaced.map((store): Step => ({ kind: 'replace', store })),
    ...(leaving.length === 0 ? [] : [...removals(leaving, own.id), join]),
  ];
  const gone = starts.flatMap((step) => (step.kind === 'start' ? step.stores : []));
  if (gone.length === 0) return { steps };
  return { steps, ifGone: { stores: gone, steps: [...removals(gone, own.id), join] } };
}

/**
 * Any disk may have the only copy of a region, or of its last write. So a recovery reads them all, and it does not
 * matter on which machine it runs. All stores must stop first, or they could acknowledge writes that it misses.
 */
function lastResort({ stores, regions }: Situation): Step[] {
  const readable = stores.filter(
    ({ mayHaveData, condition, isHere }) =>
      mayHaveData ?? (condition === 'down' ? isHere : condition !== 'lost' && condition !== 'removed'),
  );
  if (!regions.some((region) => readable.some(({ id }) => region.stores.includes(id)))) return [{ kind: 'start-over' }];
  const machines = byMachine(stores.filter(({ condition }) => condition === 'running')).map(([first]) => first!);
  const others = ids(machines.filter(({ isHere }) => !isHere));
  return [
    ...ids(machines).map((on): Step => ({ kind: 'stop', on })),
    ...others.map((from): Step => ({ kind: 'copy', from })),
    { kind: 'recover', with: others },
  ];
}

function isWorking({ condition }: StoreFacts): boolean {
  return condition === 'running' || condition === 'intact';
}

function machineRuns(store: StoreFacts, stores: readonly StoreFacts[]): boolean {
  return stores.some((other) => other.condition === 'running' && isNeighbour(store, other));
}

function isNeighbour(left: StoreFacts, right: StoreFacts): boolean {
  return left.isHere === right.isHere && (left.isHere || left.machine === right.machine);
}

/** Groups the stores by their machines. This machine comes first. */
function byMachine(stores: readonly StoreFacts[]): StoreFacts[][] {
  return stores
    .filter((store) => stores.find((other) => isNeighbour(store, other)) === store)
    .sort((left, right) => Number(right.isHere) - Number(left.isHere))
    .map((first) => stores.filter((store) => isNeighbour(first, store)));
}

function ids(stores: readonly StoreFacts[]): number[] {
  return stores.map(({ id }) => id);
}
