/**
 * The stores of lab7c, which need no solution of lab4. They store no data: each answer follows from the histories of
 * the transactions in the ledger. That works only in these tests, where every key is a letter, the ledger knows each
 * transaction before its first request, and `checkRequest` has refused everything else.
 */
import { bytesOf, textOf } from '#kit/bytes';
import type { Requests, Responses } from '#kit/design/transaction-client';
import { aborted, writeConflict } from '#kit/mvcc/key-errors';
import { decomposeTimestamp } from '#kit/timestamp';
import { Action, type GetRequest, GetResponse, KeyError, LockInfo, Op } from '#kit/wire/kvrpc';

import type { CommitLedger, LedgerEntry } from './ledger';

/** The keys from `start` up to the start of the next region. */
export interface RegionStart {
  readonly id: number;
  readonly start: string;
}

export function regionWith(regions: readonly RegionStart[], key: Uint8Array): number {
  const text = textOf(key);
  return regions.filter(({ start }) => start <= text).at(-1)!.id;
}

/** All regions. A real region is replicated, so no crash loses anything. */
export class ModelStore {
  regions: readonly RegionStart[] = [
    { id: 1, start: '' },
    { id: 2, start: 'c' },
    { id: 3, start: 'e' },
  ];

  constructor(private readonly ledger: CommitLedger) {}

  split(at: string): void {
    const old = this.regions.find(({ id }) => id === regionWith(this.regions, bytesOf(at)))!;
    if (old.start === at) return;
    const next = Math.max(...this.regions.map(({ id }) => id)) + 1;
    const halves = [old.start, at].map((start, i) => ({ id: next + i, start }));
    this.regions = this.regions.flatMap((region) => (region === old ? halves : region));
  }

  kvGet({ key, version }: GetRequest): GetResponse {
    const name = textOf(key);
    const locked = this.lockOn(name);
    if (locked !== undefined && locked.lockVersion <= version) return GetResponse.create({ error: { locked } });
    const writers = [...this.ledger.transactions.values()].filter(({ history }) => {
      const state = history.stateOf(name);
      return typeof state === 'bigint' && state <= version;
    });
    const [last] = writers.sort((left, right) => Number(right.history.commitOf(name) - left.history.commitOf(name)));
    const intended = last?.mutations.find((mutation) => textOf(mutation.key) === name);
    const value = intended?.op === Op.Put ? intended.value : undefined;
    return GetResponse.create({ value, notFound: value === undefined });
  }

  kvPrewrite({ history, startTimestamp }: LedgerEntry, request: Requests['kvPrewrite']): Responses['kvPrewrite'] {
    const errors = request.mutations.flatMap(({ key }) => {
      const name = textOf(key);
      if (history.stateOf(name) === 'locked') return [];
      const locked = this.lockOn(name);
      if (locked !== undefined) return KeyError.create({ locked });
      const conflictTs = this.lastDecisionOn(name);
      if (conflictTs < startTimestamp) return [];
      return writeConflict({ startTs: startTimestamp, primary: request.primaryLock, key, conflictTs });
    });
    if (errors.length === 0) history.addPrewrite(request);
    return { errors };
  }

  kvCommit({ history }: LedgerEntry, { keys, commitVersion }: Requests['kvCommit']): Responses['kvCommit'] {
    const names = keys.map((key) => textOf(key));
    const states = names.map((name) => history.stateOf(name));
    if (states.includes('not locked') || states.includes('rolled back'))
      return { error: aborted('a key has neither a lock nor a commit of the transaction') };
    history.addDecision(names, commitVersion);
    return {};
  }

  kvBatchRollback({ history }: LedgerEntry, { keys }: Requests['kvBatchRollback']): Responses['kvBatchRollback'] {
    const names = keys.map((key) => textOf(key));
    if (names.some((name) => history.commitOf(name) > 0n))
      return { error: aborted('the transaction has committed a key') };
    history.addDecision(names, 'rolled back');
    return {};
  }

  kvCheckTxnStatus({ history }: LedgerEntry, request: Requests['kvCheckTxnStatus']): Responses['kvCheckTxnStatus'] {
    const name = textOf(request.primaryKey);
    const state = history.stateOf(name);
    const status = { lockTtl: 0, commitVersion: history.commitOf(name), action: Action.NoAction };
    if (state !== 'locked' && state !== 'not locked') return status;
    const lockTtl = history.prewriteOf(name)?.lockTtl;
    const ageMs = decomposeTimestamp(request.currentTs).physicalMs - decomposeTimestamp(request.lockTs).physicalMs;
    if (lockTtl !== undefined && ageMs <= lockTtl) return { ...status, lockTtl };
    history.addDecision([name], 'rolled back');
    return { ...status, action: state === 'locked' ? Action.TTLExpireRollback : Action.LockNotExistRollback };
  }

  kvResolveLock(
    { history }: LedgerEntry,
    { commitVersion }: Requests['kvResolveLock'],
    region: number,
  ): Responses['kvResolveLock'] {
    const names = history.undecided.filter((name) => regionWith(this.regions, bytesOf(name)) === region);
    history.addDecision(names, commitVersion === 0n ? 'rolled back' : commitVersion);
    return {};
  }

  private lockOn(name: string): LockInfo | undefined {
    const owner = this.ledger.transactions.values().find(({ history }) => history.stateOf(name) === 'locked');
    if (owner === undefined) return undefined;
    const { primaryLock, startVersion, lockTtl } = owner.history.prewriteOf(name)!;
    return LockInfo.create({ primaryLock, lockVersion: startVersion, key: bytesOf(name), lockTtl });
  }

  /** The greatest timestamp of a decision about the key; 0 if it has none. A rollback counts at its start timestamp. */
  private lastDecisionOn(name: string): bigint {
    let last = 0n;
    for (const { history, startTimestamp } of this.ledger.transactions.values()) {
      const at = history.stateOf(name) === 'rolled back' ? startTimestamp : history.commitOf(name);
      if (at > last) last = at;
    }
    return last;
  }
}
