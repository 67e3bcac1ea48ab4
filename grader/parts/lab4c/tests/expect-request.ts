import {
  type RequestName,
  type TransactionRequests,
  describeRequest,
} from '#grader/parts/scenarios/mvcc/transaction-requests';
import type { CheckedRegion } from '#grader/parts/scenarios/transactions/checked-region';
import type { Expectation } from '#grader/parts/scenarios/transactions/expectation';
import type { Property } from '#harness/verdict/property';
import type { WriteBatch } from '#kit/engine';
import { MemTree } from '#kit/engines/mem-tree';
import { Action, type CheckTxnStatusResponse } from '#kit/wire/kvrpc';

export interface ExpectedAnswer extends Pick<Expectation, 'alternative'> {
  readonly property: Property;
  /** The property that wrong records violate. Default: `property`. */
  readonly ofRecords?: Property;
  /** See `sameResponse`. */
  readonly response: object;
  /** All records of the region after the request. Default: the same as before. */
  readonly after?: WriteBatch;
  /** A sentence for the failure message that explains the expected result. */
  readonly why: string;
}

/**
 * Sends a request, and checks its response and the region's records afterwards.
 * @param send sends the request. Default: directly to the region
 */
export async function expectRequest<Name extends RequestName>(
  region: CheckedRegion,
  name: Name,
  request: Parameters<TransactionRequests[Name]>[0],
  { after, ...expected }: ExpectedAnswer,
  send: () => Promise<unknown> = () => region.region.requests[name](request as never),
): Promise<void> {
  const disk = after === undefined ? region.disk : MemTree.empty().apply(after);
  const text = (): string => `${name}: ${describeRequest(name, request)}`;
  await region.expectResponse(name, request, text, send, { ...expected, disk });
}

/** The response of `kvCheckTxnStatus` with these fields. The others are 0. */
export function statusWith(fields: Partial<CheckTxnStatusResponse> = {}): CheckTxnStatusResponse {
  return { lockTtl: 0, commitVersion: 0n, action: Action.NoAction, ...fields };
}
