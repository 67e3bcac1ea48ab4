import { setTimeout as sleep } from 'node:timers/promises';

import type { KvClient } from '#cluster/client/kv-client';
import { FAST_COMMITS } from '#cluster/profiles';
import type { ClusterClient } from '#server/connect/cluster-client';
import { purpose } from '#harness/simulation/choices/choices';
import { SeededChoices } from '#harness/simulation/choices/seeded';

import type { Findings } from './findings';
import { until } from './machines/commands';
import { NewKeys } from './new-keys';
import type { Observe } from './pause-check';
import { Registers } from './registers';
import { type SqlLogin, SqlTransfers } from './sql-transfers';
import { Transfers } from './transfers';

const LOAD = purpose('torture: what a client does');
const TWO_TO_32 = 2 ** 32;

/** The mean pause between two operations of a client, in milliseconds. It leaves processor time for the stores. */
const PAUSE_MS = 200;
const CLIENTS = { newKeys: 3, registers: 4, transfers: 3, sql: 2 };
/** The pause between reads that verify the data. It is longer, because these reads are more expensive. */
const CHECK_PAUSE_MS = 1_000;
/** The pause between two large puts, which make regions split. */
const LARGE_PAUSE_MS = 50;
/** The timeout of the final read, in milliseconds. After it, the data counts as unreadable. */
const LAST_READ_MS = 60_000;

export interface LoadOptions {
  readonly seed: number;
  readonly findings: Findings;
  readonly observe: Observe;
  /** The SQL server. Without it, there are no SQL clients. */
  readonly sqlLogin: SqlLogin | undefined;
}

/** Clients that use the cluster at the same time, until they are stopped. */
export class Load {
  readonly newKeys: NewKeys;
  readonly registers: Registers;
  readonly transfers: Transfers;
  readonly sql: SqlTransfers | undefined;
  operations = 0;
  private readonly findings: Findings;
  private readonly random: () => number;
  private readonly running: Promise<void>[] = [];
  private isStopped = false;
  private drawn = 0;
  private clients = 0;

  constructor(client: ClusterClient, { seed, findings, observe, sqlLogin }: LoadOptions) {
    const choices = new SeededChoices(seed, 'torture');
    const random = (): number => choices.choose(LOAD, 0, ++this.drawn, TWO_TO_32) / TWO_TO_32;
    [this.findings, this.random] = [findings, random];
    this.newKeys = new NewKeys(observed(client.keys(), observe), random, findings);
    this.registers = new Registers(observed(client.keys(), observe), random);
    this.transfers = new Transfers(client.transactions(FAST_COMMITS), random, findings, observe);
    this.sql = sqlLogin === undefined ? undefined : new SqlTransfers(sqlLogin, random, findings, observe);
  }

  /** @throws StepFailed */
  async start(): Promise<void> {
    await until('the accounts cannot be opened', () => this.transfers.open());
    await until('the SQL tables cannot be created', () => this.sql?.open() ?? true);
    const { newKeys, registers, transfers, sql } = this;
    for (let i = 0; i < CLIENTS.newKeys; i++) this.repeat(++this.clients, PAUSE_MS, (id) => newKeys.put(id));
    for (let i = 0; i < CLIENTS.registers; i++) this.repeat(++this.clients, PAUSE_MS, (id) => registers.use(id));
    for (let i = 0; i < CLIENTS.transfers; i++) this.repeat(++this.clients, PAUSE_MS, (id) => transfers.transfer(id));
    this.repeat(++this.clients, CHECK_PAUSE_MS, () => newKeys.scan());
    this.repeat(++this.clients, CHECK_PAUSE_MS, (id) => transfers.audit(id));
    if (sql === undefined) return;
    for (let i = 0; i < CLIENTS.sql; i++) this.repeat(++this.clients, 2 * PAUSE_MS, (id) => sql.transfer(id));
    this.repeat(++this.clients, CHECK_PAUSE_MS, (id) => sql.audit(id));
  }

  /** Starts one operation of each workload, by a new client. */
  sendOnce(): void {
    const id = ++this.clients;
    const started = [this.newKeys.put(id), this.registers.use(id), this.transfers.transfer(id)];
    if (this.sql !== undefined) started.push(this.sql.transfer(id));
    this.running.push(
      Promise.all(started).then(
        () => undefined,
        (error: unknown) => this.failed(error),
      ),
    );
  }

  /** Puts large values into one place of the key space until `action` has completed, so that regions split there. */
  async whileSplitting(action: () => Promise<void>): Promise<void> {
    const position = this.random();
    let isOver = false;
    this.repeat(
      0,
      LARGE_PAUSE_MS,
      (id) => this.newKeys.put(id, position),
      () => isOver,
    );
    await action().finally(() => (isOver = true));
  }

  /** Completes when the operations in flight have ended. @throws StepFailed if one of them never ends */
  async stop(): Promise<void> {
    this.isStopped = true;
    let hasEnded = false;
    void Promise.all(this.running).then(() => (hasEnded = true));
    await until('a request of a client does not end', () => hasEnded);
  }

  /** Reads all data, and checks everything that the clients have observed. */
  async check(): Promise<void> {
    const { newKeys, registers, transfers, findings } = this;
    await this.untilRead('the new keys', () => newKeys.checkAll());
    await this.untilRead('the registers', () => registers.readAll(0));
    await this.untilRead('the accounts', async () => (await transfers.audit(0)) === 'committed');
    const { sql } = this;
    if (sql !== undefined) await this.untilRead('the SQL tables', () => sql.checkAll());
    try {
      registers.check();
    } catch (error) {
      findings.add((error as Error).message);
    }
    transfers.check();
  }

  private async untilRead(what: string, read: () => Promise<boolean>): Promise<void> {
    const deadline = performance.now() + LAST_READ_MS;
    while (!(await read())) if (performance.now() > deadline) return this.findings.add(`${what} cannot be read`);
  }

  private repeat(
    client: number,
    pauseMs: number,
    operation: (client: number) => Promise<unknown>,
    isOver = (): boolean => false,
  ): void {
    const loop = async (): Promise<void> => {
      while (!this.isStopped && !isOver()) {
        await operation(client);
        this.operations++;
        await sleep(Math.random() * 2 * pauseMs);
      }
    };
    this.running.push(loop().catch((error: unknown) => this.failed(error)));
  }

  private failed(error: unknown): void {
    this.findings.add(`a client failed: ${(error as Error).stack ?? String(error)}`);
  }
}

/** A client whose requests are observed. Every result other than an answer is a failure. */
function observed(kv: KvClient, observe: Observe): Pick<KvClient, 'get' | 'put' | 'delete' | 'scan'> {
  const call = <Result extends { readonly kind: string }>(name: string, request: () => Promise<Result>) =>
    observe(request, ({ kind }) => (kind === 'answered' ? undefined : `${name}: ${kind}`));
  return {
    get: (request) => call('get', () => kv.get(request)),
    put: (request) => call('put', () => kv.put(request)),
    delete: (request) => call('delete', () => kv.delete(request)),
    scan: (request) => call('scan', () => kv.scan(request)),
  };
}
