import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { KeyRange, WriteOperation } from '#kit/engine';
import type { MemTree } from '#kit/engines/mem-tree';
import { check, printValue } from '#harness/checkers/check';
import { printBoth } from '#harness/checkers/difference';
import { type RunFailed, violation } from '#harness/verdict/verdict';
import { printEnds } from '#kit/print-ends';

import { isHosted, type RegionStep } from './batch-steps';
import { firstDifference, isSame, isSameWrite } from './compare-data';
import type { ExpectedStates } from './expected-states';
import type { StoreRecords } from './store-records';

/** Checks that a store has exactly the data of its regions, as of their applied indexes. */
export class DataCheck {
  constructor(
    private readonly expected: ExpectedStates,
    private readonly records: StoreRecords,
  ) {}

  /**
   * Checks the data that a batch wrote. In the common case it equals the writes of the applied entries, and no key has
   * to be looked up.
   * @throws RunFailed
   */
  checkBatch(steps: readonly RegionStep[], data: readonly WriteOperation[], tree: MemTree, who: string): void {
    if (!steps.every(isUsual) || !this.isExpected(steps, data, who)) this.checkKeys(steps, data, tree, who);
  }

  /** Whether the writes are those of the entries that became applied, region by region. */
  private isExpected(steps: readonly RegionStep[], data: readonly WriteOperation[], who: string): boolean {
    let position = 0;
    for (const step of steps)
      for (const expected of this.writesOf(step, who)) {
        const write = data[position++];
        if (write === undefined || !isSameWrite(write, expected)) return false;
      }
    return position === data.length;
  }

  /** The writes of the entries between the two applied indexes. */
  private writesOf({ regionId, before, after }: RegionStep, who: string): readonly WriteOperation[] {
    this.expected.at(regionId, after, who);
    return this.expected.map
      .history(regionId)!
      .writesBetween(before.applyState.appliedIndex, after.applyState.appliedIndex);
  }

  /** Checks each key that the batch or one of its entries wrote. */
  private checkKeys(steps: readonly RegionStep[], data: readonly WriteOperation[], tree: MemTree, who: string): void {
    const entries = steps.filter(({ record }) => isHosted(record)).flatMap((step) => this.writesOf(step, who));
    for (const { cf, key } of [...data, ...entries]) this.checkKey(cf, key, tree, steps, who);
  }

  private checkKey(cf: string, key: Uint8Array, tree: MemTree, steps: readonly RegionStep[], who: string): void {
    const owner = this.records.owner(key);
    const found = tree.shared(cf, key);
    if (owner === undefined) return this.checkOther(cf, key, found, who);
    const states = this.expected.statesIn(tree, owner.id);
    const { data } = this.expected.at(owner.id, states, who);
    if (isSame(found, data.shared(cf, key))) return;
    const to = states.applyState.appliedIndex;
    const from = steps.find(({ regionId }) => regionId === owner.id)?.before.applyState.appliedIndex ?? to;
    const index = this.expected.indexName(owner.id);
    const moved = from === to ? `left ${index} at ${to}` : `moved ${index} from ${from} to ${to}`;
    throw this.wrongValue(tree, cf, key, owner.id, to, `${who}: the batch ${moved}`);
  }

  /** Checks a key that belongs to none of the store's regions. */
  private checkOther(cf: string, key: Uint8Array, found: Uint8Array | undefined, who: string): void {
    const message = (): string =>
      `${who}: ${cf}/${printEnds(key)} is in no region of the store. Expected that it is not on the disk, found ` +
      `${printValue(found)}. The data of a removed peer must be deleted.`;
    check(found === undefined || this.records.isLeftover(key), 'data of removed peers', message, () => ({
      key: printEnds(key),
    }));
  }

  /**
   * Checks that every key that the disk has in `range` belongs to a region.
   * @throws RunFailed
   */
  checkOthers(range: KeyRange, tree: MemTree, who: string): void {
    for (const cf of DATA_COLUMN_FAMILIES) {
      const cursor = tree.cursor(cf, range);
      for (let entry = cursor.next(); entry !== undefined; entry = cursor.next())
        if (this.records.owner(entry.key) === undefined) this.checkOther(cf, entry.key, entry.value, who);
    }
  }

  /**
   * Checks all data of a region, whose record on the disk has this range.
   * @throws RunFailed
   */
  checkRegion(regionId: number, range: KeyRange, tree: MemTree, who: string): void {
    const states = this.expected.statesIn(tree, regionId);
    const { appliedIndex } = states.applyState;
    const { data } = this.expected.at(regionId, states, who);
    for (const cf of DATA_COLUMN_FAMILIES) {
      const key = firstDifference(tree.cursor(cf, range), data.cursor(cf));
      if (key !== undefined)
        throw this.wrongValue(
          tree,
          cf,
          key,
          regionId,
          appliedIndex,
          `${who}: ${this.expected.indexName(regionId)} is ${appliedIndex}`,
        );
    }
  }

  private wrongValue(
    tree: MemTree,
    cf: string,
    key: Uint8Array,
    regionId: number,
    applied: number,
    what: string,
  ): RunFailed {
    const history = this.expected.map.history(regionId)!;
    const [wanted, found] = printBoth(history.at(applied)?.data.get(cf, key), tree.get(cf, key), printValue);
    const expected = history.explain(cf, key, applied, wanted);
    return violation('applied state', `${what}. Expected ${expected}; found ${found}.`, [], () => ({
      region: regionId,
      key: printEnds(key),
      unsafe: history.isHarmful({ cf, key, value: tree.get(cf, key) }, applied),
    }));
  }
}

/** Whether the batch only applied entries or changed the log, which is the common case. */
function isUsual({ record, recordBefore, before, after }: RegionStep): boolean {
  return (
    isHosted(record) &&
    isHosted(recordBefore) &&
    record === recordBefore &&
    before.applyState.appliedIndex <= after.applyState.appliedIndex
  );
}
