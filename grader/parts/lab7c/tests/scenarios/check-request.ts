import { check } from '#harness/scenario/check';
import type { DescribeSubject } from '#harness/verdict/subject';
import { equalBytes, printBytes } from '#kit/bytes';
import type { Method, Requests } from '#kit/design/transaction-client';
import { printTimestamp } from '#kit/timestamp';
import { type Mutation, Op } from '#kit/wire/kvrpc';

import type { CommitLedger, LedgerEntry } from './ledger';

/** The fields of all requests. */
export type AnyRequest = Partial<
  Requests['kvPrewrite'] & Requests['kvCommit'] & Requests['kvCheckTxnStatus'] & { useAsyncCommit: 0; tryOnePc: 0 }
>;

const isBytes = (value: unknown): boolean => value instanceof Uint8Array;
const TIMESTAMP = [
  'a timestamp',
  (value: unknown) => typeof value === 'bigint' && BigInt.asUintN(64, value) === value,
] as const;
const KEY = ['a Uint8Array', isBytes] as const;
const TYPES = {
  startVersion: TIMESTAMP,
  commitVersion: TIMESTAMP,
  lockTs: TIMESTAMP,
  currentTs: TIMESTAMP,
  primaryLock: KEY,
  primaryKey: KEY,
  lockTtl: ['a positive integer', (value: unknown) => Number.isSafeInteger(value) && (value as number) > 0],
  keys: ['an array of keys', (value: unknown) => Array.isArray(value) && value.every(isBytes)],
  mutations: ['an array of mutations', (value: unknown) => Array.isArray(value) && value.every(isMutation)],
} as const;

const FIELDS: Readonly<Record<Method, readonly (keyof typeof TYPES)[]>> = {
  kvPrewrite: ['mutations', 'primaryLock', 'startVersion', 'lockTtl'],
  kvCommit: ['keys', 'startVersion', 'commitVersion'],
  kvBatchRollback: ['keys', 'startVersion'],
  kvCheckTxnStatus: ['primaryKey', 'lockTs', 'currentTs'],
  kvResolveLock: ['startVersion', 'commitVersion'],
};

function isMutation(value: { key?: unknown; value?: unknown } | undefined): boolean {
  return isBytes(value?.key) && isBytes(value?.value);
}

export function keysOfRequest({ mutations, keys, primaryKey }: AnyRequest): readonly Uint8Array[] {
  return mutations?.map(({ key }) => key) ?? keys ?? (primaryKey === undefined ? [] : [primaryKey]);
}

/** Whether `sent` would leave a key of the transaction with another value than its client has written. */
export function changesWrite(sent: Mutation, mutations: readonly Mutation[]): boolean {
  const own = mutations.find(({ key }) => equalBytes(key, sent.key));
  if (own === undefined) return false;
  if (sent.op === Op.Del) return own.op !== Op.Del;
  return sent.op === Op.Put && (own.op !== Op.Put || !equalBytes(own.value, sent.value));
}

/** Throws a violation unless the request is well formed. Returns the transaction that it is about. */
export function checkRequest(ledger: CommitLedger, method: Method, request: AnyRequest): LedgerEntry {
  const demand = (holds: boolean, what: () => string, about?: DescribeSubject): void =>
    check(holds, 'valid requests', () => `${method}: ${what()}.`, about);
  demand(Object.hasOwn(FIELDS, method), () => `the methods are ${Object.keys(FIELDS).join(', ')}`);
  for (const field of FIELDS[method])
    demand(TYPES[field][1](request?.[field]), () => `${field} must be ${TYPES[field][0]}`);
  demand(!request.useAsyncCommit && !request.tryOnePc, () => 'these stores have no async commit or one-phase commit');
  const start = (request.startVersion ?? request.lockTs)!;
  const entry = ledger.transactions.get(start)!;
  demand(entry !== undefined, () => `no transaction has the start timestamp ${printTimestamp(start)}`);
  for (const { op, key, value } of request.mutations ?? [])
    demand(
      entry.mutations.some((own) => own.op === op && equalBytes(own.key, key) && equalBytes(own.value, value)),
      () => `the mutation of ${printBytes(key)} is not one of the transaction`,
      () => ({ unsafe: request.mutations!.some((sent) => changesWrite(sent, entry.mutations)) }),
    );
  return entry;
}
