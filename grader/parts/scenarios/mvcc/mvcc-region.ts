import type { OpenRegion } from '#cluster/transactions/latched-store';
import { violation } from '#harness/verdict/verdict';
import type { NodeCode } from '#harness/scenario/node-code';
import type { ScenarioContext } from '#harness/scenario/context';
import { SubjectNotes } from '#harness/scenario/subject-notes';
import { tracedCall } from '#harness/scenario/traced-calls';
import type { SimulatedNode } from '#harness/simulation/simulated-node';
import type { ModuleName, Modules } from '#harness/simulation/modules';
import { copyMessage } from '#harness/simulation/network/copy-message';
import { RunningHash } from '#harness/trace/hash';
import type { Property } from '#harness/verdict/property';
import { concatBytes } from '#kit/bytes';
import { UINT64_BYTES } from '#kit/codec/uint64';
import type { Engine, KeyRange, WriteBatch } from '#kit/engine';
import type { MemTree } from '#kit/engines/mem-tree';
import { FOR_HASHES } from '#kit/mvcc/describe-requests';
import { lockKey } from '#kit/mvcc/keys';
import type { MvccStore, MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import { describeRecord } from '#kit/store/describe-record';
import type { Region } from '#kit/wire/meta';
import type { CallNote } from '#harness/trace/facts';

import { type EntryRun, checkUnchanged, paddedReader, runsOfPuts } from './padded-reader';
import { type PaddedRequest, requestPadder } from './padded-request';
import { LimitedReader, checkingLatches } from './region-guards';
import {
  type Handler,
  type RequestName,
  type TransactionRequests,
  describeRequest,
  handlerTexts,
  makeRequests,
  loadHandler,
} from './transaction-requests';

/** The service of the store: the handlers of a solution, and direct access to the data. */
interface RegionService extends TransactionRequests {
  code: NodeCode;
  readonly engine: Engine;
  /** The keys that requests can read and write. Default: all. */
  region?: Region;
  /** See `MvccRegion.addPadding`. */
  padding?: { readonly runs: readonly EntryRun[]; readonly property: Property };
  /** The number of batches that requests have written. */
  batches: number;
  readonly send: MvccRegion['send'];
  /**
   * Creates the `MvccStore` that handlers receive. All instances share the same latches.
   * @param wrote is called after each batch
   */
  readonly newStore: (wrote?: () => void, padded?: PaddedRequest) => MvccStore;
}

/** Calls a handler. A test can replace this function, to give the handler another store. */
type Invoke = (handler: Handler, store: MvccStore, request: never) => Promise<unknown>;

/** Observes each request on the store. */
export interface RequestObserver {
  begin(name: RequestName, request: never): ObservedRequest;
}

export interface ObservedRequest {
  /** The request has written a batch, which is on the disk now. */
  wrote(): void;
  answered(response: unknown): void;
  threw?(): void;
}

/**
 * A store with the data of one region, without Raft. Requests take latches on their keys, as on a replicated store.
 * If the run has padding, handlers get more keys and records than the case has: see `PaddedRequest`.
 */
export class MvccRegion {
  /** Calls the solution's handlers directly, without the network. */
  readonly requests: TransactionRequests;
  private subjects = 0;

  private constructor(
    readonly context: ScenarioContext,
    readonly store: SimulatedNode<RegionService>,
  ) {
    this.requests = makeRequests((name, request) => this.send(name, request));
  }

  /** @param records the initial content of the disk; see `records.ts` */
  static async start(
    context: ScenarioContext,
    records: WriteBatch = [],
    observer?: RequestObserver,
  ): Promise<MvccRegion> {
    const store: SimulatedNode<RegionService> = context.store(({ engine }, code) =>
      boot(context, engine, () => store.disk.tree, code, observer),
    );
    await store.start();
    const region = new MvccRegion(context, store);
    if (records.length > 0) await region.write(records);
    return region;
  }

  /**
   * Calls one of `requests` by its name.
   * @param turn gives the request padding in the layout of this turn, whatever the settings are
   */
  send(name: RequestName, request: never, invoke?: Invoke, turn?: number): Promise<unknown> {
    return tracedCall(
      { simulation: this.context.simulation, actor: this.store.actor },
      handlerTexts(name, request),
      // The handler may change its request, and tests send the same request again.
      () => this.store.service!.send(name, copyMessage(request, new RunningHash()), invoke, turn),
    );
  }

  /** Returns the store's instance of a module of the solution. */
  load<Name extends ModuleName>(name: Name): Modules[Name] {
    return this.store.service!.code.load(name);
  }

  /** Later requests run in new instances of the solution's modules, as after a restart. */
  reloadCode(): void {
    const service = this.store.service!;
    service.code = service.code.fresh();
  }

  /** Later requests get the error of a replicated store if they read or write a key outside `region`. */
  limitTo(region: Region): void {
    this.store.service!.region = region;
  }

  /**
   * Later requests see these records of other transactions too, and get no other padding. The records are not on the
   * disk, which is much faster. A request that changes one violates `property`.
   */
  addPadding(records: WriteBatch, property: Property): void {
    this.store.service!.padding = { runs: runsOfPuts(records), property };
  }

  /** Writes to the disk, without any handler. */
  write(batch: WriteBatch): Promise<void> {
    return this.store.service!.engine.write(batch, { sync: true });
  }

  /**
   * Opens a transaction, for testing the functions that handlers use. The caller closes its reader, and may write its
   * batch.
   */
  transaction(startTimestamp: bigint): MvccTransaction {
    return { reader: this.store.service!.engine.snapshot(), startTimestamp, batch: [] };
  }

  /** Returns the `MvccStore` that handlers receive, with the region's latches. */
  mvccStore(): MvccStore {
    return this.store.service!.newStore();
  }

  /**
   * The requests of a client, sent through the simulated network. Several clients can wait for their responses at the
   * same time.
   */
  client(client = this.context.client()): TransactionRequests {
    return makeRequests(async (name, request) => {
      const outcome = await client.call(this.store, describeRequest(name, request, FOR_HASHES), name, request);
      if (outcome.kind === 'answered') return outcome.response;
      const what = describeRequest(name, request);
      throw violation(
        'answers',
        `${what}: expected a response, but the store ${outcome.kind === 'refused' ? 'was down' : 'crashed'}.`,
      );
    });
  }

  /**
   * Adds a lane to the failure report's timeline for an object that the test creates. `name` identifies the object in
   * messages.
   */
  subject(name: string, kind?: CallNote['actorKind']): SubjectNotes {
    return new SubjectNotes(this.context.simulation, `${this.store.actor}, subject ${++this.subjects}`, name, kind);
  }

  /** The number of batches that requests have written. */
  get batches(): number {
    return this.store.service!.batches;
  }

  /** A description of each record on the disk; see `describeRecords`. */
  get records(): readonly string[] {
    return describeRecords(this.store.disk.tree);
  }

  /** The records of one user key. */
  recordsOf(userKey: Uint8Array): readonly string[] {
    return describeRecordsOf(this.store.disk.tree, userKey);
  }
}

/** A key suffix that sorts after the encoded timestamp of every version. */
const AFTER_VERSIONS = new Uint8Array(UINT64_BYTES + 1).fill(0xff);

/** Describes each MVCC record: locks, then writes, then values, each in key order. */
export function describeRecords(tree: MemTree, range?: KeyRange): readonly string[] {
  return ['lock', 'write', 'default'].flatMap((cf) => {
    const cursor = tree.cursor(cf, range);
    const found: string[] = [];
    for (let entry = cursor.next(); entry !== undefined; entry = cursor.next())
      found.push(describeRecord(cf, entry.key, entry.value));
    return found;
  });
}

async function boot(
  context: ScenarioContext,
  engine: Engine,
  disk: () => MemTree,
  code: NodeCode,
  observer: RequestObserver | undefined,
): Promise<RegionService> {
  await engine.open();
  const { Latches } = code.load('#cluster/transactions/latches');
  const { LatchedStore } = code.load('#cluster/transactions/latched-store');
  const latches = new Latches();
  const newStore: RegionService['newStore'] = (wrote, padded) => {
    const open = (): Promise<OpenRegion> => {
      const [plain, { padding }] = [engine.snapshot(), service];
      const snapshot = padding
        ? paddedReader(context.simulation, plain, { disk: disk(), runs: padding.runs })
        : (padded?.reader(plain, disk()) ?? plain);
      const limited = service.region && new LimitedReader(snapshot, service.region);
      const write = async (batch: WriteBatch): Promise<void> => {
        for (const { cf, key } of batch) limited?.check(cf, key);
        if (padding) checkUnchanged(padding.runs, batch, padding.property);
        const own = padded?.takeOthers(batch) ?? batch;
        if (own.length === 0) return;
        await engine.write(own, { sync: true });
        service.batches++;
        wrote?.();
      };
      return Promise.resolve({ reader: limited ?? snapshot, write });
    };
    return checkingLatches(new LatchedStore(latches, open));
  };
  const pad = requestPadder(context, disk);
  const running: RequestName[] = [];
  const send: RegionService['send'] = async (name, request, invoke = (run, ...args) => run(...args), turn) => {
    // Equal requests may share their work, and these two look equal although their padding differs.
    const mayShare = (name === 'kvScan' || name === 'kvResolveLock') && running.includes(name);
    const padded = mayShare || service.padding ? undefined : pad(name, request, service.region, turn);
    // The observer gets a copy, because a handler may change its request.
    const observed = observer?.begin(name, copyMessage(request, new RunningHash()));
    // Load each module on its first request, because the student may not have written later parts yet.
    const handle = loadHandler(service.code, name);
    let response: unknown;
    running.push(name);
    try {
      const store = newStore(observed && (() => observed.wrote()), padded);
      response = await invoke(handle, store, padded?.forHandler() ?? request);
      if (padded !== undefined) response = padded.unpadded(response);
    } catch (error) {
      observed?.threw?.();
      throw error;
    } finally {
      running.splice(running.indexOf(name), 1);
    }
    observed?.answered(response);
    return response;
  };
  const service: RegionService = { ...makeRequests(send), send, code, engine, newStore, batches: 0 };
  return service;
}

/** The records of one user key. */
export function describeRecordsOf(tree: MemTree, userKey: Uint8Array): readonly string[] {
  const start = lockKey(userKey);
  return describeRecords(tree, { start, end: concatBytes(start, AFTER_VERSIONS) });
}
