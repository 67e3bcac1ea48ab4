import { RegionRequests } from '#cluster/client/region-requests';
import { GarbageCollector } from '#cluster/client/transactions/garbage-collector';
import type { ScenarioContext } from '#harness/scenario/context';
import { clientRuntime } from '#harness/scenario/store/client-runtime';
import { SimulatedConnection } from '#harness/scenario/store/simulated-connection';
import { CrashingClient } from '#harness/scenario/transactions/crashing-client';
import type { TransactionCluster } from '#harness/scenario/transactions/transaction-cluster';

/** A garbage collector in the simulation, as a client of its own. */
export function simulatedCollector(
  context: ScenarioContext,
  { group, scheduler, options }: TransactionCluster,
): GarbageCollector {
  const client = context.client();
  const runtime = new CrashingClient(context.simulation).runtime(clientRuntime(context.simulation, client.id));
  const requests = new RegionRequests({
    connection: new SimulatedConnection(client, group),
    regions: group.regionsFor(client),
    runtime,
  });
  const calls = scheduler.clientFor(client);
  const timestamp = (): Promise<bigint> => calls.timestamp();
  return new GarbageCollector({ requests, timestamp, runtime, ...options }, calls);
}
