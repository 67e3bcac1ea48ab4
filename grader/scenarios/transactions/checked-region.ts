import { type Data, dataBytes } from '#grader/scenarios/store/simulated-raw-client';
import {
  MvccRegion,
  type RequestObserver,
  describeRecords,
  describeRecordsOf,
} from '#grader/scenarios/mvcc/mvcc-region';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/verdict/property';
import type { WriteBatch } from '#kit/engine';
import type { MemTree } from '#kit/engines/mem-tree';
import type { Lock } from '#kit/mvcc/lock';
import type { CommitRequest, KeyError, PrewriteRequest } from '#kit/wire/kvrpc';

import { type AnyRequest, describeRequest, keysOf, lockedResponse, send, valueResponse } from './any-request';
import { COMMITTED, REFUSED, describeErrors } from './describe-responses';
import { needlessWrites } from './needless-writes';
import { aboutRecords, aboutResponses } from './request-subjects';
import { getAt } from './requests';
import { compareResponses, indentedSome, shortened } from './shorten';

export interface Expectation {
  /** The response as `describe-responses.ts` prints it. */
  readonly response: string;
  /** The data on the disk afterwards. */
  readonly disk: MemTree;
  readonly property: Property;
  /** The property that wrong records violate. Default: `property`. */
  readonly ofRecords?: Property;
  /** A sentence for the failure message that explains the expected result, if it is not obvious from the request. */
  readonly why?: string;
  /** The keys whose records a message lists. Default: all. */
  readonly keys?: readonly Uint8Array[];
}

/**
 * Sends requests to a region, one after another. Checks each response, and what the request has changed on the disk.
 */
export class CheckedRegion {
  private constructor(readonly region: MvccRegion) {}

  static async start(
    context: ScenarioContext,
    records?: WriteBatch,
    observer?: RequestObserver,
  ): Promise<CheckedRegion> {
    return new CheckedRegion(await MvccRegion.start(context, records, observer));
  }

  get disk(): MemTree {
    return this.region.store.disk.tree;
  }

  /** Writes to the disk, without any request. */
  write(batch: WriteBatch): Promise<void> {
    return this.region.write(batch);
  }

  /** @param expected `undefined`: the key is not found */
  expectGet(
    version: bigint,
    key: Data,
    expected: Data | undefined,
    property: Property = 'reads at a timestamp',
  ): Promise<void> {
    const response = expected === undefined ? 'not found' : valueResponse(dataBytes(expected));
    return this.expect({ kind: 'get', request: getAt(version, key) }, { response, disk: this.disk, property });
  }

  expectLocked(version: bigint, key: Data, lock: Lock): Promise<void> {
    const response = lockedResponse(dataBytes(key), lock);
    return this.expect(
      { kind: 'get', request: getAt(version, key) },
      { response, disk: this.disk, property: 'reads of locked keys' },
    );
  }

  /**
   * Expects the prewrite to lock its keys.
   * @param writes operations that produce the expected records
   */
  expectPrewrite(request: PrewriteRequest, writes: WriteBatch, property: Property = 'prewrite'): Promise<void> {
    return this.expect(
      { kind: 'prewrite', request },
      { response: describeErrors([]), disk: this.disk.apply(writes), property },
    );
  }

  /** Expects the prewrite to return `errors` and to write nothing. */
  expectPrewriteRefused(request: PrewriteRequest, errors: readonly KeyError[], property: Property): Promise<void> {
    return this.expect({ kind: 'prewrite', request }, { response: describeErrors(errors), disk: this.disk, property });
  }

  /** @param writes operations that produce the expected records */
  expectCommit(
    request: CommitRequest,
    writes: WriteBatch,
    property: Property = 'commit of a transaction',
  ): Promise<void> {
    return this.expect({ kind: 'commit', request }, { response: COMMITTED, disk: this.disk.apply(writes), property });
  }

  /** The response has the error `abort`, and nothing is written. */
  expectCommitRefused(request: CommitRequest, property: Property = 'commit of a transaction'): Promise<void> {
    return this.expect({ kind: 'commit', request }, { response: REFUSED, disk: this.disk, property });
  }

  expect(request: AnyRequest, expectation: Expectation): Promise<void> {
    return this.expectCall(describeRequest(request), () => send(this.region.requests, request), {
      keys: keysOf(request),
      ...expectation,
    });
  }

  /**
   * @param text describes the request
   * @param call sends the request, and returns a description of the response
   */
  async expectCall(
    text: string,
    call: () => Promise<string>,
    { response, disk, property, ofRecords = property, why, keys }: Expectation,
  ): Promise<void> {
    const before = this.disk;
    const what = shortened(text);
    const reason = (): string => {
      const had = keys === undefined ? describeRecords(before) : keys.flatMap((key) => describeRecordsOf(before, key));
      const whose = keys === undefined ? '' : ' of these keys';
      return `${why === undefined ? '' : `${why}\n`}Before, the region had${whose}:\n${indentedSome(had)}`;
    };
    const found = await call();
    check(
      found === response,
      property,
      () => `${what}.\n${compareResponses(response, found)}\n${reason()}`,
      () => aboutResponses(response, found),
    );
    if (this.disk === disk) return;
    const differences = compareRecords(describeRecords(disk), describeRecords(this.disk));
    check(
      differences.length === 0,
      ofRecords,
      () =>
        `${what}.\nThe response is right: ${shortened(response)}. The disk is not:\n` +
        `${indentedSome(differences)}\n${reason()}`,
      () => aboutRecords(disk, this.disk),
    );
    const needless = needlessWrites(before, this.disk);
    check(
      needless.length === 0,
      property,
      () => `${what}.\n${describeNeedless(needless)}\n${reason()}`,
      () => ({ rejects: 'answer' }),
    );
  }
}

/** @param needless the writes that changed nothing, as returned by `needlessWrites` */
export function describeNeedless(needless: readonly string[]): string {
  return (
    'The response and the records are right. Expected that it writes only what changes. Found:\n' +
    `${indentedSome(needless)}`
  );
}

/** Lists the differences between the expected and the found records, one per line. */
export function compareRecords(expected: readonly string[], found: readonly string[]): readonly string[] {
  const [isExpected, isFound] = [new Set(expected), new Set(found)];
  const missing = expected.filter((record) => !isFound.has(record)).map((record) => `expected, and missing: ${record}`);
  const unexpected = found
    .filter((record) => !isExpected.has(record))
    .map((record) => `found, and not expected: ${record}`);
  return [...missing, ...unexpected];
}
