import { regionsOf } from '#cluster/client/region-cache';
import type { TransactionClient } from '#cluster/client/transactions/transaction-client';
import type { NodeCode } from '#harness/scenario/node-code';
import type { SchedulerClients } from '#harness/scenario/scheduler/scheduler-access';
import { connectionOf } from '#harness/scenario/store/simulated-connection';
import type { NodeInterfaces } from '#harness/simulation/simulated-node';
import type { NodeHost } from '#sql/catalogue/node-host';
import type { SchemaNode } from '#sql/catalogue/schema-node';
import type { SchemaTimes } from '#sql/catalogue/schema-times';
import type { SchemaUpkeep } from '#sql/catalogue/schema-upkeep';

import { untilAnswered } from './until-answered';

/** The time to live of locks. It is short, so that the locks of a crashed node do not block most of a run. */
const LOCK_TTL_MS = 200;

export interface SqlNodeOptions {
  readonly scheduler: SchedulerClients;
  readonly times: SchemaTimes;
}

/** The layers of a SQL server below its sessions. */
export interface SqlNodeService {
  readonly schema: SchemaNode;
  readonly upkeep: SchemaUpkeep;
  readonly host: NodeHost;
  readonly code: NodeCode;
}

/** Starts a SQL node without parser and sessions: the code of `sql/catalogue` and `sql/rows`, as a server runs it. */
export async function bootSqlNode(
  interfaces: NodeInterfaces,
  code: NodeCode,
  options: SqlNodeOptions,
): Promise<SqlNodeService> {
  const { runtime } = interfaces;
  const { SchemaNode: Schema } = code.load('#sql/catalogue/schema-node');
  const { SchemaUpkeep: Upkeep } = code.load('#sql/catalogue/schema-upkeep');
  const { NodeHost: Host } = code.load('#sql/catalogue/node-host');
  const schema = new Schema(clientOf(interfaces, code, options.scheduler), runtime, options.times);
  const upkeep = new Upkeep(schema, (message) => runtime.log(message));
  await untilAnswered(runtime, () => upkeep.start());
  return { schema, upkeep, host: new Host(schema), code };
}

function clientOf(interfaces: NodeInterfaces, code: NodeCode, scheduler: SchedulerClients): TransactionClient {
  const { runtime } = interfaces;
  const { RegionRequests } = code.load('#cluster/client/region-requests');
  const { TransactionClient: Client } = code.load('#cluster/client/transactions/transaction-client');
  const calls = scheduler.clientOf(interfaces);
  const requests = new RegionRequests({ connection: connectionOf(interfaces), regions: regionsOf(calls), runtime });
  return new Client({ requests, timestamp: () => calls.timestamp(), runtime, lockTtlMs: LOCK_TTL_MS });
}
