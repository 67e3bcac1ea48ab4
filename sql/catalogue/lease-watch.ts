import { Unavailable } from '#kit/unavailable';

import { changeSchema } from './change-schema';
import {
  REGION_UNAVAILABLE,
  type ServerLease,
  endOverdueLeases,
  hasOverdue,
  liveLeases,
  readLeasesNow,
} from './leases';
import { OLD_SERVER, oldLeases } from './old-servers';
import type { SchemaNode } from './schema-node';
import { belongsInParts } from './schema-storage';

/**
 * The background work of a node that depends on the leases of the others. It ends the open-ended leases (`OPEN_END_MS`)
 * of servers that have died, and keeps the schema in a form that all running servers can read.
 */
export class LeaseWatch {
  /** In milliseconds of the runtime's clock. */
  private dueAtMs = 0;
  private isLooking = false;
  private hasReported = false;
  private hasOldServer = false;

  constructor(
    private readonly node: SchemaNode,
    private readonly log: (message: string) => void,
  ) {}

  /** Call it regularly. It does nothing before the next look is due. @throws Unavailable */
  async look(): Promise<void> {
    const { runtime, times } = this.node;
    if (this.isLooking || runtime.now() < this.dueAtMs) return;
    this.isLooking = true;
    try {
      const { leases, nowMs } = await readLeasesNow(this.node);
      const live = liveLeases(leases, nowMs);
      this.node.wantsOpenEnd = true;
      this.reportOldServer(oldLeases(live, nowMs).length > 0);
      const untilFences = live.map(({ expiresAtMs, fenceMs = expiresAtMs }) => fenceMs - nowMs);
      this.dueAtMs = runtime.now() + Math.min(times.leaseMs / 3, ...untilFences);
      if (hasOverdue(live, nowMs)) await this.endLeases();
      else this.hasReported = false;
      if (this.needsConversion(liveLeases(leases, nowMs, times.commitMs)))
        await changeSchema(this.node, (schema) => ({ ...schema }));
    } finally {
      this.isLooking = false;
    }
  }

  private reportOldServer(isRunning: boolean): void {
    if (isRunning && !this.hasOldServer) this.log(`sql: schema changes are refused while ${OLD_SERVER}: stop it`);
    this.hasOldServer = isRunning;
  }

  /** Any change stores the schema in the right form, even one that changes nothing else. */
  private needsConversion(leases: readonly ServerLease[]): boolean {
    const { loaded } = this.node;
    return belongsInParts(loaded, leases) !== (loaded.parts !== undefined);
  }

  private async endLeases(): Promise<void> {
    try {
      await endOverdueLeases(this.node);
    } catch (error) {
      if (!(error instanceof Unavailable)) throw error;
      if (!this.hasReported) this.log(`sql: schema changes and locks wait: ${REGION_UNAVAILABLE} (${error.message})`);
      this.hasReported = true;
    }
  }
}
