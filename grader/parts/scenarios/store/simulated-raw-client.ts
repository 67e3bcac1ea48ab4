import type { RawMethods } from '#cluster/services/store-methods';
import { check } from '#harness/scenario/check';
import { type Diagnosis, alwaysUnsafe, unexpectedError } from '#harness/verdict/cause';
import { printObject } from '#harness/scenario/print-object';
import type { Property } from '#harness/verdict/property';
import { type CallResult, mapResult } from '#cluster/client/store-connection';
import type { SimulatedClient } from '#harness/simulation/simulated-client';
import { bytesOf } from '#kit/bytes';
import type { KeyValue, WriteBatch } from '#kit/engine';
import { quantity } from '#kit/quantity';
import type { RawGetResponse, RawScanResponse } from '#kit/wire/kvrpc';
import { printRawRequest } from '#harness/trace/print-request';

import type { RawStore } from './raw-store';

/** A key or a value. Tests use text where they can, because it is easier to read than bytes. */
export type Data = string | Uint8Array;

export function dataBytes(data: Data): Uint8Array {
  return typeof data === 'string' ? bytesOf(data) : new Uint8Array(data);
}

/**
 * Sends raw requests and decodes the responses. A response that is malformed or has an `error` is a violation. It is no
 * violation if the store is down or crashes.
 */
export class SimulatedRawClient {
  /** @param refused the property that a response with an `error` violates */
  constructor(
    private readonly client: SimulatedClient,
    private readonly store: RawStore,
    private readonly refused: Property = 'answers',
  ) {}

  get id(): number {
    return this.client.id;
  }

  /** The value, `null` if the key does not exist. */
  async get(key: Data, cf = ''): Promise<CallResult<Uint8Array | null>> {
    const what = printRawRequest({ verb: 'get', key: dataBytes(key), cf });
    const outcome = await this.call(what, 'rawGet', { key: dataBytes(key), cf });
    return mapResult(outcome, (response) => valueIn(response, what) ?? null);
  }

  put(key: Data, value: Data, cf = ''): Promise<CallResult<unknown>> {
    const request = { key: dataBytes(key), value: dataBytes(value), cf };
    return this.call(printRawRequest({ verb: 'put', ...request }), 'rawPut', request);
  }

  delete(key: Data, cf = ''): Promise<CallResult<unknown>> {
    const request = { key: dataBytes(key), cf };
    return this.call(printRawRequest({ verb: 'delete', ...request }), 'rawDelete', request);
  }

  /** Writes a batch to the storage itself. @param what names the batch in the trace */
  write(batch: WriteBatch, what: string): Promise<CallResult<unknown>> {
    return this.client.call(this.store, what, 'writeBatch', batch);
  }

  async scan(start: Data, limit: number, cf = ''): Promise<CallResult<readonly KeyValue[]>> {
    const what = printRawRequest({ verb: 'scan', key: dataBytes(start), limit, cf });
    const outcome = await this.call(what, 'rawScan', { startKey: dataBytes(start), limit, cf });
    return mapResult(outcome, (response) => {
      const entries = entriesIn(response, what);
      const found = quantity(entries.length, 'entry', 'entries');
      check(
        entries.length <= limit,
        'scan',
        () => `${what}: expected a response with at most as many entries as the limit, found ${found}.`,
        alwaysUnsafe,
      );
      return entries;
    });
  }

  private async call<Method extends keyof RawMethods>(
    what: string,
    method: Method,
    request: RawMethods[Method]['request'],
  ): Promise<CallResult<RawMethods[Method]['response']>> {
    type Response = RawMethods[Method]['response'];
    const outcome = (await this.client.call(this.store, what, method, request as never)) as CallResult<Response>;
    if (outcome.kind !== 'answered') return outcome;
    checkDone(outcome.response, what, this.refused);
    return outcome;
  }
}

/** Checks that a request was not refused. @param what names the request: `get "a"` */
export function checkDone(
  response: { readonly error: string } | undefined,
  what: string,
  refused: Property = 'answers',
): void {
  check(
    typeof response === 'object' && response !== null,
    'answers',
    // eslint-disable-next-line typescript/no-base-to-string -- the response is not an object
    () => `${what}: expected a response object, found ${String(response)}.`,
    () => malformed('response'),
  );
  const { error } = response;
  check(
    error === '',
    refused,
    () => `${what}: expected a response whose error is the empty string, found the error ${JSON.stringify(error)}.`,
    () => ({ cause: unexpectedError(error), error }),
  );
}

/** The value in the answer to a get; `undefined` if the key does not exist. */
export function valueIn(response: RawGetResponse, what: string): Uint8Array | undefined {
  const { value, notFound } = response;
  const isComplete = value instanceof Uint8Array && typeof notFound === 'boolean';
  const form = 'bytes in value and a boolean in notFound';
  check(
    isComplete,
    'answers',
    () => `${what}: expected a response with ${form}, found ${printObject(response)}.`,
    () => malformed('value'),
  );
  return notFound ? undefined : value;
}

/** The entries in the answer to a scan. */
export function entriesIn(response: RawScanResponse, what: string): readonly KeyValue[] {
  const { kvs } = response;
  check(
    Array.isArray(kvs),
    'answers',
    () => `${what}: expected a response with the list kvs, found ${printObject(response)}.`,
    () => malformed('kvs'),
  );
  // Use `findIndex`, because it also visits the holes of a sparse array.
  const wrong = kvs.findIndex((entry) => !isEntry(entry));
  const found = (): string => `${printObject(kvs[wrong])} at position ${wrong}`;
  const form = `a key and a value, both bytes, in each of the ${kvs.length} entries of kvs`;
  check(wrong === -1, 'scan', () => `${what}: expected ${form}; found ${found()}.`);
  return kvs;
}

function malformed(name: string): Diagnosis {
  return { cause: { kind: 'malformed response', name } };
}

function isEntry(entry: unknown): boolean {
  const { key, value } = (entry ?? {}) as Partial<KeyValue>;
  return key instanceof Uint8Array && value instanceof Uint8Array;
}
