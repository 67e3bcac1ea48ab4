/**
 * A second design of lab7c with parallel prewrites. It sends one request per region, and the last key is the primary. A
 * writer never waits for a live lock. A resolver groups the locks by transaction, and asks the primary key only after
 * the TTL of the lock has passed, because the prewrite of the primary key may still be in flight.
 */

import { equalBytes } from '#kit/bytes';
import type { ClientHost, CommitClient, Outcome, PendingTransaction, Reply } from '#kit/design/transaction-client';
import { decomposeTimestamp } from '#kit/timestamp';
import type { LockInfo } from '#kit/wire/kvrpc';

const LIFE_MS = 2500;
const PAUSE_MS = 20;

type Step = 'done' | 'again' | 'failed';

export function createClient(host: ClientHost): CommitClient {
  const { runtime } = host;
  const physical = (timestamp: bigint) => decomposeTimestamp(timestamp).physicalMs;

  /** Repeats a request until it is answered or `ms` have passed. */
  async function insist<Response>(ms: number, ask: () => Promise<Reply<Response>>): Promise<Response | undefined> {
    const deadline = runtime.now() + ms;
    for (;;) {
      const reply = await ask();
      if (reply.kind === 'answered') return reply.response;
      if (runtime.now() >= deadline) return undefined;
      await runtime.sleep(PAUSE_MS);
    }
  }

  /** Runs `step` for the items of each region at once. Items that are tried again are grouped again. */
  async function spread<Item extends { key: Uint8Array }>(
    items: readonly Item[],
    deadline: number,
    step: (region: number, items: Item[]) => Promise<Step>,
  ): Promise<boolean> {
    const groups = new Map<number, Item[]>();
    for (const item of items)
      groups.set(host.regionOf(item.key), [...(groups.get(host.regionOf(item.key)) ?? []), item]);
    const results = await Promise.all(
      [...groups].map(async ([region, group]) => {
        const result = await step(region, group);
        if (result !== 'again') return result === 'done';
        if (runtime.now() >= deadline) return false;
        await runtime.sleep(PAUSE_MS);
        return spread(group, deadline, step);
      }),
    );
    return results.every((result) => result);
  }

  /** Commits the keys, or rolls them back if `commitVersion` is 0. */
  function finish(items: readonly { key: Uint8Array }[], startVersion: bigint, commitVersion: bigint, ms: number) {
    return spread(items, runtime.now() + ms, async (region, group) => {
      const keys = group.map(({ key }) => key);
      const reply =
        commitVersion === 0n
          ? await host.send(region, 'kvBatchRollback', { keys, startVersion })
          : await host.send(region, 'kvCommit', { keys, startVersion, commitVersion });
      return reply.kind === 'answered' ? 'done' : 'again';
    });
  }

  /** Returns whether all locks are gone. */
  async function clear(locks: readonly LockInfo[]): Promise<boolean> {
    const currentTs = await insist(500, () => host.timestamp());
    if (currentTs === undefined) return false;
    const results = await Promise.all(
      [...new Set(locks.map((lock) => lock.lockVersion))].map(async (lockTs) => {
        const own = locks.filter((lock) => lock.lockVersion === lockTs);
        const { primaryLock: primaryKey, lockTtl } = own[0]!;
        if (physical(currentTs) - physical(lockTs) <= lockTtl) return false;
        const status = await insist(500, () =>
          host.send(host.regionOf(primaryKey), 'kvCheckTxnStatus', { primaryKey, lockTs, currentTs }),
        );
        if (status === undefined || status.lockTtl > 0) return false;
        return finish(own, lockTs, status.commitVersion, 500);
      }),
    );
    return results.every((result) => result);
  }

  async function commit({ startTimestamp: startVersion, beganAtMs, mutations }: PendingTransaction): Promise<Outcome> {
    const primaryLock = mutations.at(-1)!.key;
    const lockTtl = Math.ceil(runtime.now() - beganAtMs) + LIFE_MS;
    const touched = new Set<(typeof mutations)[number]>();
    const abort = async (): Promise<Outcome> => {
      await finish([...touched], startVersion, 0n, 2000);
      return { kind: 'aborted' };
    };

    let isDoomed = false;
    const isLocked = await spread(mutations, runtime.now() + 5000, async (region, group) => {
      if (isDoomed) return 'failed';
      const reply = await host.send(region, 'kvPrewrite', { mutations: group, primaryLock, startVersion, lockTtl });
      if (reply.kind === 'refused') return 'again';
      const errors = reply.kind === 'answered' ? reply.response.errors : [];
      if (errors.length === 0) {
        for (const mutation of group) touched.add(mutation);
        return reply.kind === 'answered' ? 'done' : 'again';
      }
      const locks = errors.flatMap((error) => error.locked ?? []);
      if (locks.length === errors.length && (await clear(locks))) return 'again';
      isDoomed = true;
      return 'failed';
    });
    if (!isLocked) return abort();

    const commitVersion = await insist(2000, () => host.timestamp());
    if (commitVersion === undefined) return abort();

    let isInDoubt = false;
    const response = await insist(5000, async () => {
      const reply = await host.send(host.regionOf(primaryLock), 'kvCommit', {
        keys: [primaryLock],
        startVersion,
        commitVersion,
      });
      if (reply.kind === 'unknown') isInDoubt = true;
      return reply;
    });
    if (response === undefined) return isInDoubt ? { kind: 'unknown' } : abort();
    if (response.error !== undefined) return abort();

    await finish(
      mutations.filter(({ key }) => !equalBytes(key, primaryLock)),
      startVersion,
      commitVersion,
      2000,
    );
    return { kind: 'committed', commitTimestamp: commitVersion };
  }

  return { commit, resolve: async (locks) => void (await clear(locks)) };
}
