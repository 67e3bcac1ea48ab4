import { KEY_PREFIX, VALUE_PREFIX, withPrefix } from '#grader/parts/scenarios/settings';
import {
  type KeyValueMapInput,
  type KeyValueMapOutput,
  keyValueMapModel,
} from '#harness/checkers/linearizability/models/key-value-map';
import { chooseBetween, chooseWeighted, purpose } from '#harness/simulation/choices/choices';
import { keyValueModel } from '#harness/checkers/linearizability/models/key-value';
import { readsOfKeys } from '#harness/checkers/linearizability/models/reads-of-keys';
import { checkLinearizable } from '#harness/scenario/check-linearizable';
import type { ScenarioContext } from '#harness/scenario/context';
import { History } from '#harness/scenario/history';
import { type ClientTimeouts, StoreClient } from '#harness/scenario/store/store-client';
import type { StoreGroup } from '#harness/scenario/store/store-group';
import type { CallEnd } from '#harness/trace/vocabulary';
import { MICROSECONDS_PER_MILLISECOND } from '#harness/simulation/simulation';
import { bytesOf } from '#kit/bytes';

const KEY = purpose('workload: key');
const WHAT = purpose('workload: what to do');
const LIMIT = purpose('workload: limit');
const GAP = purpose('workload: from one operation to the next');

const KEYS = ['a', 'b', 'c', 'd', 'e'] as const;

export type OperationKind = 'get' | 'put' | 'delete' | 'scan';

const DEFAULT_WEIGHTS = { get: 4, put: 3, delete: 1, scan: 2 };

type MapHistory = History<KeyValueMapInput, KeyValueMapOutput>;

export interface ClientWorkloadOptions {
  readonly clients: number;
  /** Virtual time after which clients begin no operation. Default: the argument of `run`. */
  readonly untilMs?: number;
  /**
   * The maximum time from the beginning of one operation of a client to that of the next, in virtual milliseconds. It
   * is longer if the first operation takes longer. Default: 50.
   */
  readonly everyMs?: number;
  readonly timeouts?: ClientTimeouts;
  /** Default: "a" to "e", after the key prefix of the run. */
  readonly keys?: readonly Uint8Array[];
  /** Returns the value for a put. The default is `unique`, which differs for each operation. */
  readonly valueFor?: (unique: Uint8Array, client: number, operation: number) => Uint8Array;
  /** The operations from which a client draws with equal probability. Default: a mix of all kinds. */
  readonly mixOf?: (client: number) => readonly OperationKind[] | undefined;
  /** Is called for each operation that was answered. `begunAt` is in virtual microseconds. */
  readonly onAnswer?: (client: number, what: OperationKind, begunAt: number) => void;
}

/** A client that the workload can use. */
export type WorkloadClient = Pick<StoreClient, 'id' | 'get' | 'put' | 'delete' | 'scan'>;

/** The interface through which the workload uses a cluster that is not a `StoreGroup`. */
export interface OtherStores {
  newClient(): WorkloadClient;
  describe(): string;
}

/**
 * Clients that get, put, delete and scan shared keys. Each client runs one operation at a time, and all operations are
 * recorded in a history.
 */
export class ClientWorkload {
  private readonly history: MapHistory;
  private readonly clients: readonly WorkloadClient[];
  private readonly keys: readonly Uint8Array[];
  /** The number of the last operation of each client, by its id. */
  private readonly numbers = new Map<number, number>();
  answered = 0;

  constructor(
    private readonly context: ScenarioContext,
    group: StoreGroup | OtherStores,
    private readonly options: ClientWorkloadOptions,
  ) {
    const newClient = (): WorkloadClient =>
      'newClient' in group
        ? group.newClient()
        : new StoreClient(context.simulation, context.client(), group, options.timeouts);
    this.history = new History(context, keyValueMapModel);
    this.clients = Array.from({ length: options.clients }, newClient);
    this.keys = options.keys ?? KEYS.map((key) => withPrefix(context, KEY_PREFIX, bytesOf(key)));
    for (const { id } of this.clients) this.numbers.set(id, 0);
    context.describe = () => `${group.describe()}\n${this.history.print()}`;
  }

  /** Completes when every client has finished its last operation. */
  async run(untilMs = this.options.untilMs ?? 0): Promise<void> {
    await Promise.all(this.clients.map((client) => this.runClient(client, untilMs)));
  }

  /** Each client begins `count` operations at the same moment. */
  async burst(count: number, what: OperationKind): Promise<void> {
    await Promise.all(this.clients.flatMap((client) => Array.from({ length: count }, () => this.next(client, [what]))));
  }

  /**
   * Runs one client. Start times are drawn in advance, so that skipping or shortening an operation does not shift the
   * later ones.
   */
  private async runClient(client: WorkloadClient, untilMs: number): Promise<void> {
    const { simulation } = this.context;
    const { everyMs = 50 } = this.options;
    let begin = simulation.now;
    while (Math.max(simulation.now, this.nextDueAt(client)) < untilMs * MICROSECONDS_PER_MILLISECOND) {
      await this.next(client);
      const gap = chooseBetween(simulation.choices, GAP, client.id, this.numbers.get(client.id)!, 0, everyMs);
      begin = Math.max(begin + gap * MICROSECONDS_PER_MILLISECOND, simulation.now);
      await simulation.sleep((begin - simulation.now) / MICROSECONDS_PER_MILLISECOND);
    }
  }

  private nextDueAt({ id }: WorkloadClient): number {
    return this.context.dueAt(id, this.numbers.get(id)! + 1);
  }

  /**
   * Each client continues until one operation is answered. A write whose leader is deposed can still end with an
   * unknown outcome.
   */
  async untilAnswered(): Promise<void> {
    await Promise.all(
      this.clients.map(async (client) => {
        while (!(await this.next(client))) continue;
      }),
    );
  }

  /** @returns whether the operation was answered, or skipped by shrinking */
  private async next(client: WorkloadClient, mix = this.options.mixOf?.(client.id)): Promise<boolean> {
    const number = this.numbers.get(client.id)! + 1;
    this.numbers.set(client.id, number);
    const begunAt = this.context.simulation.now;
    const below = (bound: number): number => this.context.simulation.choices.choose(WHAT, client.id, number, bound);
    const what = mix === undefined ? chooseWeighted(DEFAULT_WEIGHTS, below) : mix[below(mix.length)]!;
    const outcome = await this.operate(client, number, what);
    if (outcome === 'answered') {
      this.answered++;
      this.options.onAnswer?.(client.id, what, begunAt);
    }
    if (outcome === 'unknown') this.context.cover('an outcome was unknown');
    return outcome === 'answered' || outcome === 'skipped';
  }

  private operate(client: WorkloadClient, number: number, what: OperationKind): Promise<CallEnd | 'skipped'> {
    const { choices } = this.context.simulation;
    const key = this.keys[choices.choose(KEY, client.id, number, this.keys.length)]!.slice();
    const limit = chooseBetween(choices, LIMIT, client.id, number, 1, this.keys.length);
    const unique = withPrefix(this.context, VALUE_PREFIX, bytesOf(`${client.id}.${number}`));
    const value = this.options.valueFor?.(unique, client.id, number) ?? unique;
    const { history } = this;
    if (what === 'get')
      return history.record(
        client.id,
        { kind: 'get', key },
        () => client.get(key),
        (found) => ({ value: found }),
      );
    if (what === 'put')
      return history.record(
        client.id,
        { kind: 'put', key, value },
        () => client.put(key, value),
        () => ({}),
      );
    if (what === 'delete')
      return history.record(
        client.id,
        { kind: 'delete', key },
        () => client.delete(key),
        () => ({}),
      );
    return history.record(
      client.id,
      { kind: 'scan', start: key, limit },
      () => client.scan(key, limit),
      (entries) => ({ entries }),
    );
  }

  checkLinearizable(): void {
    checkLinearizable(keyValueMapModel, this.history);
  }

  /**
   * Checks linearizability per key. A scan is atomic only within a region, so it counts as one read of each key in its
   * range.
   */
  checkKeysLinearizable(): void {
    checkLinearizable(keyValueModel, readsOfKeys(this.history, this.keys));
  }
}
