/** Follows the readers that a call opens, and the errors that it gets from the disk. */
import type { Call, Clause, Effect, Ending } from '#grader/diagnosis/contracts/contract';
import * as notes from '#grader/diagnosis/contracts/exam-notes';
import type { Engine, EngineSnapshot } from '#kit/engine';

const LEAVES_NO_READER: Clause = {
  broken: 'left a reader open',
  hint: 'Who closes this reader, on every path through your function, even after an error?',
};
const STOPS_AT_FAILURE: Clause = {
  broken: 'continued to work after a disk error, instead of throwing that error',
  hint: 'After a failed write, nobody knows what the disk contains. What may the store still do?',
  exam: notes.PASSES_DISK_ERROR,
};
const PASSES_FAILURE: Clause = {
  broken: 'got an error from the disk, but did not throw the same error to its caller',
  hint: 'Who has to stop the store when the disk fails, and how does that code find out?',
  exam: notes.PASSES_DISK_ERROR,
};

export class WatchedReaders {
  /** The readers that the call has neither closed nor given away, each with the call that opened it. */
  readonly owned = new Map<EngineSnapshot, Effect>();

  constructor(
    private readonly call: Call,
    engine: Engine,
    onOpen: (reader: EngineSnapshot) => void,
  ) {
    call.watch(engine, 'snapshot', (effect) =>
      effect.onReturn((reader) => {
        this.owned.set(reader, effect);
        call.watch(reader, 'close', () => this.owned.delete(reader));
        onOpen(reader);
      }),
    );
  }

  checkNoneOpen(): void {
    const [opened] = this.owned.values();
    this.call.expect(LEAVES_NO_READER, { 'open readers': [0, this.owned.size] }, opened);
  }
}

/** Checks that a call ends with the first error of the operations that it watches. */
export class WatchedFailure {
  private readonly errors: unknown[] = [];

  constructor(private readonly call: Call) {
    const fail = (yours: string): void =>
      call.expect(PASSES_FAILURE, { result: [`throws ${String(this.errors[0])}`, yours] });
    call.onReturn(() => this.errors.length > 0 && fail('completes'));
    call.onThrow((error) => {
      if (this.errors.length > 0 && !this.errors.includes(error)) fail(`throws another error, ${String(error)}`);
    });
  }

  watch(operation: Ending<unknown>): void {
    operation.onThrow((error) => this.errors.push(error));
  }

  /** @param step what the call is about to do: `writes` */
  checkNone(step: string, effect?: Effect): void {
    if (this.errors.length > 0)
      this.call.expect(STOPS_AT_FAILURE, { 'after the error': ['throws the error', step] }, effect);
  }
}
