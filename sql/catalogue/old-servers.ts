/**
 * Refuses SQL servers that are older than 0.12.0. Such a server cannot end an open-ended lease, so it would wait
 * forever for a server that has died. It also lacks what protects the locks and counters of a paused server.
 *
 * It knows no check that would stop it, so the others refuse: they do not start, and begin no schema change and no
 * import. It may start at any time, so each of these reads the leases again.
 */
import { sqlError } from '#kit/sql/errors';

import { type CatalogueAccess, type ServerLease, readLeasesNow } from './leases';
import { SCHEMA_TIMES } from './schema-times';

export const OLD_SERVER = 'a SQL server of TypeKV 0.11.0 or older is running';

/** The leases of such servers. Those are never open-ended, so the lease of one that has died expires by itself. */
export function oldLeases(leases: readonly ServerLease[], nowMs: number): ServerLease[] {
  return leases.filter(({ fenceMs, expiresAtMs }) => fenceMs === undefined && expiresAtMs >= nowMs);
}

/** @throws SqlError ER_NOT_SUPPORTED_YET if such a server has a lease */
export function refuseOldServers(leases: readonly ServerLease[], nowMs: number): void {
  if (oldLeases(leases, nowMs).length > 0)
    throw sqlError(
      'ER_NOT_SUPPORTED_YET',
      `This version cannot work while ${OLD_SERVER}. Upgrade or stop that server, and try again`,
    );
}

/**
 * Call it before a server starts. The lease of an old server that was just killed gets the time to expire.
 * @throws SqlError ER_NOT_SUPPORTED_YET if such a server still runs
 */
export async function untilNoOldServer(access: CatalogueAccess): Promise<void> {
  const { runtime, times = SCHEMA_TIMES } = access;
  let { leases, nowMs } = await readLeasesNow(access);
  // A lease that lasts beyond this time was renewed meanwhile.
  const expiredAtMs = nowMs + times.leaseMs;
  while (oldLeases(leases, nowMs).length > 0) {
    refuseOldServers(leases, expiredAtMs + 1);
    await runtime.sleep(times.refreshMs);
    ({ leases, nowMs } = await readLeasesNow(access));
  }
}
