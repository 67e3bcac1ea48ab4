import type { ChangeReader } from '#cluster/changes/change-reader';
import type { ExpiredLocks } from '#cluster/changes/expired-locks';
import { RegionRequests } from '#cluster/client/region-requests';
import { type Purpose, purpose } from '#harness/simulation/choices/choices';
import type { ScenarioContext } from '#harness/scenario/context';
import { clientRuntime } from '#harness/scenario/store/client-runtime';
import { SimulatedConnection } from '#harness/scenario/store/simulated-connection';
import { CrashingClient } from '#harness/scenario/transactions/crashing-client';
import type { TransactionCluster } from '#harness/scenario/transactions/transaction-cluster';
import type { SimulatedNode } from '#harness/simulation/simulated-node';
import { printTimestamp } from '#kit/timestamp';
import { Unavailable } from '#kit/unavailable';
import type { ResolvedChanges } from '#kit/changes/change';
import { describeTransaction } from '#grader/parts/scenarios/changes/committed-changes';

import { DeliveredChanges } from './delivered-changes';
import { RegionAnswers } from './region-answers';

const RESTART: Purpose = purpose('feed: restart of the reader');
const PAUSE_MS = 10;
const LOCK_TTL_MS = 200;

/** A reader that follows a feed in the simulation. It runs the solution's code, and may crash between two steps. */
export class SimulatedReader {
  readonly answers = new RegionAnswers();
  readonly delivered = new DeliveredChanges();
  private readonly node: SimulatedNode<ChangeReader>;
  private readonly client;
  private crashing: CrashingClient;
  private rounds = 0;

  constructor(
    private readonly context: ScenarioContext,
    private readonly cluster: TransactionCluster,
    /** The reader crashes in a round of requests to the regions with probability 1 / `crashOneOf`. 0 means never. */
    private readonly crashOneOf = 0,
  ) {
    this.client = context.client();
    this.crashing = new CrashingClient(context.simulation);
    this.node = context.store((_, code) => {
      const { ChangeReader: Reader } = code.load('#cluster/changes/change-reader');
      const { ExpiredLocks: Locks } = code.load('#cluster/changes/expired-locks');
      return Promise.resolve(this.reader(Reader, Locks));
    });
    context.simulation.note(this.node.actor, 'subject', () => ({ name: 'reader of the feed', kind: 'store' }));
  }

  private reader(Reader: typeof ChangeReader, Locks: typeof ExpiredLocks): ChangeReader {
    const { group, scheduler, options } = this.cluster;
    const crashing = (this.crashing = new CrashingClient(this.context.simulation));
    const runtime = crashing.runtime(clientRuntime(this.context.simulation, this.client.id));
    const connection = crashing.connection(new SimulatedConnection(this.client, group));
    const find = group.regionsFor(this.client);
    const requests = new RegionRequests({ connection, regions: (key) => crashing.call(() => find(key)), runtime });
    const calls = scheduler.clientFor(this.client);
    const timestamp = (): Promise<bigint> => crashing.call(() => calls.timestamp());
    return new Reader({
      requests: this.answers.watch(requests),
      runtime,
      feedId: this.node.incarnations,
      range: {},
      from: this.delivered.position,
      skipsCopies: false,
      safePoint: () => crashing.call(() => calls.gcSafePoint()),
      expiredLocks: new Locks({ requests, timestamp, runtime, ...options }),
      lockTtlMs: LOCK_TTL_MS,
    });
  }

  /** Follows the feed until `isDone`. */
  async run(isDone: () => boolean): Promise<void> {
    if (!this.node.isUp) await this.node.start();
    while (!isDone()) {
      await this.next();
      await this.context.simulation.sleep(PAUSE_MS);
    }
  }

  private async next(): Promise<void> {
    const { simulation } = this.context;
    if (this.crashOneOf > 0 && simulation.choices.choose(RESTART, 0, ++this.rounds * 2, this.crashOneOf) === 0)
      this.crashing.crashAt({
        atCall: 1 + simulation.choices.choose(RESTART, 0, this.rounds * 2 + 1, 10),
        isSent: true,
      });
    const crashed = this.crashing.crashed.then(() => 'crashed' as const);
    const found = await Promise.race([crashed, this.read()]);
    if (found !== 'crashed') return;
    this.context.cover('a reader crashed');
    await this.node.start();
  }

  private async read(): Promise<void> {
    try {
      const found = await this.node.service!.next();
      this.context.simulation.note(this.node.actor, 'result', () => ({ what: describeFound(found) }));
      this.delivered.add(found);
    } catch (error) {
      if (!(error instanceof Unavailable)) throw error;
    }
  }
}

function describeFound({ transactions, resolved }: ResolvedChanges): string {
  return (
    `${transactions.map(describeTransaction).join('; ') || 'no transactions'}; ` +
    `complete up to ${printTimestamp(resolved)}`
  );
}
