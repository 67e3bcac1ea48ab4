import { connectionProblem } from '#server/grpc/connection-problem';
import { type ClusterStatus, isComplete } from '#server/supervisor/cluster-status';
import type { LocalCluster } from '#server/supervisor/local-cluster';
import { identityOf, securityOf } from '#server/directory/network-record';
import { askStore } from '#server/grpc/client/ask-store';
import { INSPECT } from '#server/grpc/serve/inspection-service';

const POLL_MS = 300;

/**
 * Waits until the stores of all machines together serve every key.
 * @returns the state of the cluster; `undefined` if this takes longer than `timeoutMs`
 */
export async function waitForOthers(cluster: LocalCluster, timeoutMs: number): Promise<ClusterStatus | undefined> {
  for (const end = performance.now() + timeoutMs; performance.now() < end;) {
    const status = await cluster.status();
    if (status.scheduler !== null && isComplete(status.regions)) return status;
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
  return undefined;
}

/** Explains why the stores of other machines are unreachable, one line per store. */
export async function problemsOfOthers(cluster: LocalCluster): Promise<string[]> {
  const security = securityOf(cluster.record);
  const lines = [...cluster.others.addresses].map(async ([id, address]) => {
    const wanted = { cluster: identityOf(cluster.record), storeId: id };
    const problem =
      (await connectionProblem(address, security)) ??
      (await askStore(address, security, INSPECT, {}, wanted).then(
        () => undefined,
        (error: Error) => error.message,
      ));
    return problem === undefined ? [] : [`  store ${id} at ${address}: ${problem}`];
  });
  return (await Promise.all(lines)).flat();
}
