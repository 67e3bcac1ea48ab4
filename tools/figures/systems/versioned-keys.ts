import {
  type RequestName,
  type TransactionRequests,
  loadHandler,
} from '#grader/parts/scenarios/mvcc/transaction-requests';
import type { ActorState, Cell } from '#harness/report/story/story';
import type { SimulatedNode } from '#harness/simulation/simulated-node';
import { bytesOf, textOf } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import { decodeVersionKey, lockKey, versionKey } from '#kit/mvcc/keys';
import { decodeLock } from '#kit/mvcc/lock';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import { WriteKind, decodeWrite } from '#kit/mvcc/write';
import { CommitRequest, GetRequest, type KeyError, Op, PrewriteRequest } from '#kit/wire/kvrpc';

import type { Client, Stage } from '../stage';

type Request<Name extends RequestName> = Parameters<TransactionRequests[Name]>[0];
type Response<Name extends RequestName> = Awaited<ReturnType<TransactionRequests[Name]>>;

export interface Prewrite {
  readonly key: string;
  readonly value: number | string;
  readonly start: bigint;
  /** Default: `key`. */
  readonly primary?: string;
  readonly ttlMs?: number;
  /** Is called while the request is on its way, to record a step. */
  readonly onItsWay?: () => void;
}

/**
 * Keys with their locks and versions, each on a store of its own, which answers with the reference's handlers of lab4.
 * The scene chooses every timestamp. Each key has a box with its name.
 */
export class VersionedKeys {
  /** Whether a lock shows its primary key. A story in which that key plays no part leaves it out. */
  showsPrimary = true;
  private readonly stores = new Map<string, SimulatedNode<MvccStore>>();

  /** @param print how a timestamp is shown */
  constructor(
    private readonly stage: Stage,
    private readonly print: (timestamp: bigint) => string = String,
  ) {}

  /** Adds a key whose value a transaction has committed at `commit`. */
  async add(key: string, value: number | string, commit: bigint): Promise<void> {
    const store = this.stage.context.store(async ({ engine }, code): Promise<MvccStore> => {
      await engine.open();
      const { LatchedStore } = code.load('#cluster/transactions/latched-store');
      return new LatchedStore(new (code.load('#cluster/transactions/latches').Latches)(), async () => ({
        reader: engine.snapshot(),
        write: (batch) => engine.write(batch, { sync: true }),
      }));
    });
    await store.start();
    this.stores.set(key, store);
    this.stage.machine(key, () => this.box(key));
    const nobody = { name: '', knows: '' };
    await this.prewrite(nobody, { key, value, start: commit - 1n });
    await this.commit(nobody, key, commit - 1n, commit);
  }

  /** Calls a handler of the key's store. It draws no message, so the caller should note the request and response. */
  call<Name extends RequestName>(key: string, name: Name, request: Request<Name>): Promise<Response<Name>> {
    const handler = loadHandler(this.stage.code, name);
    return handler(this.stores.get(key)!.service!, request as never) as Promise<Response<Name>>;
  }

  /** @returns the value; `undefined` if the key is locked or has none */
  async get({ name }: Client, key: string, version: bigint): Promise<string | undefined> {
    this.stage.message(name, key, `get ${key} at ${this.print(version)}`);
    const { error, notFound, value } = await this.call(
      key,
      'kvGet',
      GetRequest.fromPartial({ key: bytesOf(key), version }),
    );
    this.respond(key, name, error, notFound ? 'not found' : `${key} is ${textOf(value)}`);
    return error || notFound ? undefined : textOf(value);
  }

  async prewrite({ name }: Client, prewrite: Prewrite): Promise<KeyError | undefined> {
    const { key, value, start, primary = key, ttlMs = 3000, onItsWay } = prewrite;
    this.stage.message(name, key, `prewrite ${key}=${value}`);
    onItsWay?.();
    const mutations = [{ op: Op.Put, key: bytesOf(key), value: bytesOf(`${value}`) }];
    const request = { mutations, primaryLock: bytesOf(primary), startVersion: start, lockTtl: ttlMs };
    const { errors } = await this.call(key, 'kvPrewrite', PrewriteRequest.fromPartial(request));
    return this.respond(key, name, errors[0]);
  }

  async commit({ name }: Client, key: string, start: bigint, commit: bigint): Promise<KeyError | undefined> {
    this.stage.message(name, key, `commit at ${this.print(commit)}`);
    const request = { keys: [bytesOf(key)], startVersion: start, commitVersion: commit };
    return this.respond(key, name, (await this.call(key, 'kvCommit', CommitRequest.fromPartial(request))).error);
  }

  private respond(key: string, client: string, error: KeyError | undefined, success = 'ok'): KeyError | undefined {
    const { locked, conflict } = error ?? {};
    const refusal =
      (locked && `locked by ${this.print(locked.lockVersion)}`) ??
      (conflict && `conflict at ${this.print(conflict.conflictTs)}`) ??
      'aborted';
    this.stage.message(key, client, error ? refusal : success, error ? 'refused' : 'ok');
    return error;
  }

  private box(key: string): ActorState {
    const { disk } = this.stores.get(key)!;
    const valueAt = (start: bigint): string => textOf(disk.tree.get('default', versionKey(bytesOf(key), start))!);
    const describe = ({ key: versioned, value }: KeyValue): Cell => {
      const { kind, startTimestamp } = decodeWrite(value);
      const at = this.print(decodeVersionKey(versioned).timestamp);
      if (kind === WriteKind.Rollback) return { text: 'rollback', note: `at ${at}` };
      return { text: kind === WriteKind.Put ? valueAt(startTimestamp) : 'deleted', note: `committed at ${at}` };
    };
    const versions: Cell[] = [];
    const cursor = disk.tree.cursor('write');
    for (let entry = cursor.next(); entry !== undefined; entry = cursor.next()) versions.unshift(describe(entry));
    const encoded = disk.tree.get('lock', lockKey(bytesOf(key)));
    const standing = `on store ${[...this.stores.keys()].indexOf(key) + 1}`;
    if (encoded === undefined) return { standing, rows: { lock: [], versions } };
    const { startTimestamp, primary } = decodeLock(encoded);
    const role = textOf(primary) === key ? 'primary' : `primary: ${textOf(primary)}`;
    const note = this.showsPrimary ? role : undefined;
    versions.push({ text: valueAt(startTimestamp), note: 'not committed', is: 'pending' });
    return { standing, rows: { lock: [{ text: `transaction ${this.print(startTimestamp)}`, note }], versions } };
  }
}
