import { indented } from '#grader/parts/scenarios/describe';
import { compareDisks } from '#grader/parts/scenarios/mvcc/compare-records';
import {
  type ObservedRequest,
  MvccRegion,
  type RequestObserver,
  describeRecords,
} from '#grader/parts/scenarios/mvcc/mvcc-region';
import {
  EMPTY_REGION,
  type RegionModel,
  changesBetween,
  modelOf,
  recordsOf,
} from '#grader/parts/scenarios/mvcc/region-model';
import { type RequestName, describeRequest } from '#grader/parts/scenarios/mvcc/transaction-requests';
import { describeNeedless } from '#grader/parts/scenarios/transactions/checked-region';
import { type Objection, printResponses, sameResponse } from '#grader/parts/scenarios/transactions/compare-responses';
import { describeAnswer } from '#grader/parts/scenarios/transactions/describe-responses';
import { contradictsDisk, damagesData } from '#grader/parts/scenarios/transactions/harm';
import { needlessWrites } from '#grader/parts/scenarios/transactions/needless-writes';
import { judgeWrites, mustWrite, objectToResponse } from '#grader/parts/scenarios/transactions/request-rules';
import { listWrongChanges } from '#grader/parts/scenarios/transactions/write-rules';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Diagnosis } from '#harness/verdict/cause';
import type { Property } from '#harness/verdict/property';
import type { MemTree } from '#kit/engines/mem-tree';
import type { ResolveLockRequest } from '#kit/wire/kvrpc';

import { checkResolved, unlockedKeys } from './resolve-check';

interface Running {
  readonly name: RequestName;
  readonly request: never;
  readonly beganAt: number;
  /** The earliest state of the region that the request may have read, as an index into `SerialCheck.versions`. */
  readonly firstVersion: number;
  /** The requests that ran at the same time. */
  readonly others: Set<Running>;
  /** The disk just before the request's write; `undefined` if it has written nothing. */
  wroteOn?: MemTree;
}

/** A prewrite that writes has chosen to succeed, if the page leaves it a choice. */
const NO_ERRORS = { errors: [] };

/**
 * Checks that requests are linearizable: each responds and writes as if it ran alone, at one instant between its start
 * and its response. No search for an order is needed, because the order of the writes on the disk is known.
 */
export class SerialCheck implements RequestObserver {
  region!: MvccRegion;
  /** Sentences that say what the test has done to the requests. A failure begins with them. */
  preface = '';
  /** The disk after each write. */
  private readonly versions: MemTree[] = [];
  /** The items of the last version, if a test has asked for them. */
  private items: RegionModel | undefined;
  private readonly running = new Set<Running>();
  private readonly log: (() => string)[] = [];
  private time = 0;

  private constructor(
    private readonly context: ScenarioContext,
    private readonly property: Property,
  ) {}

  static async start(context: ScenarioContext, property: Property, initial = EMPTY_REGION): Promise<MvccRegion> {
    return (await SerialCheck.create(context, property, initial)).region;
  }

  static async create(context: ScenarioContext, property: Property, initial: RegionModel): Promise<SerialCheck> {
    const serial = new SerialCheck(context, property);
    context.describe = () => `Requests in the order of their answers:\n${serial.log.map((line) => line()).join('\n')}`;
    serial.items = initial;
    serial.region = await MvccRegion.start(context, recordsOf(initial), serial);
    serial.versions.push(serial.region.store.disk.tree);
    return serial;
  }

  /** The current state of the region. */
  get model(): RegionModel {
    return (this.items ??= modelOf(this.disk));
  }

  /** The disk after the last write. */
  private get disk(): MemTree {
    return this.versions.at(-1)!;
  }

  /** Writes the effect of a request without the solution. It waits for the latches of `keys`. */
  runOnModel(effect: (before: RegionModel) => RegionModel, keys: readonly Uint8Array[]): Promise<void> {
    return this.region.mvccStore().update(0n, keys, async () => {
      const region = effect(this.model);
      await this.region.write(changesBetween(this.model, region));
      this.versions.push(this.region.store.disk.tree);
      this.items = region;
    });
  }

  begin(name: RequestName, request: never): ObservedRequest {
    const others = new Set(this.running);
    const begun: Running = {
      name,
      request,
      beganAt: ++this.time,
      firstVersion: this.versions.length - 1,
      others,
    };
    for (const other of this.running) other.others.add(begun);
    if (others.size > 0) this.context.cover('two requests ran at the same time');
    this.running.add(begun);
    return {
      wrote: () => this.wrote(begun),
      answered: (response) => this.answered(begun, response),
      threw: () => this.running.delete(begun),
    };
  }

  private wrote(writer: Running): void {
    const { name, request } = writer;
    const before = this.disk;
    const { tree } = this.region.store.disk;
    const { overlooked } = this.context;
    const mayBeNeedless = overlooked.includes('needless writes');
    // A batch that changes nothing visible says nothing about the moment or the outcome of its request.
    if (mayBeNeedless && compareDisks(before, tree, overlooked).length === 0) return;

    const disks = { before, after: tree };
    const keys =
      name === 'kvResolveLock' ? unlockedKeys(disks, (request as ResolveLockRequest).startVersion) : undefined;
    const differences = listWrongChanges(judgeWrites(disks, writer, NO_ERRORS, overlooked, keys), tree, overlooked);
    // The terminal has no room for the differences after both the preface and the whole request.
    const subject = (): string =>
      this.preface === ''
        ? `${describeRunning(writer)}.\nIts changes of the disk`
        : `${this.preface}The writes of ${name}`;
    check(
      differences.length === 0,
      this.property,
      () => `${subject()} are wrong:\n${indented(differences.join('\n'))}\n` + circumstances(writer, [before]),
      () => ({ unsafe: damagesData(name, request, disks) }),
    );
    const needless = mayBeNeedless ? [] : needlessWrites(before, tree);
    check(
      needless.length === 0,
      'needless writes',
      () => `${describeRunning(writer)}.\n${describeNeedless(needless)}\n${circumstances(writer, [before])}`,
    );
    this.versions.push(tree);
    this.items = undefined;
    writer.wroteOn = before;
  }

  private answered(request: Running, response: unknown): void {
    const { name } = request;
    const found = describeAnswer(name, response);
    this.running.delete(request);
    const endedAt = ++this.time;
    this.log.push(() => `[${request.beganAt} to ${endedAt}] ${describeRunning(request)} → ${found}`);
    const seen = this.versions.slice(request.firstVersion);
    const fail = (problem: string): string =>
      `${this.preface}${describeRunning(request)}.\n${problem}\n${circumstances(request, seen)}`;
    if (name === 'kvResolveLock')
      return checkResolved({ request: request.request, found: response, seen, property: this.property, fail });
    const { overlooked } = this.context;
    // A request that has written nothing may have run in any state in which it has nothing to write.
    const states = request.wroteOn ? [request.wroteOn] : seen.filter((disk) => !mustWrite(disk, request, response));
    const objectAt = (disk: MemTree): Objection | undefined => {
      if (name !== 'kvPrewrite' || request.wroteOn === undefined)
        return objectToResponse(disk, request, response, overlooked);
      return sameResponse(name, NO_ERRORS, response) ? undefined : printResponses(name, NO_ERRORS, response);
    };
    const harm = (): Diagnosis => ({ unsafe: isWrongInAll(seen, request, response) });
    check(
      states.length > 0,
      this.property,
      () => fail(`${this.missingWrite(request)}\nThe response was ${found}.`),
      harm,
    );
    check(
      states.some((disk) => objectAt(disk) === undefined),
      this.property,
      () => {
        const texts = states.map((disk) => objectAt(disk)!);
        const wanted = [...new Set(texts.map(([text]) => text))].join(', or ');
        return fail(`Expected ${wanted}; found ${texts.find(([, text]) => text !== found)?.[1] ?? found}.`);
      },
      harm,
    );
  }

  /** Describes the writes that are missing, for a request that has written nothing. */
  private missingWrite(request: Running): string {
    const { disk } = this;
    const verdict = judgeWrites({ before: disk, after: disk }, request, NO_ERRORS, []);
    return `It has written nothing:\n${indented(listWrongChanges(verdict, disk, []).join('\n'))}`;
  }
}

function describeRunning({ name, request }: Running): string {
  return `${name}: ${describeRequest(name, request)}`;
}

/** Whether the response tells a wrong outcome or value in each state of the region that the request may have read. */
function isWrongInAll(seen: readonly MemTree[], { name, request }: Running, response: unknown): boolean {
  // A read can safely use several snapshots, but only if clients follow the protocol. Random requests do not.
  if (seen.length > 1 && (name === 'kvGet' || name === 'kvScan')) return false;
  return seen.every((disk) => contradictsDisk(name, request, response, disk));
}

/**
 * Describes, for a failure message, which other requests ran at the same time and what the region contained.
 * @param seen the states of the region while the request ran; there are several if other requests wrote meanwhile
 */
function circumstances({ others }: Running, seen: readonly MemTree[]): string {
  const list = (disk: MemTree): string => indented(describeRecords(disk).join('\n') || 'nothing');
  const requests = [...new Set([...others].map(describeRunning))];
  return [
    ...(others.size === 0 ? [] : [`At the same time, these requests ran:\n${indented(requests.join('\n'))}`]),
    `The region had before:\n${list(seen[0]!)}`,
    ...(seen.length === 1 ? [] : [`When the request was answered, the region had:\n${list(seen.at(-1)!)}`]),
  ].join('\n');
}
