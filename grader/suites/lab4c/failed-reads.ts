/**
 * Goal: a request never takes a failed read for an answer. Method: send the same request again and again, and let its
 * first `get` or `next` fail, then its second, and so on. If the request does not pass the error on, `SerialCheck`
 * requires the response and the writes of a request without a failure.
 */
import type { RegionModel } from '#grader/scenarios/mvcc/region-model';
import type { Handler } from '#grader/scenarios/mvcc/transaction-requests';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { RunFailed } from '#harness/verdict/verdict';
import { TypeKVError } from '#kit/errors';
import type { MvccStore, MvccTransaction } from '#kit/mvcc/mvcc-transaction';

import type { Step } from './race-cases';
import { SerialCheck } from './serial-check';

const PROPERTY = 'errors of the store';

export async function failEachRead(context: ScenarioContext, region: RegionModel, step: Step): Promise<void> {
  let serial = await SerialCheck.create(context, PROPERTY, region);
  for (let number = 1; ; number++) {
    const run = new FailedRead(serial, step, number);
    await run.send();
    if (!run.hasFailed) return;
    if (serial.model !== region) serial = await SerialCheck.create(context, PROPERTY, region);
  }
}

/** One request, in which the read with the number `failing` rejects. */
class FailedRead {
  private readonly error = new TypeKVError('DiskError', 'injected by the test');
  private readonly calls: Promise<unknown>[] = [];
  private reads = 0;

  constructor(
    private readonly serial: SerialCheck,
    private readonly step: Step,
    private readonly failing: number,
  ) {}

  get hasFailed(): boolean {
    return this.reads >= this.failing;
  }

  async send(): Promise<void> {
    const { serial, step } = this;
    serial.preface = '';
    try {
      await serial.region.send(step.name, step.request, (...args) => this.handle(...args));
    } catch (error) {
      if (!this.hasFailed || RunFailed.is(error)) throw error;
      check(
        error === this.error,
        PROPERTY,
        () => `${serial.preface}Expected that it passes this error on. It threw another error: ${String(error)}.`,
      );
    }
    // A request may have several calls of the store in flight when it rejects.
    await Promise.allSettled(this.calls);
  }

  private handle(handler: Handler, store: MvccStore, request: never): Promise<unknown> {
    const tracked = <Result>(call: Promise<Result>): Promise<Result> => {
      this.calls.push(call);
      return call;
    };
    const failing: MvccStore = {
      read: (start, run) => tracked(store.read(start, (inner) => run(this.withFailure(inner)))),
      update: (start, keys, run) => tracked(store.update(start, keys, (inner) => run(this.withFailure(inner)))),
    };
    return handler(failing, request);
  }

  private withFailure(transaction: MvccTransaction): MvccTransaction {
    const { reader } = transaction;
    const failing: typeof reader = {
      get: (cf, key) => this.read('get', cf, () => reader.get(cf, key)),
      iterator: (cf, range) => {
        const opened = reader.iterator(cf, range);
        return { next: () => this.read('next', cf, () => opened.next()), close: () => opened.close() };
      },
      close: () => reader.close(),
    };
    return { ...transaction, reader: failing };
  }

  private read<Result>(method: string, cf: string, read: () => Promise<Result>): Promise<Result> {
    if (++this.reads !== this.failing) return read();
    const what = `read ${this.failing}, a \`${method}\` in the column family \`${cf}\``;
    this.serial.preface = `In a ${this.step.name}, ${what}, rejected with DiskError. `;
    return Promise.reject(this.error);
  }
}
