import type { CallResult } from '#cluster/client/store-connection';
import { SQL_PREFIX } from '#cluster/keys/key-ranges';
import { concatBytes, equalBytes } from '#kit/bytes';
import { lockKey } from '#kit/mvcc/keys';
import type { GetRequest, GetResponse } from '#kit/wire/kvrpc';
import { SCHEMA_KEY } from '#sql/catalogue/schema';

import type { CallRule, OutgoingCall } from './intercepted-node';
import { type PointSelectCluster, STORES, getWithTime } from './point-select-cluster';

/** The id of the row that is read. Its table also has the row 0, in another region. */
export const ROW = 99;
/** How long the reader's refresh still waits after it wakes up. */
const REFRESH_DELAY_MS = 400;
const HELD_WITHIN_MS = 10_000;

interface SchemaChange {
  readonly statements: readonly string[];
  /** They run while the reader's point selects wait. */
  readonly later?: readonly string[];
  readonly expected: string;
}

/** The row has the value 1 in `table`, and 2 in `other`. */
const CHANGES = {
  truncate: (table) => ({
    statements: [`TRUNCATE ${table}`, `INSERT INTO ${table} VALUES (${ROW}, 3)`],
    expected: `${ROW},3`,
  }),
  rename: (table, other) => ({
    statements: [`RENAME TABLE ${table} TO swapped, ${other} TO ${table}, swapped TO ${other}`],
    expected: `${ROW},2`,
  }),
  alter: (table) => ({ statements: [`ALTER TABLE ${table} ADD w INT DEFAULT 7`], expected: `${ROW},1,7` }),
  drop: (table) => ({ statements: [`DROP TABLE ${table}`], expected: 'error 1146' }),
  lock: (table) => ({
    statements: [`LOCK TABLES ${table} WRITE`, `UPDATE ${table} SET v = 3 WHERE id = ${ROW}`],
    later: [`UPDATE ${table} SET v = 4 WHERE id = ${ROW}`, 'UNLOCK TABLES'],
    expected: `${ROW},4`,
  }),
} satisfies Record<string, (table: string, other: string) => SchemaChange>;

type ChangeName = keyof typeof CHANGES;

export const CHANGE_NAMES = Object.keys(CHANGES) as readonly ChangeName[];

/** One situation of `production/point-selects`, with its own tables. */
export class PointSelectStep {
  readonly table: string;
  readonly other: string;
  readonly query: string;
  /** The key of the row, encoded like the boundaries of regions. */
  key: Uint8Array = new Uint8Array();
  /** A store that refuses an announcement renews its timestamp nevertheless. That would hide most mistakes. */
  announcesToFollowers = false;

  constructor(
    private readonly cluster: PointSelectCluster,
    readonly title: string,
    number: number,
    private readonly change: ChangeName,
  ) {
    [this.table, this.other] = [`t${number}`, `u${number}`];
    this.query = `SELECT * FROM ${this.table} WHERE id = ${ROW}`;
  }

  /** The changer uses none of the new keys, so its cache of the regions is outdated. */
  async createTables(): Promise<void> {
    const { cluster, table, other } = this;
    const create = (name: string, value: number): string[] => [
      `CREATE TABLE ${name} (id INT PRIMARY KEY, v INT)`,
      `INSERT INTO ${name} VALUES (0, 0), (${ROW}, ${value})`,
    ];
    await cluster.run(cluster.reader, ...create(other, 2), ...create(table, 1));
    this.key = await cluster.selectWithoutTimestamp(table, ROW);
    await cluster.splitAt(await cluster.selectWithoutTimestamp(table, 1));
    await this.isolateRow();
  }

  /** Afterwards, the row's leader has a timestamp of its term, which is before the end of the reader's lease. */
  async isolateRow(storeId = STORES.ofRow): Promise<void> {
    await this.moveTo(storeId);
    await this.cluster.selectWithoutTimestamp(this.table, ROW);
  }

  moveTo(storeId: number): Promise<void> {
    return this.cluster.placeLeader(this.key, storeId);
  }

  /** Gives the row a new region, whose leader has led no other one. */
  async split(): Promise<void> {
    await this.cluster.splitAt(this.key);
    await this.moveTo(STORES.spare);
  }

  /** @param beforeWaking runs after the schema change was acknowledged */
  async suspendReader(beforeWaking?: () => Promise<void>, name = this.change): Promise<void> {
    const { cluster, query } = this;
    const { context, reader, changer } = cluster;
    const { statements, later = [], expected }: SchemaChange = CHANGES[name](this.table, this.other);
    const releaseRefresh = await context.within(HELD_WITHIN_MS, 'The server refreshes its lease', this.holdRefresh());
    reader.node.pause({ stopsClock: true });
    if (!this.announcesToFollowers) changer.rule = this.announcingToLeaders(changer.rule);
    await cluster.run(changer, ...statements);
    await beforeWaking?.();
    reader.node.resume();
    // The later selects reach a new leader while it renews its timestamp for the first.
    const situation = `A server was suspended during ${statements[0]}. ${this.title}`;
    const selects = [1, 2, 3, 4].map(() => cluster.expect(query, expected, situation));
    const finish = async (): Promise<void> => {
      await context.simulation.sleep(REFRESH_DELAY_MS);
      releaseRefresh();
      await cluster.run(changer, ...later);
    };
    await Promise.all([...selects, finish()]);
  }

  /** Any other store than the leader of its key gets an announcement as a plain get, which it refuses. */
  private announcingToLeaders(rule: CallRule): CallRule {
    const { group } = this.cluster;
    return (call) => {
      const send = async (): Promise<CallResult<unknown>> => {
        const request = getWithTime(call);
        const leader = request && group.leader(group.regionOf(lockKey(request.key)).id);
        if (request === undefined || leader?.id === call.to) return call.send();
        const result = await call.send({ ...request, minKnownTs: undefined });
        return isExecuted(result) ? { kind: 'unknown' } : result;
      };
      return rule({ ...call, send });
    };
  }

  /**
   * Waits until a refresh of the reader has made its call, and keeps the answer from it.
   * @returns a function that delivers the answer
   */
  private holdRefresh(): Promise<() => void> {
    const { reader } = this.cluster;
    const { rule } = reader;
    return new Promise((onHeld) => {
      reader.rule = async (call) => {
        const result = await rule(call);
        if (!readsSchema(call) || !isExecuted(result)) return result;
        reader.rule = rule;
        await new Promise<void>((release) => onHeld(release));
        return result;
      };
    });
  }
}

export function isExecuted(result: CallResult<unknown>): boolean {
  return result.kind === 'answered' && (result.response as GetResponse).regionError === undefined;
}

function readsSchema({ method, request }: OutgoingCall): boolean {
  return method === 'kvGet' && equalBytes((request as GetRequest).key, concatBytes(SQL_PREFIX, SCHEMA_KEY));
}
