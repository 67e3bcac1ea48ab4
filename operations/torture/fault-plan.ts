import { chooseBetween, purpose } from '#harness/simulation/choices/choices';
import { SeededChoices } from '#harness/simulation/choices/seeded';

/** The kinds of faults, and how often each happens in one round. */
const PER_ROUND = {
  /** Kills one store. */
  kill: 3,
  /** Kills the store that is the scheduler. */
  scheduler: 2,
  /** Kills two stores at the same time. */
  two: 1,
  /** Kills all stores at the same time. */
  all: 1,
  /** Pauses the process of a store for a while. */
  pause: 1,
  /** Partitions one or two stores from the others, possibly in one direction only. */
  cut: 2,
  /** Delays all messages from and to one store. */
  slow: 1,
  /** Makes the disk of a store full. */
  disk: 1,
  /** Pauses a store for longer than a failover takes, while regions split. */
  split: 1,
  /** Kills the supervisor of a machine. */
  supervisor: 1,
  /** Sets the clock of the scheduler's machine forward, and then corrects it. */
  ahead: 1,
  /** Sets the clock of the scheduler's machine back, and then corrects it. */
  behind: 1,
  /** A machine joins, and the oldest store is removed. */
  join: 1,
  /** Two machines join at the same time, and the two oldest stores are removed. */
  joins: 1,
  /** Replaces the oldest store on its machine. With the joins, one round exchanges five stores. */
  replace: 2,
  /** Partitions one or two stores from the others and from the clients, and loses their connections. */
  blackhole: 1,
  /** Loses about half of a store's connections, as a firewall does that forgets them. */
  forget: 1,
  /** Makes the address of a store accept connections and say nothing on them. */
  mute: 1,
  /** Partitions the clients from all stores, and loses their connections. */
  clients: 1,
};

export type FaultKind = keyof typeof PER_ROUND;

export const FAULT_KINDS = Object.keys(PER_ROUND) as readonly FaultKind[];

/** The kinds after which some connections stay silent for good. */
export const LOSING_KINDS: readonly FaultKind[] = ['blackhole', 'forget', 'mute', 'clients'];

const KILLS: readonly FaultKind[] = ['kill', 'scheduler', 'two', 'all', 'supervisor', 'join', 'joins'];

/** The shortest and the longest duration of a fault, in milliseconds. */
const FAULT_MS = { min: 500, max: 3_000 };
/**
 * The shortest and the longest time before a killed store is restarted. Its startup adds a second or more of downtime.
 */
const KILLED_MS = { min: 0, max: 1_500 };
/** The same for a pause during splits. */
const SPLIT_MS = { min: 6_000, max: 9_000 };
/** The same for a cut that loses connections. It may end before or after the processes have noticed the silence. */
const LOSING_CUT_MS = { min: 500, max: 10_000 };
/** How far a clock jumps: longer than a lock lives, longer than a transaction lives, and a day. */
const JUMPS_MS = [10_000, 3_600_000, 86_400_000];

export interface Fault {
  readonly kind: FaultKind;
  /**
   * The affected stores, as positions from 1 in the list of the current stores. Some kinds choose their store by its
   * role instead: the scheduler, or the oldest store.
   */
  readonly stores: readonly number[];
  /** For a partition: the direction in which messages are blocked, as seen from the affected stores. */
  readonly direction: 'both' | 'from' | 'to';
  readonly lastsMs: number;
  /** For a clock: how far it jumps, in milliseconds. */
  readonly jumpMs: number;
  /** For a clock, a join or a replacement: whether a store is killed during it. */
  readonly hasKill: boolean;
  /** The fault-free time after this fault, in milliseconds. */
  readonly calmMs: number;
}

export interface FaultPlanOptions {
  readonly seed: number;
  /** The number of stores. */
  readonly stores: number;
  readonly kinds: readonly FaultKind[];
}

const KIND = purpose('torture: kind of fault');
const STORE = purpose('torture: store of a fault');
const SIZE = purpose('torture: number of stores that are cut off');
const DIRECTION = purpose('torture: direction of a cut');
const DURATION = purpose('torture: duration of a fault');
const CALM = purpose('torture: time after a fault');
const JUMP = purpose('torture: jump of a clock');
const KILL = purpose('torture: kill during another fault');

/**
 * The faults of a run, in their order. Each is a pure function of the options and its number. They come in rounds. A
 * round has every kind, in an order that the seed decides.
 */
export class FaultPlan {
  private readonly choices: SeededChoices;
  /** The faults of one round, before they are shuffled. */
  readonly round: readonly FaultKind[];

  constructor(private readonly options: FaultPlanOptions) {
    this.choices = new SeededChoices(options.seed, 'torture');
    this.round = options.kinds.flatMap((kind) => Array.from({ length: PER_ROUND[kind] }, () => kind));
  }

  /** @param number the 0-based index of the fault */
  fault(number: number): Fault {
    const { choices } = this;
    const { length } = this.round;
    const kind = this.shuffle(Math.floor(number / length))[number % length]!;
    const { min, max } = durationRange(kind);
    return {
      kind,
      stores: this.stores(number, this.size(kind, number)),
      direction: (['both', 'both', 'from', 'to'] as const)[choices.choose(DIRECTION, 0, number, 4)]!,
      lastsMs: chooseBetween(choices, DURATION, 0, number, min, max),
      jumpMs: JUMPS_MS[choices.choose(JUMP, 0, number, JUMPS_MS.length)]!,
      hasKill: choices.choose(KILL, 0, number, 2) === 1,
      calmMs: chooseBetween(choices, CALM, 0, number, 100, 1_000),
    };
  }

  private shuffle(roundNumber: number): FaultKind[] {
    const left = [...this.round];
    const first = roundNumber * left.length;
    return this.round.map((_, i) => left.splice(this.choices.choose(KIND, 0, first + i, left.length), 1)[0]!);
  }

  private size(kind: FaultKind, number: number): number {
    const { stores } = this.options;
    if (kind === 'all') return stores;
    if (kind === 'two') return Math.min(2, stores);
    const isPartition = kind === 'cut' || kind === 'blackhole';
    return isPartition && stores > 3 ? 1 + this.choices.choose(SIZE, 0, number, 2) : 1;
  }

  private stores(number: number, size: number): number[] {
    const left = Array.from({ length: this.options.stores }, (_, i) => i + 1);
    return Array.from(
      { length: size },
      (_, i) => left.splice(this.choices.choose(STORE, i, number, left.length), 1)[0]!,
    );
  }
}

function durationRange(kind: FaultKind): { readonly min: number; readonly max: number } {
  if (KILLS.includes(kind)) return KILLED_MS;
  if (kind === 'split') return SPLIT_MS;
  return kind === 'blackhole' || kind === 'clients' ? LOSING_CUT_MS : FAULT_MS;
}
