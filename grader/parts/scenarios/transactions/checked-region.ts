import { type Data, dataBytes } from '#grader/parts/scenarios/store/simulated-raw-client';
import { compareDisks } from '#grader/parts/scenarios/mvcc/compare-records';
import {
  MvccRegion,
  type RequestObserver,
  describeRecords,
  describeRecordsOf,
} from '#grader/parts/scenarios/mvcc/mvcc-region';
import { EMPTY_REGION, modelOfKey, recordsOf, withLocks } from '#grader/parts/scenarios/mvcc/region-model';
import type { RequestName } from '#grader/parts/scenarios/mvcc/transaction-requests';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Overlooked } from '#harness/verdict/detail';
import type { Property } from '#harness/verdict/property';
import type { WriteBatch } from '#kit/engine';
import { MemTree } from '#kit/engines/mem-tree';
import { locked } from '#kit/mvcc/key-errors';
import type { Lock } from '#kit/mvcc/lock';
import { type CommitRequest, GetResponse, type KeyError, type PrewriteRequest } from '#kit/wire/kvrpc';

import { type AnyRequest, HANDLER_OF, describeRequest, keysOf } from './any-request';
import { ABORT, SUCCESS, printResponses, sameResponse } from './compare-responses';
import { damagesData, misleadsClient } from './harm';
import { needlessWrites } from './needless-writes';
import { allowedErrors, missedErrors } from './prewrite-errors';
import { aboutRecords, aboutResponses } from './request-subjects';
import { getAt } from './requests';
import { compareResponses, indentedSome, shortened } from './shorten';

export interface Expectation {
  /** See `sameResponse`. */
  readonly response: object;
  /** The data on the disk afterwards. */
  readonly disk: MemTree;
  /** Another outcome that the page allows. It applies if the solution gives its response. */
  readonly alternative?: Outcome;
  readonly property: Property;
  /** The property that wrong records violate. Default: `property`. */
  readonly ofRecords?: Property;
  /** A sentence for the failure message that explains the expected result, if it is not obvious from the request. */
  readonly why?: string;
  /** The keys whose records a message lists. Default: all. */
  readonly keys?: readonly Uint8Array[];
  /** The records that make the expected response necessary. Default: none. */
  readonly deciding?: WriteBatch;
}

type Outcome = Pick<Expectation, 'response' | 'disk'>;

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
   * records even a success: see `allowedErrors`. A case that has such a choice says so in a comment.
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
  expect(any: AnyRequest, expectation: Expectation): Promise<unknown> {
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
    usual: Expectation,
  ): Promise<unknown> {
    const { disk: before, overlooked } = this;
    this.written = [];
    const found = await send();
    const [meanwhile, after] = [this.written, this.disk];
    const isChosen = (outcome?: Outcome): boolean =>
      outcome !== undefined && sameResponse(name, outcome.response, found, overlooked);
    const isOtherPrewrite = name === 'kvPrewrite' && !isChosen(usual);
    const latched = meanwhile.length === 0 ? before : before.apply(meanwhile);
    const other = isOtherPrewrite
      ? allowedPrewrite(latched, request as PrewriteRequest, found, overlooked)
      : usual.alternative;
    const missed = isOtherPrewrite ? missedPrewrite(latched, request as PrewriteRequest, found) : undefined;
    const expectation = { ...usual, ...(isChosen(other) ? other : missed) };
    const exchange: Exchange = {
      text,
      before,
      latched,
      isRight: () => sameResponse(name, expectation.response, found, overlooked),
      print: () => printResponses(name, expectation.response, found),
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
    { disk, property, ofRecords = property, why, keys, deciding }: Expectation,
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
    if (this.disk === disk) return;
    const differences = compareDisks(disk, this.disk, this.overlooked);
    check(
      differences.length === 0,
      ofRecords,
      () =>
        `${what()}.\nThe response is right: ${shortened(print()[0])}. The disk is not:\n` +
        `${indentedSome(differences)}\n${reason()}`,
      () => ({ ...aboutRecords(disk, this.disk, this.overlooked), unsafe: isUnsafe?.() }),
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

/** What a prewrite that has succeeded should have answered, whichever choices it makes. See `missedErrors`. */
function missedPrewrite(before: MemTree, request: PrewriteRequest, found: unknown): Partial<Expectation> | undefined {
  const errors = missedErrors((key) => modelOfKey(before, key), request, found);
  const conflict = errors?.[0]?.conflict;
  if (conflict === undefined) return errors && { response: { errors } };
  const { writes } = modelOfKey(before, conflict.key);
  const conflicting = writes.filter(({ commitTimestamp }) => commitTimestamp === conflict.conflictTs);
  return { response: { errors }, deciding: recordsOf({ ...EMPTY_REGION, writes: conflicting }) };
}

/** The response and the disk of the choice that a prewrite has made; `undefined` if the page does not allow it. */
function allowedPrewrite(
  before: MemTree,
  request: PrewriteRequest,
  found: unknown,
  overlooked: Overlooked,
): Outcome | undefined {
  const errors = allowedErrors((key) => modelOfKey(before, key), request, found, overlooked);
  if (errors === undefined) return undefined;
  const writes = (errors.length > 0 ? [] : request.mutations).flatMap((mutation) =>
    recordsOf(withLocks(modelOfKey(before, mutation.key), { ...request, mutations: [mutation] })),
  );
  return { response: { errors }, disk: before.apply(writes) };
}

/** @param needless the writes that changed nothing, as returned by `needlessWrites` */
export function describeNeedless(needless: readonly string[]): string {
  return (
    'The response and the records are right. Expected that it writes only what changes. Found:\n' +
    `${indentedSome(needless)}`
  );
}
