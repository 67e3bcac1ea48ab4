import type { KvClient, KvScan } from '#cluster/client/kv-client';
import { type CallResult, unavailableAfter } from '#cluster/client/store-connection';
import type { TransactionPage } from '#cluster/client/transactions/client-transaction';
import { UnansweredWrite } from '#cluster/client/transactions/transaction-errors';
import { EntryLimit } from '#cluster/client/transactions/entry-limit';
import type { KeyValue } from '#kit/engine';
import { nextUserKey } from '#kit/mvcc/keys';

import { type Bytes, type Data, PAGE_ENTRIES, type ScanOptions, pages, toBytes } from './data';

/** The public methods of `RawData`, as an interface. */
export type RawOperations = Pick<RawData, keyof RawData>;

/**
 * The raw key space, which `npx typekv kv get` reads. Each write is atomic, but there is no isolation: a scan can see
 * concurrent writes. Transactions do not see raw data.
 */
export class RawData implements Data {
  readonly #client: KvClient;
  readonly #cf: string;
  readonly #limit = new EntryLimit(PAGE_ENTRIES);

  /** @internal */
  constructor(client: KvClient, cf = 'default') {
    this.#client = client;
    this.#cf = cf;
  }

  async get(key: Bytes): Promise<Uint8Array | undefined> {
    return unwrapRead(await this.#client.get({ cf: this.#cf, key: toBytes(key) }));
  }

  async put(key: Bytes, value: Bytes): Promise<void> {
    return unwrapWrite(await this.#client.put({ cf: this.#cf, key: toBytes(key), value: toBytes(value) }));
  }

  async delete(key: Bytes): Promise<void> {
    return unwrapWrite(await this.#client.delete({ cf: this.#cf, key: toBytes(key) }));
  }

  scan(options: ScanOptions = {}): AsyncIterable<KeyValue> {
    return pages(options, ({ start, end }, limit) =>
      this.#page({ startKey: start, ...(end && { endKey: end }) }, limit),
    );
  }

  #page(range: Pick<KvScan, 'startKey' | 'endKey'>, max: number): Promise<TransactionPage> {
    return this.#limit.fit(max, async (limit) => {
      const entries = unwrapRead(await this.#client.scan({ cf: this.#cf, ...range, limit }));
      return { entries, next: entries.length < limit ? undefined : nextUserKey(entries.at(-1)!.key) };
    });
  }
}

/** @throws Unavailable if the read has no answer */
function unwrapRead<Response>(result: CallResult<Response>): Response {
  if (result.kind === 'answered') return result.response;
  throw unavailableAfter(result, 'no answer in time');
}

/** @throws Unavailable if the write was not applied; OutcomeUnknown if it may have been */
function unwrapWrite<Response>(result: CallResult<Response>): Response {
  if (result.kind === 'answered') return result.response;
  if (result.kind === 'refused')
    throw unavailableAfter(result, 'no store accepted the request in time. It was not applied');
  throw new UnansweredWrite('write', result.problems);
}
