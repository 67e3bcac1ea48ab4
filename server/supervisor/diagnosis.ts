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
   * - `intact`: its machine is stopped, and its disks have been read.
   * - `down`: it does not run or does not answer, and nothing says that its data are lost.
   * - `lost`: it cannot start, because a folder is missing or damaged. Only its own machine can know that.
   */
  readonly condition: 'running' | 'intact' | 'down' | 'lost' | 'removed';
  /**
   * Whether a recovery could read regions from it. A lost store may lack only its scheduler's folder, and an intact one
   * may be empty. Default: true, unless the store is lost, removed, or silent on another machine.
   */
  readonly mayHaveData?: boolean;
}

/** Something that the operator does. `on` and `at` name a machine by one of its stores. */
export type Step =
  /** Start a machine. */
  | { readonly kind: 'start'; readonly stores: readonly number[] }
  /** Start one store of a machine whose other stores run. */
  | { readonly kind: 'restart'; readonly store: number }
  | { readonly kind: 'replace'; readonly store: number }
  | { readonly kind: 'remove'; readonly store: number; readonly on: number }
  | { readonly kind: 'join'; readonly at: number; readonly isHere: boolean }
  /** Export the data, and import them into a new cluster. */
  | { readonly kind: 'copy' }
  | { readonly kind: 'stop'; readonly on: number }
  | { readonly kind: 'recover'; readonly on: number }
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
  /** Whether `recover` may write on this machine now. */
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
  const [first] = steps;
  const mayRecover = first?.kind === 'recover' && stores.some(({ id, isHere }) => isHere && id === first.on);
  return down.length === 0
    ? { verdict: 'broken', steps, isWorthRunning, mayRecover }
    : { verdict: 'waits', steps: starts, ifGone: { stores: ids(down), steps }, isWorthRunning, mayRecover };
}

function canServe({ regions, scheduler }: Situation, stores: readonly StoreFacts[]): boolean {
  return [...regions, ...(scheduler ? [scheduler] : [])].every((group) => hasMajority(group, ids(stores)));
}

function startSteps(down: readonly StoreFacts[], stores: readonly StoreFacts[]): Step[] {
  return byMachine(down).flatMap((own): Step[] =>
    machineRuns(own[0]!, stores)
      ? own.map(({ id }) => ({ kind: 'restart', store: id }))
      : [{ kind: 'start', stores: ids(own) }],
  );
}

/** The steps that give a cluster with all its majorities its full number of replicas again. */
function repair({ stores, scheduler }: Situation, starts: readonly Step[]): Pick<Diagnosis, 'steps' | 'ifGone'> {
  const here = stores.filter(({ isHere }) => isHere);
  const lost = ids(here.filter(({ condition }) => condition === 'lost'));
  const running = stores.filter(({ condition }) => condition === 'running');
  const own = running.find(({ isHere }) => isHere);
  const rejoin = (gone: readonly number[], on: number, isHere: boolean): Step[] => [
    ...gone.map((store): Step => ({ kind: 'remove', store, on })),
    { kind: 'join', at: on, isHere },
  ];
  if (own === undefined) {
    // To replace a store, its machine must run. A machine that cannot run any store must join again.
    const intact = ids(here.filter(({ condition }) => condition === 'intact'));
    if (intact.length > 0) return { steps: [{ kind: 'start', stores: intact }, ...starts] };
    if (here.length === 0 || here.some(({ condition }) => condition === 'down')) return { steps: starts };
    return { steps: [...starts, ...rejoin(lost, running[0]!.id, true)] };
  }
  if (scheduler === undefined) return { steps: lost.length === 0 ? starts : [...starts, { kind: 'copy' }] };
  const steps = [...starts, ...lost.map((store): Step => ({ kind: 'replace', store }))];
  const gone = starts.flatMap((step) => (step.kind === 'start' ? step.stores : []));
  return { steps, ...(gone.length > 0 && { ifGone: { stores: gone, steps: rejoin(gone, own.id, false) } }) };
}

/**
 * A recovery reads the disks of one machine, so it should run on the one that has copies of the most regions. Regions
 * that still have a majority come first, because they have lost nothing so far.
 */
function lastResort({ stores, regions }: Situation): Step[] {
  const copies = (own: readonly StoreFacts[], among = regions): number =>
    among.filter((region) => own.some(({ id }) => region.stores.includes(id))).length;
  const whole = regions.filter((region) => hasMajority(region, ids(stores.filter(isWorking))));
  const readable = stores.filter(
    (store) => store.mayHaveData ?? (isWorking(store) || (store.isHere && store.condition === 'down')),
  );
  const [best] = byMachine(readable).sort(
    (left, right) =>
      copies(right, whole) - copies(left, whole) ||
      copies(right) - copies(left) ||
      copies(right.filter(isWorking)) - copies(left.filter(isWorking)),
  );
  if (best === undefined || copies(best) === 0) return [{ kind: 'start-over' }];
  const running = stores.filter(({ condition }) => condition === 'running');
  const others = running.filter((store) => !best.includes(store));
  // If the other machines continued to serve a region, two clusters would accept writes for its keys.
  const othersServe = regions.some((region) => hasMajority(region, ids(others)));
  const stopped = byMachine(running.filter((store) => othersServe || best.includes(store)));
  return [...stopped.map(([first]): Step => ({ kind: 'stop', on: first!.id })), { kind: 'recover', on: best[0]!.id }];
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
