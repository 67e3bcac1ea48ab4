/**
 * Goal: a request never takes a failed read for an answer. Method: send the same request again and again, and let its
 * first `get` or `next` fail, then its second, and so on. If the request does not pass the error on, `SerialCheck`
 * requires the response and the writes of a request without a failure.
 */
import type { RegionModel } from '#grader/parts/scenarios/mvcc/region-model';
import { ReadFault } from '#grader/parts/scenarios/store/read-fault';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { RunFailed } from '#harness/verdict/verdict';
import { TypeKVError } from '#kit/errors';
import type { MvccStore, MvccTransaction } from '#kit/mvcc/mvcc-transaction';

import type { Step } from './race-cases';
import { SerialCheck } from './serial-check';

const PROPERTY = 'errors of the store';

/** A padded request has too many reads to try them all. In this turn, the keys of the case come first. */
const [PADDED_ATTEMPTS, PADDED_TURN] = [6, 2];

export async function failEachRead(
  context: ScenarioContext,
  region: RegionModel,
  step: Step,
  isPadded = false,
): Promise<void> {
  let attempts = 0;
  let serial = await SerialCheck.create(context, PROPERTY, region);
  const fault = new ReadFault(context, serial.region.store.actor, new TypeKVError('DiskError', 'injected by the test'));
  await fault.atEachRead(`a ${step.name}`, async () => {
    if (isPadded && ++attempts > PADDED_ATTEMPTS) return;
    if (serial.model !== region) serial = await SerialCheck.create(context, PROPERTY, region);
    await sendWithFault(serial, step, fault, isPadded ? PADDED_TURN : undefined);
  });
}

async function sendWithFault(
  serial: SerialCheck,
  { name, request }: Step,
  fault: ReadFault,
  turn?: number,
): Promise<void> {
  const calls: Promise<unknown>[] = [];
  const tracked = <Result>(call: Promise<Result>): Promise<Result> => {
    calls.push(call);
    return call;
  };
  const withFault = (inner: MvccTransaction): MvccTransaction => ({ ...inner, reader: fault.wrap(inner.reader) });
  const failing = (store: MvccStore): MvccStore => ({
    read: (start, run) => tracked(store.read(start, (inner) => run(withFault(inner)))),
    update: (start, keys, run) => tracked(store.update(start, keys, (inner) => run(withFault(inner)))),
  });

  try {
    await serial.region.send(name, request, (handler, store, sent) => handler(failing(store), sent), turn);
  } catch (error) {
    if (fault.failed === undefined || RunFailed.is(error)) throw error;
    check(
      error === fault.error,
      PROPERTY,
      () => `A ${name}, ${fault.describe()}: expected that it passes this error on, found ${String(error)}.`,
    );
  }
  // A request may have several calls of the store in flight when it rejects.
  await Promise.allSettled(calls);
}
