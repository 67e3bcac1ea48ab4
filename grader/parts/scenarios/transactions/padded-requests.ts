/** Sends a request with many keys, of which a few matter, or sends one request many times. */
import type { PaddedKey } from '#grader/parts/scenarios/mvcc/padded-keys';
import {
  type RequestName,
  type TransactionRequests,
  describeRequest,
  loadHandler,
} from '#grader/parts/scenarios/mvcc/transaction-requests';
import { check } from '#harness/scenario/check';
import { padding } from '#harness/scenario/padding';
import type { WriteBatch } from '#kit/engine';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';

import type { CheckedRegion } from './checked-region';
import { sameResponse } from './compare-responses';
import type { Expectation } from './expectation';

export interface PaddedExpectation extends Pick<Expectation, 'property' | 'why'> {
  /** Default: the rules judge the response and the writes. */
  readonly response?: object;
  /** A failure lists the records of those that are not padding. */
  readonly keys: readonly PaddedKey[];
  /** Operations that produce the expected records. Default: the request writes nothing. */
  readonly writes?: WriteBatch;
  /** What other requests write just before this one gets its latches. Default: nothing. */
  readonly meanwhile?: WriteBatch;
}

/**
 * Checks the response and the disk. Only `kvResolveLock` may write several batches.
 * @returns the response of the solution
 */
export async function expectAmongPadding<Name extends RequestName>(
  region: CheckedRegion,
  name: Name,
  request: Parameters<TransactionRequests[Name]>[0],
  { keys, writes = [], meanwhile = [], response: wanted, ...expected }: PaddedExpectation,
): Promise<unknown> {
  const batchesBefore = region.region.batches;
  const disk = meanwhile.length + writes.length === 0 ? region.disk : region.disk.apply([...meanwhile, ...writes]);
  const response = await region.expectResponse(
    name,
    request,
    () => describeRequest(name, request),
    () => sendWithWriteBeforeLatches(region, name, request, meanwhile),
    {
      ...expected,
      ...(wanted && { response: wanted, disk }),
      keys: keys.filter(({ isPadding }) => !isPadding).map(({ key }) => key),
    },
  );
  const batches = region.region.batches - batchesBefore;
  check(
    batches <= 1 || name === 'kvResolveLock',
    'all or nothing',
    () =>
      `${name} with ${keys.length} keys: expected one batch, found ${batches}. ` +
      'Between two batches, another request or a crash meets only some of the changes.',
  );
  return response;
}

/** Each attempt must get the same response, and write nothing. A report would be too long with all these calls. */
export async function expectAgainAndAgain<Name extends RequestName>(
  checked: CheckedRegion,
  name: Name,
  newRequest: () => Parameters<TransactionRequests[Name]>[0],
  expected: Pick<Expectation, 'response' | 'property' | 'why'>,
): Promise<void> {
  const { region, disk } = checked;
  const [handler, store] = [loadHandler(region.store.service!.code, name), region.mvccStore()];
  const attempts = padding(region.context, 'attempts');
  let attempt = 0;
  const sendUntilWrong = async (): Promise<unknown> => {
    for (;;) {
      const found = await handler(store, newRequest() as never);
      const isRight = checked.disk === disk && sameResponse(name, expected.response, found, region.context.overlooked);
      if (++attempt >= attempts || !isRight) return found;
    }
  };
  const text = (): string => `${name}: ${describeRequest(name, newRequest())}, in attempt ${attempt}`;
  await checked.expectResponse(name, newRequest(), text, sendUntilWrong, { ...expected, disk });
}

/** Sends a request. Other requests write `changes` just before it acquires latches for the first time. */
export function sendWithWriteBeforeLatches(
  checked: CheckedRegion,
  name: RequestName,
  request: object,
  changes: WriteBatch,
): Promise<unknown> {
  let isDue = changes.length > 0;
  const interrupted = (store: MvccStore): MvccStore => ({
    read: (timestamp, run) => store.read(timestamp, run),
    async update(timestamp, [...keys], run) {
      const writesNow = isDue;
      isDue = false;
      if (writesNow) await checked.write(changes);
      return store.update(timestamp, keys, run);
    },
  });
  return checked.region.send(name, request as never, (handler, store, copy) => handler(interrupted(store), copy));
}
