/** Each attempt at a transaction of the target must move the data and the position together. */
import type { Call, Clause, Contracts, Effect, Values } from '#grader/diagnosis/contracts/contract';
import { PassedErrors } from '#grader/diagnosis/contracts/passed-errors';
import { printDistinctly } from '#grader/parts/scenarios/awkward-data';
import { equalValues, printBoth } from '#harness/checkers/difference';
import { copyBytes, keyId } from '#kit/bytes';
import type { Change, ResolvedChanges } from '#kit/changes/change';
import type { CopyTarget, CopyTransaction } from '#kit/changes/copy-target';
import { printTimestamp } from '#kit/timestamp';
import type * as CopyChanges from '#labs/lab6c/copy-changes';

import { printResolved } from '../tests/scenarios/feed-region';

const READS_POSITION: Clause = {
  broken: 'wrote in a transaction of the target that had not read the position',
  hint: 'Another copier can commit between any two of your transactions. How does this one know what the target has?',
};

const BOUNDS_POSITION: Clause = {
  broken: 'moved the position back, or beyond `found.resolved`',
  hint: 'What does the position promise to the next copier? Can the target be ahead of what this call got?',
};

const MOVES_POSITION: Clause = {
  broken: 'wrote keys in a transaction that did not advance the position',
  hint: 'The copier crashes after this commit. Where does the next one begin, and what does it write again?',
};

const WRITES_CHANGES: Clause = {
  broken: 'set a position that does not match the keys that the same transaction wrote',
  hint:
    'Which changes lie between the two positions? ' +
    'Does each call of your function write all of them, also the deletes?',
};

const REACHES_RESOLVED: Clause = {
  broken: 'returned before the position had reached `found.resolved`',
  hint: 'Where does a new copier begin if nothing was written for a long time? How do you compare two positions?',
};

/** The latest position that each target is known to have. */
const reached = new WeakMap<CopyTarget, bigint>();

export const COPY_CHANGES: Contracts<typeof CopyChanges> = {
  copyChanges(call, target, found) {
    const errors = new PassedErrors(call);
    const source = new SourceChanges(found);
    call.watch(target, 'run', (run, work) => {
      let attempt: ObservedAttempt | undefined;
      const listen = (effect: Effect<void>, transaction: CopyTransaction): void => {
        const own = (attempt = new ObservedAttempt(call, source));
        own.watch(transaction, errors);
        effect.onReturn(() => own.check());
      };
      errors.follow(run);
      run.replaceArgument(work, call.standIn({ work }, { work: listen }).work);
      run.onReturn(() => attempt?.position !== undefined && reached.set(target, attempt.position));
    });
    call.onReturn(() => {
      const position = reached.get(target);
      call.given(() => '');
      call.check((position ?? 0n) >= source.resolved, REACHES_RESOLVED, () => ({
        position: [
          `at least ${printTimestamp(source.resolved)}`,
          position === undefined ? 'not read' : printTimestamp(position),
        ],
      }));
    });
  },
};

/** The changes that a call got. They are copied, because the solution may change its argument. */
class SourceChanges {
  readonly resolved: bigint;
  private readonly changes: readonly Change[];

  constructor({ transactions, resolved }: ResolvedChanges) {
    this.resolved = resolved;
    this.changes = transactions.flatMap(({ changes, commitTimestamp }) =>
      changes.map((each) => ({ ...each, commitTimestamp })),
    );
  }

  /** The last change of each key after `from` and up to `to`. */
  between(from: bigint, to: bigint): Map<string, Change> {
    const changes = this.changes.slice(this.countUpTo(from), this.countUpTo(to));
    return new Map(changes.map((change) => [keyId(change.key), change]));
  }

  /** A binary search, because a call can get many thousands of transactions, and copies them one by one. */
  private countUpTo(timestamp: bigint): number {
    let [low, high] = [0, this.changes.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.changes[middle]!.commitTimestamp <= timestamp) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/** One call of the function that the solution has given to `run`. */
class ObservedAttempt {
  private read: bigint | undefined;
  private set: { readonly position: bigint; readonly effect: Effect } | undefined;
  /** The last write of each key. */
  private readonly writes = new Map<string, Pick<Change, 'key' | 'value'> & { readonly effect: Effect }>();

  constructor(
    private readonly call: Call,
    private readonly source: SourceChanges,
  ) {}

  /** The position after this attempt has committed. */
  get position(): bigint | undefined {
    return this.set?.position ?? this.read;
  }

  watch(transaction: CopyTransaction, errors: PassedErrors): void {
    const { call } = this;
    const write = (effect: Effect, key: Uint8Array, value?: Uint8Array): void =>
      void this.writes.set(keyId(key), { key: copyBytes(key), value, effect });
    call.watch(transaction, 'put', write);
    call.watch(transaction, 'delete', write);
    call.watch(transaction, 'setPosition', (effect, position) => (this.set = { position, effect }));
    call.watch(transaction, 'position', (effect) => {
      errors.follow(effect);
      effect.onReturn((position) => (this.read ??= position));
    });
  }

  check(): void {
    const { call, source, read, set, writes } = this;
    const [write] = writes.values();
    if (write === undefined && set === undefined) return;
    call.expect(READS_POSITION, { 'called `position`': [true, read !== undefined] }, (set ?? write)!.effect);
    if (read === undefined) return;
    const position = set?.position ?? read;
    call.given(
      () => `This transaction read the position ${printTimestamp(read)}, and left it at ${printTimestamp(position)}.`,
    );
    const max = source.resolved > read ? source.resolved : read;
    const range = (): Values => ({ position: [printResolved([read, max]), printTimestamp(position)] });
    call.check(read <= position && position <= max, BOUNDS_POSITION, range, set?.effect);
    call.check(!write || position > read, MOVES_POSITION, () => ({ 'written keys': [0, writes.size] }), write?.effect);
    this.checkWrites(read, position);
  }

  private checkWrites(from: bigint, to: bigint): void {
    const { call, source, writes } = this;
    const due = source.between(from, to);
    // It does no harm to write a key again with the value that it has.
    const harmless = writes.keys().every((id) => due.has(id)) ? due : source.between(0n, to);
    const show = (change: Pick<Change, 'value'> | undefined): string => {
      if (change === undefined) return 'not written';
      return change.value === undefined ? 'deleted' : printDistinctly(change.value);
    };
    for (const [id, { key }] of [...due, ...writes]) {
      const [expected, yours] = [harmless.get(id), writes.get(id)];
      const holds = expected !== undefined && yours !== undefined && equalValues(expected.value, yours.value);
      const values = (): Values => ({
        [printDistinctly(key)]: printBoth<Pick<Change, 'value'> | undefined>(expected, yours, show),
      });
      call.check(holds, WRITES_CHANGES, values, (yours ?? this.set)?.effect);
    }
  }
}
