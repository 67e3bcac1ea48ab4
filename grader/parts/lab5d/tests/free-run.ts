import type { FreeRun } from '#grader/catalogue/free-run-size';
import { sendRequests } from '#grader/parts/scenarios/free-run/store-clients';
import { keyValueMapModel } from '#harness/checkers/linearizability/models/key-value-map';
import { History } from '#harness/scenario/history';

import { ReplicatorClient } from './scenarios/replicator-client';
import { SPEED, newReplicators } from './scenarios/simulate-replicators';

/**
 * What the debugger runs as long as the user does not intervene: stores with the solution's replicator, and clients
 * that put and get.
 */
export const freeRun: FreeRun = async (context, { stores, clients }) => {
  const group = newReplicators(context, stores, SPEED);
  const history = new History(context, keyValueMapModel);
  context.describe = () => `${group.describe()}\n${history.print()}`;
  await group.start();
  const all = Array.from({ length: clients }, () => new ReplicatorClient(context, group));
  await Promise.all(all.map((client) => sendRequests(context, client, history)));
};
