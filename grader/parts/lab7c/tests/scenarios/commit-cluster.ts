import type { ScenarioContext } from '#harness/scenario/context';
import type { SimulatedNode } from '#harness/simulation/simulated-node';
import { MICROSECONDS_PER_MILLISECOND } from '#harness/simulation/simulation';
import { textOf } from '#kit/bytes';
import type { Method } from '#kit/design/transaction-client';
import { composeTimestamp } from '#kit/timestamp';
import type { GetRequest, GetResponse } from '#kit/wire/kvrpc';

import type { AnyRequest } from './check-request';
import { CommitLedger } from './ledger';
import { ModelStore } from './model-store';

/** The oracle's clock is far ahead of the clients' clocks, so that a mix-up shows. */
const ORACLE_OFFSET_MS = 100_000;
const STORES = 3;

/** What the host adds to a request. A store executes a request with `isAnswerLost`, but never answers it. */
export interface Envelope {
  readonly region: number;
  readonly isAnswerLost?: boolean;
}

export type NodeService = Record<string, (request: never) => unknown>;

/** The answer of a store to a request for a region that was split. */
export const REGION_NOT_FOUND = { regionError: { message: 'the region was split' } };

/** An oracle and three stores. Region n is on store n modulo 3. */
export class CommitCluster {
  ledger = new CommitLedger();
  store = new ModelStore(this.ledger);
  readonly oracle: SimulatedNode<NodeService>;
  readonly stores: readonly SimulatedNode<NodeService>[];
  /** The number of requests of the solution, including those for timestamps. */
  requests = 0;
  private logical = 0;

  private constructor(readonly context: ScenarioContext) {
    this.oracle = context.scheduler<NodeService>(() => Promise.resolve({ tso: this.answering(() => this.issue()) }));
    this.stores = Array.from({ length: STORES }, () => context.store(() => Promise.resolve(this.service())));
    context.describeProgress = () =>
      [...this.ledger.transactions.values()]
        .filter(({ history }) => history.undecided.length > 0)
        .map((entry) => this.ledger.tell(entry))
        .join('\n');
  }

  static async start(context: ScenarioContext): Promise<CommitCluster> {
    const cluster = new CommitCluster(context);
    for (const node of [cluster.oracle, ...cluster.stores]) await node.start();
    return cluster;
  }

  get nowMs(): number {
    return this.context.simulation.now / MICROSECONDS_PER_MILLISECOND;
  }

  storeOf(region: number): SimulatedNode<NodeService> {
    return this.stores[(region - 1) % STORES]!;
  }

  /** Empties the stores. No request may be in flight. */
  clear(): void {
    this.ledger = new CommitLedger();
    this.store = new ModelStore(this.ledger);
  }

  private issue(): object {
    const timestamp = { physical: ORACLE_OFFSET_MS + Math.floor(this.nowMs), logical: ++this.logical % 2 ** 18 };
    this.ledger.issued.add(composeTimestamp({ physicalMs: timestamp.physical, logical: timestamp.logical }));
    return { timestamp };
  }

  private service(): NodeService {
    const execute = (method: Method) =>
      this.answering((request: AnyRequest & Envelope) => {
        if (!this.store.regions.some(({ id }) => id === request.region)) return REGION_NOT_FOUND;
        const entry = this.ledger.transactions.get((request.startVersion ?? request.lockTs)!)!;
        const response = this.store[method](entry, request as never, request.region);
        this.ledger.checkStored(entry);
        return response;
      });
    const methods = ['kvPrewrite', 'kvCommit', 'kvBatchRollback', 'kvCheckTxnStatus', 'kvResolveLock'] as const;
    const kvGet = (request: GetRequest): GetResponse => {
      const response = this.store.kvGet(request);
      if (response.error === undefined) this.ledger.noteRead(textOf(request.key), request.version);
      return response;
    };
    return { kvGet, ...Object.fromEntries(methods.map((method) => [method, execute(method)])) };
  }

  private answering<Request extends Partial<Envelope>>(handle: (request: Request) => unknown) {
    return (request: Request): unknown => {
      const response = handle(request);
      return request.isAnswerLost === true ? new Promise(() => undefined) : response;
    };
  }
}
