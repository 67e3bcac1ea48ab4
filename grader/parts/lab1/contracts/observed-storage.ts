/** Records how one raw request uses its `Storage`, and checks the rules that hold for all four requests. */
import { blame, findNoResponse } from '#grader/diagnosis/contracts/breach';
import type { Call, Clause, Effect } from '#grader/diagnosis/contracts/contract';
import { namesCode } from '#grader/parts/lab1/tests/expect-error';
import { copyBytes } from '#kit/bytes';
import type { IteratorRange, KeyValue, WriteBatch } from '#kit/engine';
import { type ErrorCode, TypeKVError, errorText } from '#kit/errors';
import type { Storage, StorageIterator, StorageReader } from '#kit/storage';

import { type Slot, isFamily, showError } from './operations';

const READS_FAMILY: Clause = {
  broken: 'used the wrong column family for reading',
  hint: 'Which column family does the request mean? What does an empty `cf` stand for?',
  exam: {
    rule: 'Each column family is a key space of its own, and an empty name means the default family.',
    harm: 'A read reveals unrelated data, or misses a value that was written.',
  },
};

const CLOSES_READER: Clause = {
  broken: 'left a reader open',
  hint: 'How can the request end after it has opened the reader? Do you close the reader in each case?',
  detail: 'open handles',
};

const READS_BEFORE_CLOSING: Clause = {
  broken: 'closed its reader before it had finished reading',
  hint: 'When does a `finally` block run if the function returns a promise without awaiting it?',
  exam: {
    rule: 'A reader stays open until the request’s last read has completed.',
    harm: 'The read fails or loses its snapshot, so a valid request gets an error.',
  },
};

const REPORTS_ERRORS: Clause = {
  broken: "did not report the storage's `TypeKVError` correctly in the response",
  hint: 'Which calls of the storage can throw, and which can reject? What must the response contain then?',
};

const PASSES_BUGS: Clause = {
  broken: 'caught an exception other than `TypeKVError`, and did not rethrow it',
  hint: 'Which exceptions can a client act on? What should happen to the others?',
  exam: {
    rule: 'Only a `TypeKVError` becomes the `error` of a response. Any other exception is a bug, and is rethrown.',
    harm:
      'A bug looks like an ordinary refusal: the client retries, and the store continues with ' +
      'data that may be wrong.',
  },
};

const REFUSES_INVALID: Clause = {
  broken: 'did not return the right error for an invalid request',
  hint: 'Who notices that the request is invalid? Does every request get that far?',
};

const HAS_NO_ERROR: Clause = {
  broken: "succeeded, but the response's `error` was not the empty string",
  hint: 'Which requests are invalid according to the page? What must `error` be for a valid request?',
};

const ONLY_WRITES: Clause = {
  broken: 'opened a reader, although a put or a delete may only write',
  hint: 'What did you want to learn from the read? Does `write` need it?',
  courseRule: 'readOrWrite',
};

const ONLY_READS: Clause = {
  broken: 'called `write`, although a get or a scan may only read',
  hint: 'Which writes does a new reader see without your help?',
  courseRule: 'readOrWrite',
};

/** One iterator, and what it has returned. */
export interface Iteration {
  readonly effect: Effect;
  readonly reader: StorageReader;
  readonly cf: string;
  readonly range: IteratorRange;
  readonly entries: KeyValue[];
  hasEnded: boolean;
  /** The number of gets that had completed when it was opened. */
  readonly getsBefore: number;
}

interface Request {
  given(): string;
  readonly cf: string;
  /** Whether it is a put or a delete. Default: false. */
  readonly isWrite?: boolean;
  /** The codes with which the request must fail. Default: only that of an unknown column family. */
  readonly refusals?: readonly ErrorCode[];
  /** The fields that a response with an error must have. */
  readonly afterError: Readonly<Record<string, unknown>>;
  /** Whether the request has read all that its answer needs, so that it may ignore a failed read. Default: false. */
  hasReadEnough?(): boolean;
}

export class ObservedStorage<Response extends { error: string }> {
  /** The gets that have completed. */
  readonly gets: (Slot & { effect: Effect; reader: StorageReader; value: Uint8Array | undefined })[] = [];
  readonly iterations: Iteration[] = [];
  /** The writes that were not empty. */
  readonly writes: { readonly effect: Effect; isDone: boolean }[] = [];
  hasOpenedReader = false;
  onWrite: ((effect: Effect, batch: WriteBatch) => void) | undefined;
  private readonly failures: unknown[] = [];
  /** The calls that have opened the readers that are still open. */
  private readonly open = new Set<Effect>();
  private closing: Effect | undefined;

  constructor(
    private readonly call: Call<Response>,
    storage: Storage,
    private readonly request: Request,
  ) {
    const standIn = call.standIn(storage, {
      write: (effect, batch) => this.observeWrite(effect, batch),
      reader: (effect) => {
        if (request.isWrite) this.checkAllowed(effect, ONLY_WRITES);
        this.observeFailure(effect);
        effect.replaceResult((reader) => this.observeReader(effect, reader));
      },
    });
    call.replaceArgument(storage, standIn);
    call.given(request.given);
    call.onReturn((response) => {
      blame(call, findNoResponse(response, request.given));
      if (response?.error === '' && request.hasReadEnough?.()) this.failures.length = 0;
      this.checkError(response);
      this.checkReadersClosed();
    });
    call.onThrow((error) => {
      if (!this.failures.includes(error)) return;
      const values = () => ({ ending: ['a response with the error', `throws ${showError(error)}`] }) as const;
      call.check(!(error instanceof TypeKVError), REPORTS_ERRORS, values);
      this.checkReadersClosed();
    });
  }

  /** Runs `check` if the request returns without an error. */
  onSuccess(check: (response: Response) => void): void {
    this.call.onReturn((response) => {
      if (response.error === '' && this.failures.length === 0) check(response);
    });
  }

  private observeWrite(effect: Effect, batch: WriteBatch): void {
    if (!this.request.isWrite) this.checkAllowed(effect, ONLY_READS);
    const write = { effect, isDone: false };
    if (batch.length > 0) this.writes.push(write);
    effect.onReturn(() => (write.isDone = true));
    this.observeFailure(effect);
    this.onWrite?.(effect, batch);
  }

  private observeReader(opening: Effect, reader: StorageReader): StorageReader {
    this.hasOpenedReader = true;
    this.open.add(opening);
    return this.call.standIn(reader, {
      get: (effect, cf, key) => {
        this.observeRead(effect, cf);
        const slot = { cf, key: copyBytes(key) };
        effect.onReturn((value) => this.gets.push({ ...slot, effect, reader, value: value && copyBytes(value) }));
      },
      iterator: (effect, cf, { start, end, isDescending } = {}) => {
        this.observeRead(effect, cf);
        const range = { start: start && copyBytes(start), end: end && copyBytes(end), isDescending } as IteratorRange;
        const iteration = { effect, reader, cf, range, entries: [], hasEnded: false, getsBefore: this.gets.length };
        effect.replaceResult((iterator) => this.observeIterator(iteration, iterator));
      },
      close: (effect) => {
        if (this.open.delete(opening)) this.closing = effect;
      },
    });
  }

  private observeIterator(iteration: Iteration, iterator: StorageIterator): StorageIterator {
    this.iterations.push(iteration);
    return this.call.standIn(iterator, {
      next: (effect) => {
        this.observeFailure(effect);
        effect.onReturn((entry) => {
          if (entry === undefined) iteration.hasEnded = true;
          else iteration.entries.push({ key: copyBytes(entry.key), value: copyBytes(entry.value) });
        });
      },
    });
  }

  private observeRead(effect: Effect, cf: string): void {
    this.observeFailure(effect);
    this.call.expect(READS_FAMILY, { 'column family': [`"${this.request.cf}"`, `"${cf}"`] }, effect);
  }

  /** A standalone storage allows the call. So it explains a failure only if the storage has refused it. */
  private checkAllowed(effect: Effect, clause: Clause): void {
    effect.onThrow((error) => {
      const isRefused = error instanceof TypeKVError && error.code === 'InvalidArgument';
      this.call.check(!isRefused, clause, () => ({ calls: [0, 1] }), effect);
    });
  }

  private observeFailure(effect: Effect): void {
    effect.onThrow((error) => this.failures.push(error));
  }

  private checkError(response: Response): void {
    const { call, failures, request } = this;
    const error: unknown = response?.error;
    const yours = typeof error === 'string' ? JSON.stringify(error) : error;
    const isUseAfterClose = this.closing !== undefined && String(error).startsWith('ReaderClosed');
    call.check(!isUseAfterClose, READS_BEFORE_CLOSING, () => ({ error: ['""', yours] }), this.closing);
    // A read that the request no longer needed may fail when it closes its reader.
    const relevant = failures.filter(
      (each) => !(this.closing && each instanceof TypeKVError && each.code === 'ReaderClosed'),
    );
    const bug = relevant.find((failure) => !(failure instanceof TypeKVError));
    call.check(bug === undefined, PASSES_BUGS, () => ({ ending: [`throws ${showError(bug)}`, 'a response'] }));
    const named = relevant.filter((failure) => failure instanceof TypeKVError);
    const [refusal, ...others] = request.refusals ?? (isFamily(request.cf) ? [] : ['UnknownColumnFamily']);
    if (named.length > 0) {
      const fields = Object.entries(request.afterError).flatMap(([name, value]) => {
        const found: unknown = Reflect.get(response ?? {}, name);
        const detail = found === undefined ? 'incomplete errors' : 'fields of errors';
        return call.overlooked.includes(detail) ? [] : [[name, [value, found]]];
      });
      const isReported = named.some((failure) =>
        call.overlooked.includes('incomplete errors')
          ? namesCode(error, failure.code, call.overlooked)
          : error === errorText(failure),
      );
      const expected = isReported ? yours : JSON.stringify(errorText(named[0]!));
      call.expect(REPORTS_ERRORS, { error: [expected, yours], ...Object.fromEntries(fields) });
    } else if (refusal !== undefined) {
      const isRefused = [refusal, ...others].some((code) => namesCode(error, code, call.overlooked));
      const isPending = this.writes.some(({ isDone }) => !isDone) && error === '';
      call.check(isRefused || isPending, REFUSES_INVALID, () => ({ error: [`"${refusal}: …"`, yours] }));
    } else call.expect(HAS_NO_ERROR, { error: ['""', yours] });
  }

  private checkReadersClosed(): void {
    const [failure] = this.failures;
    if (failure) this.call.given(() => `${this.request.given()} The storage threw ${showError(failure)}.`);
    for (const opening of this.open) this.call.expect(CLOSES_READER, { 'open readers': [0, this.open.size] }, opening);
  }
}
