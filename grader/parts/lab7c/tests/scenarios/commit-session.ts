/** The given half of a client: it begins transactions and reads. The solution commits, and resolves locks. */
import { check } from '#harness/scenario/check';
import type { SimulatedClient } from '#harness/simulation/simulated-client';
import type { SimulatedNode } from '#harness/simulation/simulated-node';
import { EMPTY_BYTES, bytesOf, copyBytes } from '#kit/bytes';
import { type CommitClient, type Outcome, REQUEST_TIMEOUT_MS } from '#kit/design/transaction-client';
import { printTimestamp } from '#kit/timestamp';
import { type GetResponse, Op } from '#kit/wire/kvrpc';

import { ClientProcess, type Fates, timestampOf } from './client-process';
import type { CommitCluster, NodeService } from './commit-cluster';
import { RequestHistory } from './history';
import type { LedgerEntry } from './ledger';
import { regionWith } from './model-store';

/** `commit` returns within this time, whatever happens to its requests. */
export const COMMIT_MS_MAX = 20_000;
const READ_PAUSE_MS_MAX = 100;

export interface Begun {
  readonly startTimestamp: bigint;
  readonly beganAtMs: number;
}

export class CommitSession {
  readonly client: SimulatedClient;
  private running: { readonly process: ClientProcess; readonly solution: CommitClient } | undefined;

  constructor(private readonly cluster: CommitCluster) {
    this.client = cluster.context.client();
  }

  /** The running life of the client. After a crash, this starts a new one with fresh modules. */
  get life(): NonNullable<CommitSession['running']> {
    if (this.running?.process.isAlive === true) return this.running;
    const process = new ClientProcess(this.cluster, this.client);
    const { createClient } = this.cluster.context.clientCode().load('#labs/lab7c/client');
    return (this.running = { process, solution: createClient(process.host) });
  }

  inject(...fates: readonly Fates[]): void {
    this.life.process.inject(...fates);
  }

  end(): void {
    this.running?.process.end();
  }

  async begin(): Promise<Begun> {
    const beganAtMs = this.cluster.nowMs;
    const response = await this.untilAnswered(this.cluster.oracle, 'timestamp', 'tso', {});
    return {
      beganAtMs,
      startTimestamp: (timestampOf({ kind: 'answered', response }) as { response: bigint }).response,
    };
  }

  /** Reads the keys in one snapshot, and lets the solution resolve the locks that are in the way. */
  async read(keys: readonly string[], begun?: Begun): Promise<void> {
    const { store, context } = this.cluster;
    const version = (begun ?? (await this.begin())).startTimestamp;
    const what = `read ${keys.join(', ')} at ${printTimestamp(version)}`;
    await this.client.operation(what, async () => {
      for (let rest = keys, pauseMs = 2; ; pauseMs = Math.min(2 * pauseMs, READ_PAUSE_MS_MAX)) {
        const answers = rest.map((key) => {
          const node = this.cluster.storeOf(regionWith(store.regions, bytesOf(key)));
          return this.untilAnswered(node, `get ${key}`, 'kvGet', {
            key: bytesOf(key),
            version,
          }) as Promise<GetResponse>;
        });
        const met = (await Promise.all(answers)).map(({ error }) => (error?.locked ? [error.locked] : []));
        rest = rest.filter((_, i) => met[i]!.length > 0);
        if (rest.length === 0) return { kind: 'answered', response: 'done' };
        context.cover('a read met a lock');
        const { process, solution } = this.life;
        await Promise.race([solution.resolve(met.flat()), process.crashed]);
        await context.simulation.sleep(pauseMs);
      }
    });
  }

  /** Commits writes of the keys. The key "d" is deleted. The entry has no outcome if the client has crashed. */
  async write(keys: readonly string[], begun?: Begun): Promise<LedgerEntry> {
    const { ledger, context } = this.cluster;
    const { startTimestamp, beganAtMs } = begun ?? (await this.begin());
    const start = printTimestamp(startTimestamp);
    const mutations = () =>
      [...keys].sort().map((key) => ({
        op: key === 'd' ? Op.Del : Op.Put,
        key: bytesOf(key),
        value: key === 'd' ? copyBytes(EMPTY_BYTES) : bytesOf(`${key}${ledger.transactions.size}`),
      }));
    const [own, given] = [mutations(), mutations()];
    const entry: LedgerEntry = {
      startTimestamp,
      beganAtMs,
      mutations: own,
      name: this.client.actor,
      history: new RequestHistory(),
      unansweredCommits: 0,
    };
    ledger.transactions.set(startTimestamp, entry);
    const { process, solution } = this.life;
    const commit = async (): Promise<void> => {
      const outcome = (await solution.commit({ startTimestamp, beganAtMs, mutations: given })) as Outcome | undefined;
      if (!process.isAlive) return;
      const isOutcome = outcome !== undefined && ['committed', 'aborted', 'unknown'].includes(outcome?.kind);
      check(isOutcome, 'known outcomes', () => 'commit must return an Outcome: committed, aborted or unknown.');
      ledger.checkOutcome(entry, { ...outcome });
      context.cover(`an outcome was ${outcome.kind}`);
    };
    const run = async () => {
      await Promise.race([commit(), process.crashed]);
      const kind = entry.outcome?.kind ?? 'unknown';
      return kind === 'unknown' ? ({ kind } as const) : ({ kind: 'answered', response: kind } as const);
    };
    const told = { result: () => entry.outcome?.kind ?? 'the client crashed' };
    await this.client.operation(`commit transaction ${start}: ${keys.join(', ')}`, run, undefined, told);
    return entry;
  }

  private async untilAnswered(node: SimulatedNode<NodeService>, name: string, method: string, request: object) {
    for (;;) {
      const reply = await this.client.ask(node, name, method, request as never, REQUEST_TIMEOUT_MS);
      if (reply.kind === 'answered') return reply.response;
      await this.cluster.context.simulation.sleep(20);
    }
  }
}
