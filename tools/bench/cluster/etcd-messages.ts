/**
 * The few messages of etcd's gRPC API that are measured, with the numbers of their fields in `rpc.proto` and `kv.proto`
 * of etcd 3.
 */
import { BinaryReader, BinaryWriter } from '@bufbuild/protobuf/wire';

const LENGTH_DELIMITED = 2;

/** A field with bytes: a value, or another message. */
type Field = readonly [number: number, bytes: Uint8Array];

function message(fields: readonly Field[], limit?: number): Buffer {
  const writer = new BinaryWriter();
  for (const [number, bytes] of fields) writer.tag(number, LENGTH_DELIMITED).bytes(bytes);
  if (limit !== undefined) writer.tag(3, 0).int64(limit);
  return Buffer.from(writer.finish());
}

export function putRequest(key: Uint8Array, value: Uint8Array): Buffer {
  return message([
    [1, key],
    [2, value],
  ]);
}

/** @param end exclusive; without it, only `key` is read */
export function rangeRequest(key: Uint8Array, end?: Uint8Array, limit?: number): Buffer {
  return message([[1, key], ...(end === undefined ? [] : [[2, end] as const])], limit);
}

/** A transaction without conditions. */
export function txnRequest(keys: readonly Uint8Array[], value: Uint8Array): Buffer {
  return message(keys.map((key) => [2, message([[2, putRequest(key, value)]])]));
}

/** The values of a `RangeResponse`. */
export function valuesIn(response: Uint8Array): Uint8Array[] {
  return fieldsOf(response, 2).map((entry) => fieldsOf(entry, 5)[0] ?? new Uint8Array(0));
}

/** Whether the member that sent this `StatusResponse` leads. False during an election. */
export function isFromLeader(response: Uint8Array): boolean {
  const member = numberIn(fieldsOf(response, 1)[0]!, 2);
  return member !== 0n && numberIn(response, 4) === member;
}

function fieldsOf(bytes: Uint8Array, wanted: number): Uint8Array[] {
  const found: Uint8Array[] = [];
  const reader = new BinaryReader(bytes);
  while (reader.pos < reader.len) {
    const [number, type] = reader.tag();
    if (number === wanted) found.push(reader.bytes());
    else reader.skip(type);
  }
  return found;
}

function numberIn(bytes: Uint8Array, wanted: number): bigint {
  const reader = new BinaryReader(bytes);
  while (reader.pos < reader.len) {
    const [number, type] = reader.tag();
    if (number === wanted) return BigInt(reader.uint64());
    reader.skip(type);
  }
  return 0n;
}
