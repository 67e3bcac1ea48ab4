/**
 * Transactions commit faster than the disks write, so a peer applies several commands in one round. The change feed
 * must deliver all of them.
 */
import type { ScenarioContext } from '#harness/scenario/context';
import { clientClasses } from '#harness/scenario/store/client-classes';
import { bytesOf } from '#kit/bytes';

import { FeedWorkload } from './feed-workload';
import { clientOptions } from './key-workloads';
import { startProduction } from './production-cluster';
import { SETTLED_WITHIN_MS, nowMs } from './production-run';

const WRITERS = 12;
const WRITE_MS = 2_000;

/** With this factor, the writers' commands arrive during one write to a disk. */
const SLOW_DISK_FACTOR = 30;

export async function runBusyFeed(context: ScenarioContext): Promise<void> {
  if (!context.hasPart('lab6c')) return;
  const cluster = await startProduction(context, { stores: 3, raft: 'production', regionMaxBytes: 2 ** 30 });
  const feed = new FeedWorkload(context, cluster);
  const { TransactionClient } = clientClasses(cluster.code);
  const untilMs = nowMs(context) + WRITE_MS;
  const write = async (key: Uint8Array): Promise<void> => {
    const transactions = new TransactionClient(clientOptions(context, cluster, context.client()));
    while (nowMs(context) < untilMs) await transactions.run(async (transaction) => transaction.put(key, key));
  };
  for (const { id } of cluster.group.stores)
    context.startFault({ kind: 'slow disk', store: id, factor: SLOW_DISK_FACTOR });
  const writers = Array.from({ length: WRITERS }, (_, i) => write(bytesOf(`writer ${i}`)));
  await context.within(SETTLED_WITHIN_MS, 'The transactions commit', Promise.all([feed.run(untilMs), ...writers]));
  await context.within(SETTLED_WITHIN_MS, 'The feed delivers all changes', feed.finish());
}
