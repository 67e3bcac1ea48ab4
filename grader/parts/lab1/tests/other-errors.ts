import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import type { ScenarioContext } from '#harness/scenario/context';
import { loadPerSubject } from '#harness/scenario/node-code';
import { check } from '#harness/scenario/check';
import { MANY, padding } from '#harness/scenario/padding';
import { printObject } from '#harness/scenario/print-object';
import type { Modules } from '#harness/simulation/modules';
import { bytesOf } from '#kit/bytes';
import type { Engine } from '#kit/engine';
import { TypeKVError, errorText } from '#kit/errors';
import type { Storage } from '#kit/storage';
import { Unavailable } from '#kit/unavailable';

import { BrokenStorage, type Place } from './broken-storage';
import { PROPERTY, checkDiskError, put } from './expect-error';
import { FAILING_LAYERS, failsEachRead, failsOneOfManyWrites } from './failed-calls';

export const otherErrorsPassThrough = gradedTest('lab1', 'other-errors-pass-through', {
  title:
    'A request reports a TypeKVError in its response, and rethrows any other error. A request always closes its reader',
  points: 2,
  seeds: 5,
  settings: [CLUSTER_INPUTS],
  references: '',
  docsAnchor: 'errors',
  casesAreParts: false,
  async cases(context) {
    const store = context.store(async (_, code) => loadPerSubject(code, '#labs/lab1/raw-api'));
    await store.start();
    return [
      testCase('A request returns a TypeKVError, rethrows other errors, and closes its reader', meetsEachError, {
        each: failures(store.service!, padding(context, 'other entries', MANY)),
      }),
      testCase('If the engine fails a write, the storage passes the DiskError to its caller', expectDiskErrorPassedOn),
      testCase('Whichever read fails, a request reports the error or gives the right answer', failsEachRead, {
        each: FAILING_LAYERS,
        onlyWith: CLUSTER_INPUTS,
        isPart: true,
      }),
      testCase('If a write fails among concurrent puts, each acknowledged put is stored', failsOneOfManyWrites, {
        each: [1, 2],
        onlyWith: CLUSTER_INPUTS,
        isPart: true,
      }),
      testCase('A request does not repeat a write that has failed', writesOnce, {
        each: failures(store.service!, 0).filter(({ place }) => place === 'write'),
        onlyWith: CLUSTER_INPUTS,
        isPart: true,
      }),
    ];
  },
});

/**
 * A request may answer as usual if it never makes the call that fails. Instead of rethrowing an error, it may throw a
 * new one whose `cause` is that error.
 */
async function meetsEachError(context: ScenarioContext, failure: Failure): Promise<void> {
  const earlier = failure.otherEntries === undefined ? padding(context, 'earlier failures', MANY) : 0;
  await expectThrown(failure, new RangeError('injected by the test'));
  await expectThrown(failure, Object.assign(new Error('no space left on device'), { code: 'ENOSPC' }), earlier);
  await expectAnswered(failure, new TypeKVError('DiskError', 'injected by the test'), earlier);
}

/**
 * In a cluster, a write that rejects with `Unavailable` may have taken effect. A second attempt could then overwrite
 * the newer value of another client.
 */
async function writesOnce(_: ScenarioContext, { what, send }: Failure): Promise<void> {
  for (const error of [new Unavailable('injected by the test'), new TypeKVError('DiskError', 'injected by the test')]) {
    const broken = new BrokenStorage('write', error);
    await Promise.allSettled([send(broken.view())]);
    check(
      broken.failures <= 1,
      PROPERTY,
      () => `${what} with "${String(error)}": expected one call of write, found ${broken.failures}.`,
    );
  }
}

/** After a failed write the state of the disk is unknown, so a retry could succeed although earlier data was lost. */
async function expectDiskErrorPassedOn(context: ScenarioContext): Promise<void> {
  let isStarted = false;
  let writes = 0;
  const store = context.store(async ({ engine }, code) => {
    const write: Engine['write'] = (batch, options) =>
      isStarted && batch.length > 0 && ++writes === 1
        ? Promise.reject(new TypeKVError('DiskError', 'injected by the test'))
        : engine.write(batch, options);
    const failing = Object.freeze<Engine>({
      open: () => engine.open(),
      close: () => engine.close(),
      snapshot: () => engine.snapshot(),
      write,
    });
    const { StandaloneStorage } = code.load('#labs/lab1/standalone-storage');
    const storage = new StandaloneStorage(failing);
    await storage.start();
    return storage;
  });
  await store.start();
  isStarted = true;
  const what = 'a write, when the first write of the engine fails';
  const writing = store.service!.write([put('default', bytesOf('k'))]);
  // The write may succeed only if it has not reached the call of the engine that fails.
  await checkDiskError(what, writing, { hasFailed: () => writes > 0, hasStored: () => writes > 1 });
}

/** A request to a storage that fails at one place. */
interface Failure {
  readonly what: string;
  readonly place: Place;
  /** The fields of the answer besides `error`. */
  readonly fields: readonly string[];
  readonly otherEntries?: number;
  send(storage: Storage): Promise<object>;
}

function failures(
  { rawGet, rawPut, rawDelete, rawScan }: Modules['#labs/lab1/raw-api'],
  otherEntries: number,
): readonly Failure[] {
  const [key, value, cf] = [bytesOf('k'), bytesOf('new'), ''];
  const get = { fields: ['value', 'notFound'], send: (storage: Storage) => rawGet(storage, { key, cf }) };
  const scan = {
    fields: ['kvs'],
    send: (storage: Storage) => rawScan(storage, { startKey: key, limit: 5 + otherEntries, cf }),
  };
  const last = otherEntries === 0 ? 'the second entry' : `entry ${2 + otherEntries}`;
  return [
    {
      what: 'put, when the write fails',
      place: 'write',
      fields: [],
      send: (storage) => rawPut(storage, { key, value, cf }),
    },
    {
      what: 'delete, when the write fails',
      place: 'write',
      fields: [],
      send: (storage) => rawDelete(storage, { key, cf }),
    },
    { what: 'get, when no reader can be opened', place: 'reader', ...get },
    { what: 'get, when the read fails', place: 'read', ...get },
    { what: 'scan, when no reader can be opened', place: 'reader', ...scan },
    { what: 'scan, when no iterator can be opened', place: 'read', ...scan },
    { what: `scan, when reading ${last} fails`, place: 'second entry', otherEntries, ...scan },
  ];
}

/** After the storage has failed, a success claims a write that did not happen, or data that nobody has read. */
function isSuccess(answer: { readonly error?: unknown } | undefined): boolean {
  return answer?.error === '';
}

/** Creates the storage of a failure, and sends it the earlier requests, which fail in the same way. */
async function failBefore(
  { place, otherEntries, send }: Failure,
  error: Error,
  earlier: number,
): Promise<{ broken: BrokenStorage; storage: Storage }> {
  const broken = new BrokenStorage(place, error, otherEntries);
  const storage = broken.view();
  for (let i = 0; i < earlier; i++) await Promise.try(send, storage).catch(() => undefined);
  return { broken, storage };
}

async function expectThrown(failure: Failure, bug: Error, earlier = 0): Promise<void> {
  const { what, send } = failure;
  const { broken, storage } = await failBefore(failure, bug, earlier);
  const where = `${what} with the injected error "${String(bug)}"`;
  try {
    const answer = await send(storage);
    check(
      broken.failures === 0,
      PROPERTY,
      () => `${where}: expected that the request throws the same error, found the answer ${printObject(answer)}.`,
      () => ({ unsafe: isSuccess(answer) }),
    );
  } catch (error) {
    if (error !== bug && (error as Error).cause !== bug) throw error;
  }
  broken.expectNoneOpen(where);
}

async function expectAnswered(failure: Failure, error: TypeKVError, earlier: number): Promise<void> {
  const { what, fields, send } = failure;
  const { broken, storage } = await failBefore(failure, error, earlier);
  const expected = errorText(error);
  const where = `${what} with the injected error "${expected}"`;
  const thrown = (found: unknown): never => {
    check(
      found !== error,
      PROPERTY,
      () => `${where}: expected an answer with this error, found that the request throws it.`,
      () => ({ cause: { kind: 'error not returned' } }),
    );
    throw found;
  };
  const request = async (): Promise<object> => send(storage);
  const answer = (await request().catch(thrown)) as Readonly<Record<string, unknown>>;
  check(
    broken.failures === 0 || answer?.['error'] === expected,
    PROPERTY,
    () => `${where}: expected an answer with this error, found ${printObject(answer)}.`,
    () => ({ unsafe: isSuccess(answer) }),
  );
  const missing = fields.find((field) => answer?.[field] === undefined);
  check(
    missing === undefined,
    PROPERTY,
    () => `${where}: expected an answer with every field, found none named ${missing}.`,
  );
  broken.expectNoneOpen(where);
}
