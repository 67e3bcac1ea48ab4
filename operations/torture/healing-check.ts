import { setTimeout as sleep } from 'node:timers/promises';

import type { ClusterClient } from '#server/connect/cluster-client';
import type { RegionStatus } from '#server/supervisor/cluster-status';
import { bytesOf } from '#kit/bytes';
import { Unavailable } from '#kit/unavailable';
import { RawGetRequest } from '#kit/wire/kvrpc';

import type { FeedCheck } from './feed-check';
import { rawKey } from './key-space';
import type { Load } from './load';
import type { Machines } from './machines/machines';
import type { Network } from './machines/network';

/** How long the cluster and its clients may take to recover, in milliseconds. It is long enough for a busy machine. */
const HEALING_MS_MAX = 45_000;
/** How long a process may take to notice that a connection is silent, in milliseconds. */
const NOTICE_MS = 10_000;
const POLL_MS = 250;
const CALL_MS = 2_000;

export interface HealingCheckOptions {
  readonly machines: Machines;
  readonly network: Network;
  /** The client of the load. A new client would have new connections, and so prove nothing. */
  readonly client: ClusterClient;
  readonly load: Load;
  readonly feed: FeedCheck | undefined;
  /** Prints a line for the user. */
  readonly report: (line: string) => void;
  readonly log: (line: string) => void;
}

/** Something that must work again after the healing. */
export interface Condition {
  /** What is wrong if `holds` never returns true. */
  readonly problem: () => string;
  readonly holds: () => boolean | Promise<boolean>;
}

/**
 * Checks that all replicas catch up and that the old clients work, after a fault has lost connections.
 * @returns the problems that remain, one sentence each
 */
export async function checkHealing(options: HealingCheckOptions): Promise<string[]> {
  const { machines, network, report, log } = options;
  const healedAt = performance.now();
  const check = (): Promise<string[]> => {
    const replicas = replicasCatchUp(async () => (await machines.all.at(-1)!.status()).regions);
    const conditions = [replicas, schedulerReplicates(machines), ...clientsWork(options)];
    return unmet(conditions, Math.max(NOTICE_MS, healedAt + HEALING_MS_MAX - performance.now()));
  };
  const secondsSince = (): string => ((performance.now() - healedAt) / 1000).toFixed(1);
  let problems = await check();
  if (problems.length === 0) {
    report(`all replicas have caught up, and all clients work, after ${secondsSince()} s`);
    // A replica behind a lost connection looks healthy until the load writes to its region. And the next fault must not
    // meet connections whose loss nobody could notice yet, because its checks allow for one fault at a time.
    while (network.lostConnections > 0 && performance.now() < healedAt + NOTICE_MS) await sleep(POLL_MS);
    problems = await check();
  }
  log(
    `checked the healing for ${secondsSince()} s; lost connections that their opener keeps: ${network.lostConnections}`,
  );
  return problems.map((problem) => `${problem}, ${HEALING_MS_MAX / 1000} s after the network has healed`);
}

/** Polls each condition until it has held once. @returns the problems of those that have not held in time */
export async function unmet(conditions: readonly Condition[], timeoutMs: number): Promise<string[]> {
  const open = new Set(conditions);
  let isOver = false;
  const polls = conditions.map(async (condition) => {
    while (!isOver && !(await condition.holds())) await sleep(POLL_MS);
    open.delete(condition);
  });
  let timer: NodeJS.Timeout | undefined;
  try {
    // A request on a lost connection may never end.
    await Promise.race([Promise.all(polls), new Promise((resolve) => (timer = setTimeout(resolve, timeoutMs)))]);
    return [...open].map(({ problem }) => problem());
  } finally {
    isOver = true;
    clearTimeout(timer);
  }
}

type RegionProgress = Pick<RegionStatus, 'id' | 'stores' | 'leader' | 'lag' | 'pending'>;

/**
 * Each replica must have its leader's whole log at some moment. The load keeps writing, so they need not have it at the
 * same moment. A hibernating replica has the whole log.
 */
export function replicasCatchUp(readRegions: () => Promise<readonly RegionProgress[]>): Condition {
  const caughtUp = new Set<string>();
  let problems = ['the status of the replicas is unknown'];
  const holds = async (): Promise<boolean> => {
    const regions = await readRegions();
    if (regions.length === 0) return false;
    const behind = new Map<number, number[]>();
    for (const region of regions)
      for (const storeId of region.stores) {
        const replica = `${region.id} ${storeId}`;
        if (hasWholeLog(region, storeId)) caughtUp.add(replica);
        if (!caughtUp.has(replica)) behind.set(storeId, [...(behind.get(storeId) ?? []), region.id]);
      }
    problems = [...behind].map(([storeId, ids]) => `store ${storeId} has not caught up (regions: ${ids.join(', ')})`);
    return problems.length === 0;
  };
  return { holds, problem: () => problems.join('; ') };
}

function hasWholeLog({ leader, lag, pending }: RegionProgress, storeId: number): boolean {
  if (leader === null || pending.includes(storeId)) return false;
  return leader === storeId || lag.some((follower) => follower.storeId === storeId && follower.entries === 0);
}

function schedulerReplicates(machines: Machines): Condition {
  let stalled: readonly number[] = [];
  return {
    problem: () => `the scheduler's replicas make no progress (stores: ${stalled.join(', ')})`,
    holds: async () => {
      stalled = (await machines.all.at(-1)!.status()).schedulerStalled ?? [];
      return stalled.length === 0;
    },
  };
}

function clientsWork({ machines, client, load: { transfers, sql }, feed }: HealingCheckOptions): Condition[] {
  // The request names no region, so the store answers with an error. That answer shows that the connection works.
  const request = RawGetRequest.create({ key: bytesOf(rawKey(0, 'probe')), context: {} });
  const conditions = machines.stores.map(({ id }): Condition => ({
    problem: () => `the load's client gets no answer from store ${id}`,
    holds: async () => (await client.connection.call(id, 'rawGet', request, CALL_MS)).kind === 'answered',
  }));
  const transactionsBefore = transfers.transactions.length;
  conditions.push({
    problem: () => "the load's client commits no transaction",
    holds: () => transfers.transactions.slice(transactionsBefore).some(({ status }) => status === 'committed'),
  });
  if (sql !== undefined) {
    const lastIdBefore = sql.outcomes.size;
    conditions.push({
      problem: () => 'the SQL server commits no transaction',
      holds: () => sql.acknowledged().some((id) => id > lastIdBefore),
    });
  }
  return feed === undefined ? conditions : [...conditions, feedCatchesUp(feed, client)];
}

/** A feed reaches a timestamp only when it has heard from all regions. */
function feedCatchesUp(feed: FeedCheck, { scheduler }: ClusterClient): Condition {
  let timestamp: bigint | undefined;
  return {
    problem: () =>
      timestamp === undefined ? "the load's client gets no timestamp" : 'the change feed has not caught up',
    holds: async () => {
      try {
        timestamp ??= await scheduler!.client.timestamp();
      } catch (error) {
        if (error instanceof Unavailable) return false;
        throw error;
      }
      return feed.hasReached(timestamp);
    },
  };
}
