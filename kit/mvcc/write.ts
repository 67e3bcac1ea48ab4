import { UINT64_BYTES, encodeUint64, uint64At } from '#kit/codec/uint64';
import { concatBytes } from '#kit/bytes';
import { TypeKVError } from '#kit/errors';
import { Op } from '#kit/wire/kvrpc';

/**
 * The change that a transaction made to a key. The numbers are part of the on-disk format; they are those of TinyKV.
 */
export enum WriteKind {
  /** The transaction wrote the value that is stored under its start timestamp. */
  Put = 1,
  /** The transaction deleted the key. */
  Delete = 2,
  /** The transaction was rolled back. The record blocks a late prewrite of the key by this transaction. */
  Rollback = 3,
  /**
   * The transaction locked the key without changing it. Other transactions conflict with this record as with a write.
   */
  Lock = 4,
}

/**
 * The record of a transaction in the column family `write` (Percolator, figure 4). It makes a write visible. A rollback
 * has a record too: at the start timestamp, because the transaction has no commit timestamp.
 */
export interface Write {
  readonly kind: WriteKind;
  /** The start timestamp of the transaction. The value of a `Put` is stored under it. */
  readonly startTimestamp: bigint;
  /**
   * Marks a write that was replicated from another cluster: a number from 1 to 255 that the replicating client chose.
   * Missing for all other writes. Labs 1 to 5 never set it.
   */
  readonly origin?: number;
}

/** A write record, together with the timestamp from its key. */
export interface CommittedWrite extends Write {
  /** The commit timestamp. For a rollback, it is the start timestamp of the transaction. */
  readonly commitTimestamp: bigint;
}

/**
 * Encodes a write record: one byte for the kind, then the start timestamp, big-endian. One more byte follows for the
 * origin, if there is one.
 */
export function encodeWrite({ kind, startTimestamp, origin }: Write): Uint8Array {
  return concatBytes(
    Uint8Array.of(kind),
    encodeUint64(startTimestamp),
    ...(origin === undefined ? [] : [Uint8Array.of(origin)]),
  );
}

/**
 * The inverse of `encodeWrite`.
 * @throws TypeKVError `InvalidArgument` if `bytes` is not the record of a write
 */
export function decodeWrite(bytes: Uint8Array): Write {
  const kind = bytes[0]!;
  const origin = bytes[1 + UINT64_BYTES];
  if (bytes.length < 1 + UINT64_BYTES || bytes.length > 2 + UINT64_BYTES || WriteKind[kind] === undefined)
    throw new TypeKVError('InvalidArgument', `${bytes.length} bytes are not the record of a write`);
  return { kind, startTimestamp: uint64At(bytes, 1), ...(origin !== undefined && { origin }) };
}

const KINDS: Readonly<Partial<Record<Op, WriteKind>>> = {
  [Op.Put]: WriteKind.Put,
  [Op.Del]: WriteKind.Delete,
  [Op.Lock]: WriteKind.Lock,
};

/**
 * The kind of write that a mutation of a prewrite becomes.
 * @throws TypeKVError `InvalidArgument` if a mutation cannot have this operation
 */
export function writeKindOf(operation: Op): WriteKind {
  const kind = KINDS[operation];
  if (kind === undefined)
    throw new TypeKVError('InvalidArgument', `a mutation cannot have the operation ${Op[operation] ?? operation}`);
  return kind;
}
