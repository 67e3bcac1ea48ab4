import { printBytes } from '#kit/bytes';
import type { WriteBatch } from '#kit/engine';
import { describeRequest, isDescribed } from '#kit/mvcc/describe-requests';
import { describeResponse } from '#kit/mvcc/describe-responses';
import { printEnds } from '#kit/print-ends';
import { composeTimestamp, printTimestamp } from '#kit/timestamp';
import { type Mutation, Op } from '#kit/wire/kvrpc';
import type { TsoResponse } from '#kit/wire/scheduler';

import { attempt } from './attempt';
import type { RequestFacts } from './facts';
import { printAnswer, printResult } from './print-answer';
import { type Call, keyValueFacts } from './printers';
import { batchFacts, joinData } from './record-facts';

/** A request of the raw API. The `key` of a scan is its first key. */
export interface RawRequest {
  readonly verb: NonNullable<RequestFacts['verb']>;
  readonly key: Uint8Array;
  readonly cf?: string;
  readonly value?: Uint8Array;
  readonly limit?: number;
}

/** `put lock/"moon"="Io"`. By default, this text names an operation, so it is a part of trace hashes. */
export function printRawRequest({ verb, key, cf = '', value, limit }: RawRequest, printKey = printBytes): string {
  const place = `${cf && `${cf}/`}${printKey(key)}`;
  if (verb === 'scan') return `scan from ${place}, limit ${limit}`;
  return `${verb} ${place}${value === undefined ? '' : `=${printBytes(value)}`}`;
}

export function rawRequestFacts({ verb, key, cf = '', value }: RawRequest): RequestFacts {
  return { verb, family: cf, ...keyValueFacts(key, value), isRead: verb === 'get' || verb === 'scan' };
}

const RAW_VERBS = new Map<string, RawRequest['verb']>([
  ['rawGet', 'get'],
  ['rawScan', 'scan'],
  ['rawPut', 'put'],
  ['rawDelete', 'delete'],
]);

/** The fields in which the requests to a store have keys. */
interface KeyFields extends Partial<Record<'key' | 'startKey' | 'primaryKey' | 'primaryLock', Uint8Array>> {
  readonly keys?: readonly Uint8Array[];
  readonly mutations?: readonly Mutation[];
}

/** Each request of a transaction has its start timestamp in one of these fields. */
type TimestampFields = Partial<Record<'startVersion' | 'version' | 'lockTs', bigint>>;

/** @param method a method of the raw API */
export function rawRequestIn({ method, request }: Omit<Call, 'name'>): RawRequest {
  const { key, startKey } = request as KeyFields;
  return { ...(request as object), verb: RAW_VERBS.get(method)!, key: (key ?? startKey)! };
}

export function requestFacts({ method, request }: Omit<Call, 'name'>): RequestFacts | undefined {
  return attempt(() => {
    if (RAW_VERBS.has(method)) return rawRequestFacts(rawRequestIn({ method, request }));
    if (method === 'writeBatch') return joinData(batchFacts(request as WriteBatch));
    if (!isDescribed(method)) return undefined;
    const { key, startKey, primaryKey, primaryLock, keys = [], mutations = [] } = request as KeyFields;
    const named = [key, startKey, primaryKey, primaryLock, ...keys].flatMap((each) =>
      each ? keyValueFacts(each) : [],
    );
    const changed = mutations.map((each) => keyValueFacts(each.key, each.op === Op.Put ? each.value : undefined));
    const { startVersion, version, lockTs } = request as TimestampFields;
    return {
      ...joinData([...named, ...changed]),
      isRead: method === 'kvGet' || method === 'kvScan',
      transaction: printTimestamp((startVersion ?? version ?? lockTs)!),
    };
  });
}

/** Prints a request as one line. Transactional requests are described by their content. */
export function printRequest({ name, method, request }: Call): string {
  if (method === 'readPlaces' && Array.isArray(request)) return `read ${request.length} keys at once`;
  if (RAW_VERBS.has(method)) return attempt(() => printNamed(name, rawRequestIn({ method, request }))) ?? name;
  return isDescribed(method) ? (attempt(() => describeRequest(method, request as never)) ?? name) : name;
}

/** A test may give a raw request a name of its own, which is kept. */
function printNamed(name: string, request: RawRequest): string {
  return name === printRawRequest(request) ? printRawRequest(request, printEnds) : name;
}

/** A short name for a request, to print beside its response: `prewrite of transaction 1267.0`, `get "a" at 1267.0`. */
export function nameRequest(call: Call): string {
  return isDescribed(call.method) ? /^(?:[^",:]|"[^"]*")*/.exec(printRequest(call))![0] : printRequest(call);
}

/** Describes the response to a request in one short line. */
export function printResponse({ method }: Pick<Call, 'method'>, response: unknown): string {
  if (method === 'tso') return attempt(() => printAllocated(response as TsoResponse)) ?? printAnswer(response);
  const described = isDescribed(method) ? attempt(() => describeResponse(method, response as never)) : undefined;
  return described ?? printResult(response, method);
}

/** Prints the last of the timestamps that the scheduler has allocated. */
function printAllocated({ timestamp }: TsoResponse): string | undefined {
  return timestamp && printTimestamp(composeTimestamp({ physicalMs: timestamp.physical, logical: timestamp.logical }));
}
