/** The invariant that the logs of a store stay within their limit in bytes, whatever its followers and leaders do. */
import { entryBytes } from '#cluster/production/logs/log-sizes';
import type { Store } from '#cluster/store/store';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { StoreGroup } from '#harness/scenario/store/store-group';

import { STORE_LOG_BYTES_LIMIT } from './production-cluster';

const INTERVAL_MS = 100;

/** A store truncates its logs after the round that applied the entries. A fault can delay the end of that round. */
const EXCESS_MS_MAX = 3_000;

/** Checks the logs of all stores for the next `durationMs`. */
export async function watchLogBytes(context: ScenarioContext, group: StoreGroup, durationMs: number): Promise<void> {
  const excessMs = new Map<number, number>();
  for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += INTERVAL_MS) {
    await context.simulation.sleep(INTERVAL_MS);
    for (const { id, actor, service, waits } of group.stores) {
      // A held wait can delay the end of a round for any time.
      if (waits.isHolding) continue;
      const bytes = service === undefined ? 0 : appliedBytes(service.store);
      excessMs.set(id, bytes > STORE_LOG_BYTES_LIMIT ? (excessMs.get(id) ?? 0) + INTERVAL_MS : 0);
      check(
        excessMs.get(id)! <= EXCESS_MS_MAX,
        'compaction',
        () =>
          `The logs of ${actor} have ${bytes} bytes of applied entries. They have exceeded the limit of ` +
          `${STORE_LOG_BYTES_LIMIT} bytes for more than ${EXCESS_MS_MAX} ms.`,
      );
    }
  }
}

function appliedBytes(store: Store): number {
  return store
    .allPeers()
    .map((peer) => peer.inspect().log)
    .flatMap(({ entries, applied }) => entries.filter(({ index }) => index <= applied))
    .reduce((sum, entry) => sum + entryBytes(entry), 0);
}
