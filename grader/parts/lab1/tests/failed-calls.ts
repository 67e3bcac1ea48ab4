/** Cases in which one read or one write fails, in a store whose other calls succeed. */
import { checkScan } from '#grader/parts/scenarios/store/check-scan';
import { type RawStore, makeRawNode, rawService, tracedNode } from '#grader/parts/scenarios/store/raw-store';
import { ReadFault } from '#grader/parts/scenarios/store/read-fault';
import { entriesIn, valueIn } from '#grader/parts/scenarios/store/simulated-raw-client';
import { check, checkBytes } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { printObject } from '#harness/scenario/print-object';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { bytesOf } from '#kit/bytes';
import type { Engine } from '#kit/engine';
import { TypeKVError } from '#kit/errors';
import { printEnds } from '#kit/print-ends';
import type { Storage } from '#kit/storage';

import { PROPERTY, expectError } from './expect-error';
import { expectNoneOpen } from './readers';

const ENTRIES = ['a', 'b', 'c', 'd'].map((key) => ({ key: bytesOf(key), value: bytesOf(`value of ${key}`) }));

/** A read of the engine fails with a `DiskError`. A read of the storage fails with an error that must be rethrown. */
export const FAILING_LAYERS = ['engine', 'storage'] as const;
type Layer = (typeof FAILING_LAYERS)[number];

/** In spite of the failure, a request may give the right answer, for example because it has read again. */
export async function failsEachRead(context: ScenarioContext, layer: Layer): Promise<void> {
  const { store, fault } = await startWithReadFault(context, layer);
  const node = tracedNode(context, store);
  await node.storage.write(ENTRIES.map((entry) => ({ type: 'put', cf: 'default', ...entry })));

  const { key, value } = ENTRIES[0]!;
  await fault.atEachRead('a get', async () => {
    const response = await node.rawGet({ key, cf: 'default' }).catch((error: unknown) => rethrown(error, fault));
    const what = `get "a", ${fault.describe()}`;
    if (claimsSuccess(response, fault, what))
      checkBytes(valueIn(response, what), value, PROPERTY, `${what}, answered without an error`, alwaysUnsafe);
    expectNoneOpen(store, `After ${what}`);
  });

  // One scan ends at its limit, and the other one at the end of the column family.
  for (const limit of [3, 5]) {
    await fault.atEachRead(`a scan with limit ${limit}`, async () => {
      const request = { startKey: key, limit, cf: 'default' };
      const response = await node.rawScan(request).catch((error: unknown) => rethrown(error, fault));
      const what = `scan from "a", limit ${limit}, ${fault.describe()}`;
      if (claimsSuccess(response, fault, what))
        checkScan(entriesIn(response, what), ENTRIES.slice(0, limit), PROPERTY, `${what}, answered without an error`);
      expectNoneOpen(store, `After ${what}`);
    });
  }
}

/** Accepts the injected error, or one that has it as its `cause`, if it is no `TypeKVError`. */
function rethrown(error: unknown, fault: ReadFault): undefined {
  const isInjected = fault.failed !== undefined && [error, (error as Error).cause].includes(fault.error);
  if (!isInjected) throw error;
  check(
    !(fault.error instanceof TypeKVError),
    PROPERTY,
    () => `A request, ${fault.describe()}: expected an answer with the error, found that the request throws it.`,
    () => ({ cause: { kind: 'error not returned' } }),
  );
  return undefined;
}

/** Whether the response has no error. If it has one, this must be the injected `TypeKVError`. */
function claimsSuccess<Response extends { error: string }>(
  response: Response | undefined,
  fault: ReadFault,
  what: string,
): response is Response {
  if (response === undefined) return false;
  if (response.error === '') return true;
  const expected = fault.failed === undefined ? 'no error' : 'that the request throws the same error';
  check(
    fault.failed !== undefined && fault.error instanceof TypeKVError,
    PROPERTY,
    () => `${what}: expected ${expected}, found the answer ${printObject(response)}.`,
  );
  expectError(response, 'DiskError', what, ['fields of errors']);
  return false;
}

async function startWithReadFault(
  context: ScenarioContext,
  layer: Layer,
): Promise<{ store: RawStore; fault: ReadFault }> {
  const store: RawStore = context.store(async ({ engine }, code) => {
    const failingEngine = Object.freeze<Engine>({ ...engine, snapshot: () => fault.wrap(engine.snapshot()) });
    const node = makeRawNode(code, layer === 'engine' ? failingEngine : engine);
    await node.start();
    if (layer === 'engine') return rawService(node);

    const { rawGet, rawScan } = code.load('#labs/lab1/raw-api');
    const failingStorage = Object.freeze<Storage>({
      start: () => Promise.resolve(),
      stop: () => Promise.resolve(),
      write: (batch) => node.storage.write(batch),
      reader: () => fault.wrap(node.storage.reader()),
    });
    node.rawGet = (request) => rawGet(failingStorage, request);
    node.rawScan = (request) => rawScan(failingStorage, request);
    return rawService(node);
  });
  const message = 'injected by the test';
  const error = layer === 'engine' ? new TypeKVError('DiskError', message) : new RangeError(message);
  const fault = new ReadFault(context, store.actor, error);
  await store.start();
  return { store, fault };
}

/**
 * A solution may join concurrent puts into one write of the engine, so the error may reach any of them. After the
 * error, it may refuse all requests. But it must not acknowledge a put that it has not stored.
 * @param failing which of the engine's writes fails, counted from 1
 */
export async function failsOneOfManyWrites(context: ScenarioContext, failing: number): Promise<void> {
  let writesLeft = Infinity;
  const store = context.store(async ({ engine }, code) => {
    const write: Engine['write'] = (batch, options) =>
      batch.length > 0 && --writesLeft === 0
        ? Promise.reject(new TypeKVError('DiskError', 'injected by the test'))
        : engine.write(batch, options);
    const node = makeRawNode(code, Object.freeze<Engine>({ ...engine, write }));
    await node.start();
    return rawService(node);
  });
  await store.start();
  const node = tracedNode(context, store);
  writesLeft = failing;

  // Each put is sent twice, as by a client that does not wait for its first attempt.
  const puts = ENTRIES.flatMap((entry) => [entry, entry]);
  const responses = await Promise.all(puts.map((entry) => node.rawPut({ ...entry, cf: 'default' })));
  for (const { key, value } of puts.filter((_, i) => responses[i]!.error === '')) {
    const response = await node.rawGet({ key, cf: 'default' });
    const what = `get ${printEnds(key)}, whose put was acknowledged while write ${failing} of the engine failed`;
    if (response.error === '') checkBytes(valueIn(response, what), value, PROPERTY, what, alwaysUnsafe);
  }
}
