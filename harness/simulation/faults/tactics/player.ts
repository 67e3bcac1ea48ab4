import { type Address, actorName, isClient, isStore } from '#harness/simulation/address';
import type { Window } from '#harness/simulation/faults/conditions';
import type { FaultData, FaultEnvironment } from '#harness/simulation/faults/fault-definition';
import type { StallFault } from '#harness/simulation/faults/kinds/clog';
import type { CrashFault } from '#harness/simulation/faults/kinds/crash';
import type { AsymmetricPartitionFault } from '#harness/simulation/faults/kinds/cut';
import type { DiskErrorFault } from '#harness/simulation/faults/kinds/disk-error';
import type { DuplicationFault } from '#harness/simulation/faults/kinds/duplication';
import type { GhostsFault } from '#harness/simulation/faults/kinds/ghosts';
import type { HoldFault } from '#harness/simulation/faults/kinds/hold';
import type { LossFault } from '#harness/simulation/faults/kinds/loss';
import type { PartitionFault } from '#harness/simulation/faults/kinds/partition';
import type { ReorderingFault } from '#harness/simulation/faults/kinds/reordering';
import type { SlowDiskFault } from '#harness/simulation/faults/kinds/slow-disk';
import { MICROSECONDS_PER_MILLISECOND, type Simulation } from '#harness/simulation/simulation';
import { SIMULATION_ACTOR } from '#harness/trace/vocabulary';

/** Something that `actor` does, and that can be seen without knowing its protocol. */
export interface Observation {
  /**
   * - `call`: a client begins an operation.
   * - `answer`: a store's message completes an operation of the client `other`.
   * - `write`: a store begins a write. If it reacts to a message, `other` is the sender.
   * - `send`: a store sends a message to `other`.
   * - `ready`: a store has started.
   * - `hold`: a fault has begun to hold a wait of a store.
   * - `lead`: a store has become a leader. Only scenarios that know the protocol report it.
   */
  readonly kind: 'call' | 'answer' | 'write' | 'send' | 'ready' | 'hold' | 'lead';
  readonly actor: Address;
  readonly other?: Address | undefined;
  /** For `call` and `answer`: whether the operation may change data. */
  readonly isUpdate?: boolean;
  /** For `write`: whether it deletes records. */
  readonly hasDeletes?: boolean;
  /** For `send`: the type of the message. Tactics only tell types apart, and do not know what they mean. */
  readonly type?: string;
  /** For `call`, if `other` names its store: whether an earlier request has been waiting there for long. */
  readonly hasOldRequest?: boolean;
  /** For `answer`: the region of the request, if it names one. */
  readonly region?: number | undefined;
}

/** Tells whether an order has taken effect by now. `undefined` if no order was needed. */
export type PendingOrder = (() => boolean) | undefined;

/** Sends orders to the leaders of regions. An order may be lost or refused. `choice` is any whole number. */
export interface RegionControl {
  readonly movesPeers: boolean;
  readonly splits: boolean;
  ledBy(store: Address): readonly number[];
  transferTo(region: number, store: Address): PendingOrder;
  transferFrom(region: number, store: Address, choice: number): PendingOrder;
  remove(region: number, store: Address): PendingOrder;
  add(region: number, store: Address): PendingOrder;
  split(region: number, choice: number): void;
}

type LastingMove =
  | AsymmetricPartitionFault
  | DuplicationFault
  | GhostsFault
  | HoldFault
  | LossFault
  | PartitionFault
  | ReorderingFault
  | SlowDiskFault
  | StallFault;
type WithoutWindow<Fault> = Fault extends Window ? Omit<Fault, keyof Window> : never;

/** A simple fault that a tactic has started. */
export type Move = LastingMove | CrashFault | DiskErrorFault;

/** A tactic gives up if it waits for longer than this. It is the time that lab7b allows for an operation. */
const PATIENCE_MS = 10_000;

const SENDERS_MAX = 24;

/** A tactic that has begun, and when it did. */
export interface PlayedTactic {
  readonly tactic: FaultData;
  readonly atMs: number;
}

interface Wait {
  readonly fits: (observation: Observation) => boolean;
  readonly end: (observation: Observation | undefined) => void;
}

/** Plays the tactics of a run, one after another. After `heal`, a tactic never resumes. */
export class TacticPlayer {
  /** The faults that tactics have started so far. */
  readonly moves: Move[] = [];
  readonly played: PlayedTactic[] = [];
  /** Set by a scenario whose regions may change. */
  regions: RegionControl | undefined;
  /** The clients that have begun an update so far. */
  readonly writers: Address[] = [];
  /** The senders of the last messages between stores. */
  private readonly senders: Address[] = [];
  private readonly open = new Set<() => void>();
  private wait: Wait | undefined;
  private queue = Promise.resolve();
  private unfinished = 0;
  private onFinished: (() => void) | undefined;
  private isStopped = false;

  constructor(
    private readonly simulation: Simulation,
    private readonly environment: FaultEnvironment,
    private readonly describe: (move: Move) => string,
  ) {}

  /** Plays a tactic at its time, or as soon as the earlier ones have ended. Its moves end with it. */
  enqueue(tactic: FaultData & { readonly atMs: number }, description: string, play: () => Promise<void>): void {
    this.unfinished++;
    const turn = async (): Promise<void> => {
      this.played.push({ tactic, atMs: this.nowMs });
      this.note(SIMULATION_ACTOR, () => description);
      await play();
      for (const end of this.open) end();
      if (--this.unfinished === 0) this.onFinished?.();
    };
    this.environment.at(tactic.atMs, () => {
      this.queue = this.queue.then(turn).catch((error: unknown) => this.simulation.failWith(error));
    });
  }

  /** Resolves when all tactics have ended. */
  finished(): Promise<void> {
    return this.unfinished === 0 ? Promise.resolve() : new Promise((resolve) => (this.onFinished = resolve));
  }

  stop(): void {
    this.isStopped = true;
    this.wait = undefined;
    for (const end of this.open) end();
  }

  /** The scenario calls this for everything that tactics may react to. */
  observe(observation: Observation): void {
    const { kind, actor, other = actor, isUpdate } = observation;
    if (kind === 'call' && isUpdate === true && !this.writers.includes(actor)) this.writers.push(actor);
    if (kind === 'send' && !isClient(other) && this.senders.push(actor) > SENDERS_MAX) this.senders.shift();
    if (this.wait?.fits(observation) === true) this.wait.end(observation);
  }

  /** The ids of all stores, except the given ones. The scheduler and SQL nodes are not stores. */
  storesExcept(...excluded: readonly Address[]): Address[] {
    return this.environment.storeIds().filter((id) => isStore(id) && !excluded.includes(id));
  }

  /** Waits for the next observation that fits. Returns `undefined` if there is none within `patienceMs`. */
  next(fits: Wait['fits'], patienceMs = PATIENCE_MS): Promise<Observation | undefined> {
    return new Promise((resolve) => {
      if (this.isStopped) return;
      const end: Wait['end'] = (observation) => {
        if (this.wait?.end !== end) return;
        this.wait = late.run = undefined;
        resolve(observation);
      };
      const late = this.simulation.schedule(patienceMs * MICROSECONDS_PER_MILLISECOND, () => end(undefined));
      this.wait = { fits, end };
    });
  }

  /** Waits until clients have completed `count` operations. Returns the store that answered the last one. */
  async answers(count: number): Promise<Address | undefined> {
    let seen = 0;
    return (await this.next(({ kind }) => kind === 'answer' && ++seen >= count))?.actor;
  }

  sleep(milliseconds: number): Promise<void> {
    return new Promise((resolve) => this.environment.at(this.nowMs + milliseconds, resolve));
  }

  /** Starts a fault now. It lasts until the returned function is called, or the tactic ends. */
  start(fault: WithoutWindow<LastingMove>, reason: string): () => void {
    const move: LastingMove & FaultData = { ...fault, fromMs: this.nowMs, toMs: Infinity };
    const index = this.moves.push(move) - 1;
    this.note(SIMULATION_ACTOR, () => `${this.describe(move)} (${reason})`);
    this.environment.start(move);
    const end = (): void => {
      if (!this.open.delete(end)) return;
      this.moves[index] = { ...move, toMs: this.nowMs };
      this.note(SIMULATION_ACTOR, () => `end of: ${this.describe(move)}`);
      this.environment.end(move);
    };
    this.open.add(end);
    return end;
  }

  /** Separates the stores of `side` from the other stores. Clients still reach all stores. */
  separate(side: readonly Address[], reason: string): () => void {
    return this.start({ kind: 'partition', side, from: this.storesExcept(...side) }, reason);
  }

  /** The store loses its power and all unsynced writes, and starts again `downMs` later. */
  crash(store: Address, downMs: number, reason: string): void {
    this.moves.push({ kind: 'crash', store, atMs: this.nowMs, afterCalls: 0, downMs });
    this.note(actorName(store), () => `${actorName(store)} loses its power (${reason})`);
    const node = this.environment.store(store);
    node?.crash('lost');
    this.environment.at(this.nowMs + downMs, () => node?.restart());
  }

  /** The store's next write fails. If the error crashes the store, it starts again `downMs` later. */
  failWrite(store: Address, downMs: number, reason: string): void {
    const move: DiskErrorFault = { kind: 'disk error', store, atMs: this.nowMs, downMs };
    this.moves.push(move);
    this.note(actorName(store), () => `${this.describe(move)} (${reason})`);
    this.environment.store(store)?.failNextWrite(downMs);
  }

  /** Old messages of the other stores arrive at `store` now. Call it while a move lets the store have ghosts. */
  sendGhosts(store: Address): void {
    for (const from of this.storesExcept(store)) this.environment.network.sendGhosts(from, store);
  }

  /**
   * The one of `stores` that has sent the most messages lately. With a leader, this is the leader, even if other stores
   * pass its answers on to the clients.
   */
  busiest(stores: readonly Address[]): Address {
    const count = (store: Address): number => this.senders.filter((sender) => sender === store).length;
    return stores.reduce((best, store) => (count(store) > count(best) ? store : best));
  }

  /** `store` and as many of the following stores as a minority can have. */
  minorityWith(store: Address): Address[] {
    const all = this.storesExcept();
    const size = Math.floor((all.length - 1) / 2);
    return Array.from({ length: size }, (_, i) => all[(all.indexOf(store) + i) % all.length]!);
  }

  private get nowMs(): number {
    return this.simulation.now / MICROSECONDS_PER_MILLISECOND;
  }

  private note(actor: string, what: () => string): void {
    this.simulation.note(actor, 'fault', () => ({ what: what() }));
  }
}
