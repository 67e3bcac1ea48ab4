import { setTimeout as sleep } from 'node:timers/promises';

import type { ClusterClient } from '#server/connect/cluster-client';
import { purpose } from '#harness/simulation/choices/choices';
import { SeededChoices } from '#harness/simulation/choices/seeded';

import type { Findings } from './findings';
import { NewKeys } from './new-keys';
import { Registers } from './registers';
import { Transfers } from './transfers';

const LOAD = purpose('torture: what a client does');
const TWO_TO_32 = 2 ** 32;

/** The mean pause between two operations of a client, in milliseconds. It leaves processor time for the stores. */
const PAUSE_MS = 50;
const CLIENTS = { newKeys: 5, registers: 4, transfers: 4 };
/** The pause between reads that verify the data. It is longer, because these reads are more expensive. */
const CHECK_PAUSE_MS = 500;
/** The timeout of the final read, in milliseconds. After it, the data counts as unreadable. */
const LAST_READ_MS = 60_000;

/** Clients that use the cluster at the same time, until they are stopped. */
export class Load {
  readonly newKeys: NewKeys;
  readonly registers: Registers;
  readonly transfers: Transfers;
  operations = 0;
  private readonly running: Promise<void>[] = [];
  private isStopped = false;
  private drawn = 0;

  constructor(
    client: ClusterClient,
    seed: number,
    private readonly findings: Findings,
  ) {
    const choices = new SeededChoices(seed, 'torture');
    const random = (): number => choices.choose(LOAD, 0, ++this.drawn, TWO_TO_32) / TWO_TO_32;
    this.newKeys = new NewKeys(client.keys(), random, findings);
    this.registers = new Registers(client.keys(), random);
    this.transfers = new Transfers(client.transactions(), random, findings);
  }

  async start(): Promise<void> {
    while (!(await this.transfers.open()));
    const { newKeys, registers, transfers } = this;
    let client = 0;
    for (let i = 0; i < CLIENTS.newKeys; i++) this.repeat(++client, PAUSE_MS, (id) => newKeys.put(id));
    for (let i = 0; i < CLIENTS.registers; i++) this.repeat(++client, PAUSE_MS, (id) => registers.use(id));
    for (let i = 0; i < CLIENTS.transfers; i++) this.repeat(++client, PAUSE_MS, (id) => transfers.transfer(id));
    this.repeat(++client, CHECK_PAUSE_MS, () => newKeys.scan());
    this.repeat(++client, CHECK_PAUSE_MS, (id) => transfers.audit(id));
  }

  /** Completes when the operations in flight have ended. */
  async stop(): Promise<void> {
    this.isStopped = true;
    await Promise.all(this.running);
  }

  /** Reads all data, and checks everything that the clients have observed. */
  async check(): Promise<void> {
    const { newKeys, registers, transfers, findings } = this;
    await this.untilRead('the new keys', () => newKeys.checkAll());
    await this.untilRead('the registers', () => registers.readAll(0));
    await this.untilRead('the accounts', async () => (await transfers.audit(0)) === 'committed');
    try {
      registers.check();
    } catch (error) {
      findings.add((error as Error).message);
    }
    transfers.check();
  }

  private async untilRead(what: string, read: () => Promise<boolean>): Promise<void> {
    const deadline = performance.now() + LAST_READ_MS;
    while (!(await read()))
      if (performance.now() > deadline) return this.findings.add(`${what} cannot be read, and all stores run`);
  }

  private repeat(client: number, pauseMs: number, operation: (client: number) => Promise<unknown>): void {
    const loop = async (): Promise<void> => {
      while (!this.isStopped) {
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
