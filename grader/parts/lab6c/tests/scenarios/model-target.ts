import { printDistinctly } from '#grader/parts/scenarios/awkward-data';
import { indentedSome } from '#grader/parts/scenarios/transactions/shorten';
import { equalValues } from '#harness/checkers/difference';
import { check } from '#harness/scenario/check';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { copyBytes, keyId } from '#kit/bytes';
import type { Change, ChangedTransaction } from '#kit/changes/change';
import type { CopyTarget, CopyTransaction } from '#kit/changes/copy-target';
import { TypeKVError } from '#kit/errors';
import { Unavailable } from '#kit/unavailable';
import { printTimestamp } from '#kit/timestamp';

/**
 * A fault to inject into a transaction on the target:
 * - the transaction conflicts twice;
 * - another copier copies the next source transactions first;
 * - the outcome of the commit is unknown;
 * - the position cannot be read.
 */
export type TargetFault =
  | 'conflict'
  | 'another copier'
  | 'lost before the commit'
  | 'lost after the commit'
  | 'position not read'
  | undefined;

/**
 * An in-memory copy target. After each commit, it checks that its data equals the source's data at the stored position.
 */
export class ModelTarget implements CopyTarget {
  position = 0n;
  /** The errors with which calls have rejected. */
  readonly failures: Error[] = [];
  commits = 0;
  /** The last position that another copier has written. */
  copiedByOthers = 0n;
  private data = new Map<string, Version>();
  private readonly history: readonly ChangedTransaction[];
  /** The data of the source after its first `count` transactions. */
  private readonly source = { data: new Map<string, Version>(), count: 0 };

  /**
   * @param history the transactions of the source
   * @param faultOf returns the fault to inject into the n-th transaction
   */
  constructor(
    history: readonly ChangedTransaction[],
    private readonly faultOf: (transaction: number) => TargetFault = () => undefined,
  ) {
    this.history = history.map((each) => ({ ...each, changes: each.changes.map(copied) }));
  }

  async run(work: (transaction: CopyTransaction) => Promise<void>): Promise<void> {
    const fault = this.faultOf(++this.commits);
    // The writes of this attempt are discarded, and the transaction is retried.
    if (fault === 'conflict' || fault === 'another copier') await this.attempt(work);
    if (fault === 'conflict') await this.attempt(work);
    if (fault === 'another copier') this.copyAhead();
    const before = this.position;
    const commit = await this.attempt(work, fault === 'position not read');
    if (fault === 'lost before the commit') this.fail('the commit has no answer');
    commit();
    this.check(before);
    if (fault === 'lost after the commit') this.fail('the commit has no answer');
  }

  private fail(message: string): never {
    const failure = this.failures.length % 2 === 0 ? new Unavailable(message) : new TypeKVError('Stopped', message);
    this.failures.push(failure);
    throw failure;
  }

  private copyAhead(): void {
    const next = this.history.filter(({ commitTimestamp }) => commitTimestamp > this.position).slice(0, 2);
    this.position = this.copiedByOthers = next.at(-1)?.commitTimestamp ?? this.position;
    this.data = dataAt(this.history, this.position);
  }

  /** @returns a function that commits */
  private async attempt(
    work: (transaction: CopyTransaction) => Promise<void>,
    failsToRead = false,
  ): Promise<() => void> {
    let data: Map<string, Version> | undefined;
    const written = (): Map<string, Version> => (data ??= new Map(this.data));
    let { position } = this;
    await work({
      put: (key, value) => void written().set(keyId(key), copied({ key, value })),
      delete: (key) => void written().delete(keyId(key)),
      position: async () => (failsToRead ? this.fail('the position cannot be read') : this.position),
      setPosition: (next) => (position = next),
    });
    return () => {
      check(
        data === undefined || position !== this.position,
        'copied once',
        () =>
          `A transaction of the target writes keys, and the position stays ${printTimestamp(position)}. ` +
          'Expected a later position with each write: the target already has all changes up to there.',
        () => ({ unsafe: !this.hadSource(data!, position) }),
      );
      this.data = data ?? this.data;
      this.position = position;
    };
  }

  /**
   * Whether the source had these data at `since` or later. A copy that is only ahead of its position has lost nothing,
   * and shows no part of a transaction.
   */
  private hadSource(data: ReadonlyMap<string, Version>, since: bigint): boolean {
    const source = dataAt(this.history, since);
    for (const { changes } of this.history.filter(({ commitTimestamp }) => commitTimestamp > since)) {
      if (equalValues(source, data)) return true;
      applyChanges(source, changes);
    }
    return equalValues(source, data);
  }

  /** The position never goes back, so each transaction of a long history is applied just once. */
  private sourceAtPosition(): ReadonlyMap<string, Version> {
    const { history, source, position } = this;
    while (source.count < history.length && history[source.count]!.commitTimestamp <= position)
      applyChanges(source.data, history[source.count++]!.changes);
    return source.data;
  }

  private check(before: bigint): void {
    const who = before === this.copiedByOthers && before > 0n ? ', which another copier had written meanwhile' : '';
    check(
      this.position >= before,
      'copied once',
      () =>
        `The target had the position ${printTimestamp(before)}${who}. ` +
        `Expected that it never goes back, found ${printTimestamp(this.position)} after a commit.`,
      // The next copier would write old values over newer ones.
      alwaysUnsafe,
    );
    const differences = differencesOf(this.sourceAtPosition(), this.data);
    check(
      differences.length === 0,
      'copied once',
      () =>
        `A transaction of the target has committed, with the position ${printTimestamp(this.position)}. ` +
        `Expected the data of the source at this timestamp. These keys differ:\n${indentedSome(differences)}`,
      () => ({ unsafe: !this.hadSource(this.data, this.position) }),
    );
  }
}

type Version = Pick<Change, 'key' | 'value'>;

/** The solution may change the bytes that it has received or passed. */
function copied<Each extends Version>(each: Each): Each {
  return { ...each, key: copyBytes(each.key), value: each.value && copyBytes(each.value) };
}

function dataAt(history: readonly ChangedTransaction[], timestamp: bigint): Map<string, Version> {
  const data = new Map<string, Version>();
  for (const { commitTimestamp, changes } of history) {
    if (commitTimestamp > timestamp) break;
    applyChanges(data, changes);
  }
  return data;
}

function applyChanges(data: Map<string, Version>, changes: readonly Change[]): void {
  for (const { key, value } of changes) {
    if (value === undefined) data.delete(keyId(key));
    else data.set(keyId(key), { key, value });
  }
}

function differencesOf(expected: ReadonlyMap<string, Version>, found: ReadonlyMap<string, Version>): readonly string[] {
  const print = (value: Uint8Array | undefined): string => (value === undefined ? 'no value' : printDistinctly(value));
  return [...new Map([...expected, ...found])]
    .map(([id, { key }]) => ({ key, wanted: expected.get(id)?.value, actual: found.get(id)?.value }))
    .filter(({ wanted, actual }) => !equalValues(wanted, actual))
    .map(({ key, wanted, actual }) => `${print(key)}: expected ${print(wanted)}, found ${print(actual)}`)
    .sort();
}
