import { type Data, dataBytes } from '#grader/parts/scenarios/store/simulated-raw-client';
import {
  MvccRegion,
  type RequestObserver,
  describeRecords,
  describeRecordsOf,
} from '#grader/parts/scenarios/mvcc/mvcc-region';
import type { RequestName } from '#grader/parts/scenarios/mvcc/transaction-requests';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { copyMessage } from '#harness/simulation/network/copy-message';
import { RunningHash } from '#harness/trace/hash';
import type { Overlooked } from '#harness/verdict/detail';
import type { Property } from '#harness/verdict/property';
import type { WriteBatch } from '#kit/engine';
import { MemTree } from '#kit/engines/mem-tree';
import { locked } from '#kit/mvcc/key-errors';
import type { Lock } from '#kit/mvcc/lock';
import { type CommitRequest, GetResponse, type KeyError, type PrewriteRequest } from '#kit/wire/kvrpc';

import { type AnyRequest, HANDLER_OF, describeRequest, keysOf } from './any-request';
import { ABORT, SUCCESS, printResponses, sameResponse } from './compare-responses';
import { type ByRules, type Expectation, type ExpectedWrites, firstUnavoidable, outcomeToCompare } from './expectation';
import { damagesData, misleadsClient } from './harm';
import { needlessWrites } from './needless-writes';
import { judgeWrites, objectToResponse } from './request-rules';
import { aboutRecords, aboutResponses } from './request-subjects';
import { getAt } from './requests';
import { compareResponses, indentedSome, shortened } from './shorten';
import { listWrongChanges } from './write-rules';

/** A request that was sent, and its response. */
interface Exchange {
  /** Describes the request. */
  readonly text: () => string;
  readonly before: MemTree;
  /** The disk when the request got its latches. It is `before`, unless the test has written in between. */
  readonly latched: MemTree;
  /** Whether the response is the expected one. */
  isRight(): boolean;
  print(): [expected: string, found: string];
  /** Whether the response or the change of the disk is harmful. */
  readonly isUnsafe?: () => boolean;
}

/**
 * Sends requests to a region, one after another. Checks each response, and what the request has changed on the disk.
 */
export class CheckedRegion {
  private previous: Exchange | undefined;
  /** The batch that the test itself has written since the last request began. */
  private written: WriteBatch = [];

  private constructor(
    readonly region: MvccRegion,
    private readonly overlooked: Overlooked,
  ) {}

  static async start(
    context: ScenarioContext,
    records?: WriteBatch,
    observer?: RequestObserver,
  ): Promise<CheckedRegion> {
    return new CheckedRegion(await MvccRegion.start(context, records, observer), context.overlooked);
  }

  get disk(): MemTree {
    return this.region.store.disk.tree;
  }

  /** Writes to the disk, without any request. */
  write(batch: WriteBatch): Promise<void> {
    this.written = batch;
    return this.region.write(batch);
  }

  /** @param expected `undefined`: the key is not found */
  async expectGet(
    version: bigint,
    key: Data,
    expected: Data | undefined,
    property: Property = 'reads at a timestamp',
  ): Promise<void> {
    const response = GetResponse.create(expected === undefined ? { notFound: true } : { value: dataBytes(expected) });
    await this.expect({ kind: 'get', request: getAt(version, key) }, { response, disk: this.disk, property });
  }

  async expectLocked(version: bigint, key: Data, lock: Lock): Promise<void> {
    const response = GetResponse.create({ error: locked(dataBytes(key), lock) });
    await this.expect(
      { kind: 'get', request: getAt(version, key) },
      { response, disk: this.disk, property: 'reads of locked keys' },
    );
  }

  /**
   * Expects the prewrite to lock its keys.
   * @param writes operations that produce the expected records
   */
  async expectPrewrite(request: PrewriteRequest, writes: WriteBatch, property: Property = 'prewrite'): Promise<void> {
    await this.expect(
      { kind: 'prewrite', request },
      { response: { errors: [] }, disk: this.disk.apply(writes), property },
    );
  }

  /**
   * Expects the prewrite to return `errors` and to write nothing. The page also accepts other errors, and for some
   * records even a success: see `hasAllowedErrors`. A case that has such a choice says so in a comment.
   */
  async expectPrewriteRefused(
    request: PrewriteRequest,
    errors: readonly KeyError[],
    property: Property,
  ): Promise<void> {
    await this.expect({ kind: 'prewrite', request }, { response: { errors }, disk: this.disk, property });
  }

  /** @param writes operations that produce the expected records */
  async expectCommit(
    request: CommitRequest,
    writes: WriteBatch,
    property: Property = 'commit of a transaction',
    why?: string,
  ): Promise<void> {
    await this.expect({ kind: 'commit', request }, { response: SUCCESS, disk: this.disk.apply(writes), property, why });
  }

  /** The response has the error `abort` or `retryable`, and nothing is written. */
  async expectCommitRefused(request: CommitRequest, property: Property = 'commit of a transaction'): Promise<void> {
    await this.expect({ kind: 'commit', request }, { response: ABORT, disk: this.disk, property });
  }

  /** @returns the response of the solution */
  expect(any: AnyRequest, expectation: Expectation | ByRules): Promise<unknown> {
    const name = HANDLER_OF[any.kind];
    const send = (): Promise<unknown> => this.region.requests[name](any.request as never);
    return this.expectResponse(name, any.request, () => describeRequest(any), send, {
      keys: keysOf(any),
      ...expectation,
    });
  }

  /**
   * @param text describes the request
   * @returns the response of the solution
   */
  async expectResponse(
    name: RequestName,
    request: object,
    text: () => string,
    send: () => Promise<unknown>,
    usual: Expectation | ByRules,
  ): Promise<unknown> {
    const { disk: before, overlooked } = this;
    this.written = [];
    const found = await send();
    const [meanwhile, after] = [this.written, this.disk];
    const latched = meanwhile.length === 0 ? before : before.apply(meanwhile);
    const outcome =
      'response' in usual ? outcomeToCompare(usual, latched, name, request, found, overlooked) : undefined;
    const objection = outcome ? undefined : objectToResponse(latched, { name, request }, found, overlooked);
    // The next request may change the objects of this response, so the test keeps a copy.
    const response = outcome?.response ?? (objection ? {} : copyMessage(found as object, new RunningHash()));
    let expectation: ExpectedWrites;
    if (outcome !== undefined) {
      expectation = { ...usual, disk: outcome.disk };
    } else {
      const { allowed, wrong } = judgeWrites({ before: latched, after }, { name, request }, found, overlooked);
      const isPrewrite = objection !== undefined && name === 'kvPrewrite';
      const deciding = isPrewrite ? firstUnavoidable(latched, request as PrewriteRequest) : [];
      expectation = { ...usual, disk: allowed, wrong, deciding };
    }
    const exchange: Exchange = {
      text,
      before,
      latched,
      isRight: () => objection === undefined && sameResponse(name, response, found, overlooked),
      print: () => objection ?? printResponses(name, response, found),
      isUnsafe() {
        const disks = { before: latched, after };
        return misleadsClient(name, request, found, disks) || damagesData(name, request, disks);
      },
    };
    this.checkExchange(exchange, expectation);
    this.checkPreviousResponse(text, expectation.property);
    this.previous = exchange;
    return found;
  }

  /** A store sends a response some time after the handler has returned, so the next request must not change it. */
  private checkPreviousResponse(next: () => string, property: Property): void {
    const { previous } = this;
    if (previous === undefined) return;
    check(
      previous.isRight(),
      property,
      () =>
        `${shortened(previous.text())}.\nThe response was right, but the next request has changed it: ` +
        `${shortened(next())}. Each response needs objects and bytes of its own.\n` +
        compareResponses(...previous.print()),
      () => ({ unsafe: previous.isUnsafe?.() }),
    );
  }

  private checkExchange(
    { text, before, latched, isRight, print, isUnsafe }: Exchange,
    { disk, property, ofRecords = property, why, keys, wrong = [], deciding }: ExpectedWrites,
  ): void {
    const what = (): string => shortened(text());
    const when = latched === before ? 'When the request was sent' : 'When the request got its latches';
    const reason = (): string =>
      `${why === undefined ? '' : `${why}\n`}${describeStart(when, latched, keys, deciding)}`;
    check(
      isRight(),
      property,
      () => `${what()}.\n${compareResponses(...print())}\n${reason()}`,
      () => ({ ...aboutResponses(...print()), unsafe: isUnsafe?.() }),
    );
    if (this.disk === disk && wrong.length === 0) return;
    const differences = listWrongChanges({ wrong, allowed: disk }, this.disk, this.overlooked);
    check(
      differences.length === 0,
      ofRecords,
      () =>
        `${what()}.\nThe response is right: ${shortened(print()[0])}. The disk is not:\n` +
        `${indentedSome(differences)}\n${reason()}`,
      () => ({ ...aboutRecords(disk, this.disk, this.overlooked, wrong), unsafe: isUnsafe?.() }),
    );
    if (this.overlooked.includes('needless writes')) return;
    const needless = needlessWrites(before, this.disk);
    check(
      needless.length === 0,
      property,
      () => `${what()}.\n${describeNeedless(needless)}\n${reason()}`,
      () => ({ rejects: 'answer' }),
    );
  }
}

/**
 * Describes the records that a request has met: those of `keys`, or else all.
 * @param deciding these records come first, because a screen may have room for only one
 */
function describeStart(
  when: string,
  disk: MemTree,
  keys: readonly Uint8Array[] | undefined,
  deciding: WriteBatch = [],
): string {
  const all = keys === undefined ? describeRecords(disk) : keys.flatMap((key) => describeRecordsOf(disk, key));
  const records = [...new Set([...describeRecords(MemTree.empty().apply(deciding)), ...all])];
  const itsKeys = keys?.length === 1 ? 'its key' : 'its keys';
  const start = `${when}, ${keys === undefined ? 'the region' : itsKeys} had`;
  return records.length === 0 ? `${start} no lock and no record.` : `${start}:\n${indentedSome(records)}`;
}

/** @param needless the writes that changed nothing, as returned by `needlessWrites` */
export function describeNeedless(needless: readonly string[]): string {
  return (
    'The response and the records are right. Expected that it writes only what changes. Found:\n' +
    `${indentedSome(needless)}`
  );
}
