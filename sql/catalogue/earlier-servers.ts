/**
 * Keeps a schema change from stopping a running server of an earlier release. Such a server refuses a whole schema with
 * a feature level that it does not know: see `later-features.ts`.
 *
 * A current server names its level in its lease. The earlier releases have three different levels, but the same
 * leases. So a **probe** finds out: for a moment, the unchanged schema is stored with the higher level. A server that
 * can read it says so in its lease. The others continue with their previous schema, because their leases are still
 * valid for several seconds.
 */
import { Backoff } from '#cluster/client/backoff';
import type { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import { sqlError } from '#kit/sql/errors';
import type { Schema } from '#kit/sql/schema';

import { FIRST_LEVEL, type ProbedSchema, featureLevel } from './later-features';
import {
  type CatalogueAccess,
  type ServerLease,
  isAnyBehind,
  readLeases,
  readLiveLeases,
  startTimeMs,
  untilLoaded,
} from './leases';
import { SCHEMA_KEY, decodeSchema, encodeSchema } from './schema';
import { SCHEMA_TIMES } from './schema-times';

/** How long a probe lasts, in refreshes of a server. That must be less than half a lease, which a server always has. */
const PROBE_REFRESHES = 6;

type Probe = NonNullable<ProbedSchema['probe']>;

/** What one program knows about the feature levels of the servers. */
export class EarlierServers {
  /** The levels that probes have confirmed, by the id of the node. */
  private readonly confirmed = new Map<string, number>();

  constructor(private readonly access: CatalogueAccess) {}

  /**
   * Whether all running servers are known to read `edited`. If not, end the transaction, call `probe`, and try again.
   * @param transaction has read `old`
   */
  async canRead(transaction: ClientTransaction, old: Schema, edited: Schema): Promise<boolean> {
    const level = featureLevel(edited);
    if (level <= featureLevel(old)) return true;
    const live = (await readLeases(transaction)).filter(({ expiresAtMs }) => expiresAtMs >= startTimeMs(transaction));
    return this.unconfirmed(live, level).length === 0;
  }

  /**
   * Finds out which servers can read this schema. It does nothing while another probe or change is spreading.
   * @throws SqlError ER_NOT_SUPPORTED_YET if a running server cannot
   */
  async probe(edited: Schema): Promise<void> {
    const { access } = this;
    await endOverdueProbe(access);
    const probe = await beginProbe(access, featureLevel(edited));
    if (probe === undefined) return;
    let silent: readonly string[];
    let version: number;
    try {
      silent = await this.silentNodes(probe);
    } finally {
      version = await endProbe(access, (stored) => stored.version === probe.version);
    }

    // A silent server may also have died. Then it does not load the next version either, and its lease expires.
    await untilLoaded(access, version);
    if ((await readLiveLeases(access)).some(({ node }) => silent.includes(node)))
      throw sqlError(
        'ER_NOT_SUPPORTED_YET',
        'A SQL server of an earlier version of TypeKV is running, and could not read the schema after this change. ' +
          'Upgrade or stop that server, and try again',
      );
  }

  /** @returns the ids of the nodes that have not loaded the probe in time; none if another program has ended it */
  private async silentNodes({ level, version, endsAtMs }: Probe): Promise<readonly string[]> {
    for (const backoff = new Backoff(this.access.runtime); ; await backoff.wait()) {
      const { schema, leases, nowMs } = await this.access.client.run(readCatalogue);
      if (schema.probe?.version !== version) return [];
      for (const lease of this.unconfirmed(leases, level))
        if (lease.version >= version) this.confirmed.set(lease.node, level);
      const silent = this.unconfirmed(leases, level).map(({ node }) => node);
      if (silent.length === 0 || nowMs > endsAtMs) return silent;
    }
  }

  private unconfirmed(leases: readonly ServerLease[], level: number): readonly ServerLease[] {
    return leases.filter((lease) => (lease.featureLevel ?? this.confirmed.get(lease.node) ?? FIRST_LEVEL) < level);
  }
}

/** The schema and the leases that have not expired, as of the start of the transaction. */
async function readCatalogue(
  transaction: ClientTransaction,
): Promise<{ readonly schema: ProbedSchema; readonly leases: readonly ServerLease[]; readonly nowMs: number }> {
  const nowMs = startTimeMs(transaction);
  const schema = decodeSchema(await transaction.get(SCHEMA_KEY));
  return { schema, leases: (await readLeases(transaction)).filter(({ expiresAtMs }) => expiresAtMs >= nowMs), nowMs };
}

/** Between two probes, each server must load a version and so renew its lease. Otherwise, the lease could expire. */
function beginProbe({ client, times = SCHEMA_TIMES }: CatalogueAccess, level: number): Promise<Probe | undefined> {
  return client.run(async (transaction) => {
    const { schema, leases, nowMs } = await readCatalogue(transaction);
    if (schema.probe !== undefined || isAnyBehind(leases, schema.version, nowMs)) return undefined;
    const version = schema.version + 1;
    const probe = { level, version, endsAtMs: nowMs + PROBE_REFRESHES * times.refreshMs };
    const probed: ProbedSchema = { ...schema, version, probe };
    transaction.put(SCHEMA_KEY, encodeSchema(probed));
    return probe;
  });
}

/** @returns the version of the schema afterwards */
function endProbe({ client }: CatalogueAccess, isOver: (probe: Probe, nowMs: number) => boolean): Promise<number> {
  return client.run(async (transaction) => {
    const { probe, ...schema }: ProbedSchema = decodeSchema(await transaction.get(SCHEMA_KEY));
    if (probe === undefined || !isOver(probe, startTimeMs(transaction))) return schema.version;
    transaction.put(SCHEMA_KEY, encodeSchema({ ...schema, version: schema.version + 1 }));
    return schema.version + 1;
  });
}

/** Ends a probe whose program has died. A live one gets two more refreshes to see the result. */
export async function endOverdueProbe(access: CatalogueAccess): Promise<void> {
  const { refreshMs } = access.times ?? SCHEMA_TIMES;
  await endProbe(access, ({ endsAtMs }, nowMs) => nowMs > endsAtMs + 2 * refreshMs);
}
