/**
 * A design that chooses differently from the reference. The last key is the primary key. All keys are locked at once,
 * one request per key. A writer never waits for a lock. A resolver asks for the status only after the lock that it met
 * has expired, because the primary lock may still be on its way. It then commits or rolls back single keys. `commit`
 * removes its own locks before it returns.
 */
import type {
  ClientHost,
  CommitClient,
  Method,
  Outcome,
  PendingTransaction,
  Requests,
} from '#kit/design/transaction-client';
import { decomposeTimestamp } from '#kit/timestamp';
import type { LockInfo } from '#kit/wire/kvrpc';

const ATTEMPTS = 4;
const SPARE_TTL_MS = 1000;

export function createClient(host: ClientHost): CommitClient {
  /** Returns the first answer, or `undefined`. */
  async function ask<Name extends Method>(key: Uint8Array, name: Name, request: Requests[Name]) {
    let silences = 0;
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const result = await host.send(host.regionOf(key), name, request);
      if (result.kind === 'answered') return { answer: result.response, silences };
      if (result.kind === 'unknown') silences++;
    }
    return { answer: undefined, silences };
  }

  async function now(): Promise<bigint | undefined> {
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const result = await host.timestamp();
      if (result.kind === 'answered') return result.response;
    }
    return undefined;
  }

  function finish(key: Uint8Array, startVersion: bigint, commitVersion: bigint) {
    if (commitVersion === 0n) return ask(key, 'kvBatchRollback', { keys: [key], startVersion });
    return ask(key, 'kvCommit', { keys: [key], startVersion, commitVersion });
  }

  async function resolve(locks: readonly LockInfo[]): Promise<void> {
    const currentTs = await now();
    if (currentTs === undefined) return;
    const resolveOne = async ({ key, primaryLock: primaryKey, lockVersion: lockTs, lockTtl }: LockInfo) => {
      if (decomposeTimestamp(currentTs).physicalMs <= decomposeTimestamp(lockTs).physicalMs + lockTtl) return;
      const { answer } = await ask(primaryKey, 'kvCheckTxnStatus', { primaryKey, lockTs, currentTs });
      if (answer?.lockTtl === 0) await finish(key, lockTs, answer.commitVersion);
    };
    await Promise.all(locks.map(resolveOne));
  }

  async function commit({ startTimestamp: startVersion, beganAtMs, mutations }: PendingTransaction): Promise<Outcome> {
    const primaryLock = mutations.at(-1)!.key;
    const lockTtl = Math.round(host.runtime.now() - beganAtMs) + SPARE_TTL_MS;
    const finishAll = (version: bigint) => Promise.all(mutations.map(({ key }) => finish(key, startVersion, version)));
    const giveUp = () => finishAll(0n).then((): Outcome => ({ kind: 'aborted' }));

    const prewrites = await Promise.all(
      mutations.map((one) => ask(one.key, 'kvPrewrite', { mutations: [one], primaryLock, startVersion, lockTtl })),
    );
    if (prewrites.some(({ answer }) => answer?.errors.length !== 0)) {
      const met = prewrites.flatMap(({ answer }) => answer?.errors[0]?.locked ?? []);
      if (met.length > 0) void resolve(met);
      return giveUp();
    }
    const commitTimestamp = await now();
    if (commitTimestamp === undefined) return giveUp();
    const { answer, silences } = await finish(primaryLock, startVersion, commitTimestamp);
    if (answer === undefined && silences > 0) return { kind: 'unknown' };
    if (answer === undefined || answer.error !== undefined) return giveUp();
    await finishAll(commitTimestamp);
    return { kind: 'committed', commitTimestamp };
  }

  return { commit, resolve };
}
