import { readFileSync } from 'node:fs';

import { ClusterClient } from '#server/connect/cluster-client';
import { findCluster } from '#server/connect/find-cluster';

import type { Findings } from './findings';
import type { Load } from './load';
import { type Commands, until } from './machines/commands';
import type { Machines } from './machines/machines';
import { differences, type Entries, readSnapshot } from './snapshots';
import { startSqlServer } from './sql-transfers';

export interface BackupCheckOptions {
  readonly commands: Commands;
  readonly machines: Machines;
  readonly load: Load;
  readonly findings: Findings;
  /** Where the export is written. */
  readonly file: string;
  /** The port and the code for the SQL server of the restored cluster. */
  readonly sqlPort: number;
  readonly solution: string;
}

/** What an export must contain. */
interface Expected {
  /** The data of transactions at the timestamp of the export. */
  readonly entries: Entries;
  /** The raw keys and the SQL transfers that were acknowledged before the export began. */
  readonly newKeys: readonly string[];
  readonly sqlTransfers: readonly number[];
}

const NAME = 'the restored cluster';
/** The timeout of each request, in seconds. It is long enough for a busy machine. */
const TIMEOUT = ['--timeout', 60];

export async function connectTo(directory: string): Promise<ClusterClient> {
  return new ClusterClient((await findCluster({ directory }))!);
}

/** Exports the data under load, imports them into a new cluster, and compares that with the original. */
export class BackupCheck {
  /** The number of keys and rows that were compared. */
  compared = 0;
  private expected: Expected | undefined;

  constructor(private readonly options: BackupCheckOptions) {}

  /** @throws StepFailed */
  async export(client: ClusterClient): Promise<void> {
    const { commands, machines, load, file } = this.options;
    const before = { newKeys: load.newKeys.acknowledged(), sqlTransfers: load.sql?.acknowledged() ?? [] };
    const { directory } = machines.all.at(-1)!;
    await commands.start('kv export', ['kv', 'export', file, '--directory', directory, ...TIMEOUT]).succeeds();
    const [header] = readFileSync(file, 'utf8').split('\n', 1);
    const { timestamp } = JSON.parse(header!) as { timestamp: string };
    this.expected = { ...before, entries: (await readSnapshot(client, BigInt(timestamp))).entries };
  }

  /** Does nothing if the export has failed. @throws StepFailed */
  async restore(): Promise<void> {
    if (this.expected === undefined) return;
    const { commands, machines, load, findings, file, sqlPort: port, solution } = this.options;
    const { entries, newKeys, sqlTransfers } = this.expected;
    const { directory } = await machines.startOther('restored cluster');
    await commands.start('kv import', ['kv', 'import', file, '--directory', directory, ...TIMEOUT]).succeeds();
    const client = await connectTo(directory);
    try {
      for (const line of differences(entries, (await readSnapshot(client)).entries)) findings.add(`${NAME} ${line}`);
      await until(`${NAME} cannot be read`, () => load.newKeys.checkCopy(NAME, client.keys(), newKeys));
    } finally {
      client.close();
    }
    const { sql } = load;
    if (sql !== undefined) {
      const login = await startSqlServer({ commands, directory, port, solution });
      await until(`the tables of ${NAME} cannot be read`, () => sql.checkAll(NAME, login, sqlTransfers));
    }
    this.compared = entries.size + newKeys.length + sqlTransfers.length;
  }
}
