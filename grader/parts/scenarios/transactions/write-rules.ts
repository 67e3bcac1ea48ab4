/** Checks the entries that a request has left on a key that it had to lock, commit or roll back. */
import { compareDisks, isGarbage } from '#grader/parts/scenarios/mvcc/compare-records';
import { showLock, showWrite } from '#grader/parts/scenarios/mvcc/show-keys';
import { isSame } from '#harness/checkers/store/compare-data';
import type { Overlooked } from '#harness/verdict/detail';
import { printBytes } from '#kit/bytes';
import type { WriteOperation } from '#kit/engine';
import type { MemTree } from '#kit/engines/mem-tree';
import { lockKey, versionKey } from '#kit/mvcc/keys';
import { type Lock, decodeLock } from '#kit/mvcc/lock';
import { WriteKind, decodeWrite, writeKindOf } from '#kit/mvcc/write';
import { printEnds } from '#kit/print-ends';
import { describeKey } from '#kit/store/describe-record';
import { printTimestamp } from '#kit/timestamp';
import { type Mutation, Op, type PrewriteRequest } from '#kit/wire/kvrpc';

import { type Objection, printApart } from './compare-responses';
import type { Disks } from './harm';

export type WriteRule = 'lock' | 'value' | 'record' | 'no lock' | 'no value';

/** The verdict on one entry of the disk. */
export interface EntryCheck {
  readonly rule: WriteRule;
  readonly cf: string;
  /** The stored key. */
  readonly key: Uint8Array;
  readonly isRight: boolean;
  /** Describes what the rule requires, and what the entry is. */
  print(): Objection;
}

/** `undefined` if the entry is missing or malformed. */
function decoded<Fields>(bytes: Uint8Array | undefined, decode: (bytes: Uint8Array) => Fields): Fields | undefined {
  try {
    return bytes && decode(bytes);
  } catch {
    return undefined;
  }
}

function printEntry(cf: string, bytes: Uint8Array | undefined): string {
  if (bytes === undefined) return 'nothing';
  if (cf === 'default') return printBytes(bytes);
  const show = (valid: Uint8Array): string =>
    cf === 'lock' ? showLock(decodeLock(valid)) : showWrite(decodeWrite(valid));
  return decoded(bytes, show) ?? `the invalid bytes ${printBytes(bytes)}`;
}

function checkLock(after: MemTree, request: PrewriteRequest, mutation: Mutation): EntryCheck {
  const { startVersion, primaryLock, lockTtl } = request;
  const [key, kind] = [lockKey(mutation.key), writeKindOf(mutation.op)];
  const bytes = after.shared('lock', key);
  const lock = decoded(bytes, decodeLock);
  const isOwn = lock?.startTimestamp === startVersion && isSame(lock.primary, primaryLock);
  const isRight =
    isOwn && lock.kind === kind && lock.ttlMs === lockTtl && !lock.asyncCommit && lock.origin === undefined;
  const print = (): Objection => {
    const wanted = `${WriteKind[kind]} by ${printTimestamp(startVersion)}, primary ${printEnds(primaryLock)}`;
    const texts: Objection = [`${wanted}, TTL ${lockTtl}`, printEntry('lock', bytes)];
    const { primary, asyncCommit, origin } = lock ?? {};
    return printApart(texts, { primary: primaryLock }, { primary, asyncCommit, origin });
  };
  return { rule: 'lock', cf: 'lock', key, isRight, print };
}

function checkValue(after: MemTree, start: bigint, { key: userKey, value }: Mutation): EntryCheck {
  const key = versionKey(userKey, start);
  const found = after.shared('default', key);
  const print = (): Objection => printApart([printBytes(value), printEntry('default', found)], value, found);
  return { rule: 'value', cf: 'default', key, isRight: isSame(value, found), print };
}

function checkRecord(after: MemTree, key: Uint8Array, kind: WriteKind, start: bigint): EntryCheck {
  const bytes = after.shared('write', key);
  const write = decoded(bytes, decodeWrite);
  const isRight = write?.kind === kind && write.startTimestamp === start && write.origin === undefined;
  const print = (): Objection =>
    printApart(
      [`${WriteKind[kind]} by ${printTimestamp(start)}`, printEntry('write', bytes)],
      {},
      { origin: write?.origin },
    );
  return { rule: 'record', cf: 'write', key, isRight, print };
}

function checkGone(after: MemTree, rule: WriteRule, cf: string, key: Uint8Array): EntryCheck {
  const bytes = after.shared(cf, key);
  return { rule, cf, key, isRight: bytes === undefined, print: () => ['nothing', printEntry(cf, bytes)] };
}

export function checkPrewritten(after: MemTree, request: PrewriteRequest, mutation: Mutation): EntryCheck[] {
  const lock = checkLock(after, request, mutation);
  return mutation.op === Op.Put ? [lock, checkValue(after, request.startVersion, mutation)] : [lock];
}

/** @param lock the lock that the key had before */
export function checkCommitted(after: MemTree, key: Uint8Array, lock: Lock, commitTimestamp: bigint): EntryCheck[] {
  return [
    checkRecord(after, versionKey(key, commitTimestamp), lock.kind, lock.startTimestamp),
    checkGone(after, 'no lock', 'lock', lockKey(key)),
  ];
}

export function checkRolledBack(after: MemTree, key: Uint8Array, start: bigint, wasLocked: boolean): EntryCheck[] {
  const record = checkRecord(after, versionKey(key, start), WriteKind.Rollback, start);
  if (!wasLocked) return [record];
  return [
    record,
    checkGone(after, 'no lock', 'lock', lockKey(key)),
    checkGone(after, 'no value', 'default', versionKey(key, start)),
  ];
}

/** Whether the entry is wrong only because of garbage that the test overlooks. */
export function isExcused({ rule, key, isRight }: EntryCheck, after: MemTree, overlooked: Overlooked): boolean {
  return !isRight && rule === 'no value' && overlooked.includes('garbage') && isGarbage(key, [after]);
}

/** The verdict on all changes of a request. */
export interface WriteVerdict {
  readonly wrong: readonly EntryCheck[];
  /** The disk before, with the checked entries as the request has left them. Nothing else may have changed. */
  readonly allowed: MemTree;
}

export function judgeChanges(
  { before, after }: Disks,
  checks: readonly EntryCheck[],
  overlooked: Overlooked,
): WriteVerdict {
  const asFound = checks.map(({ cf, key }): WriteOperation => {
    const value = after.shared(cf, key);
    return value === undefined ? { type: 'delete', cf, key } : { type: 'put', cf, key, value };
  });
  const wrong = checks.filter((each) => !each.isRight && !isExcused(each, after, overlooked));
  return { wrong, allowed: checks.length === 0 ? before : before.apply(asFound) };
}

/** One line per entry that is wrong, or that has changed although it must not. Empty if there are none. */
export function listWrongChanges({ wrong, allowed }: WriteVerdict, after: MemTree, overlooked: Overlooked): string[] {
  const lines = wrong.map((each) => `${describeKey(each.cf, each.key)}: expected ${each.print().join('; found ')}`);
  return allowed === after ? lines : [...lines, ...compareDisks(allowed, after, overlooked)];
}
