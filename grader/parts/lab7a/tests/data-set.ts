import type { WriteOperation } from '#kit/engine';
import { check, checkBytes } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { alwaysUnsafe } from '#harness/verdict/cause';
import type { Property } from '#harness/verdict/property';

import { noise } from './scenarios/batch-workload';
import type { EngineStore } from './scenarios/engine-store';

/** Numbered keys in a scattered order, with values that cannot be compressed. */
export class DataSet {
  /** For each key that exists, the number and the length of its last put. */
  private readonly latest = new Map<number, [number, number]>();
  puts = 0;

  constructor(
    private readonly store: EngineStore,
    private readonly keyBytes: number,
    readonly valueBytes: number,
  ) {}

  get numbers(): number[] {
    return [...this.latest.keys()];
  }

  lengthOf(number: number): number {
    return this.latest.get(number)?.[1] ?? 0;
  }

  put(number: number, length = this.valueBytes): WriteOperation {
    this.latest.set(number, [++this.puts, length]);
    return { type: 'put', cf: 'default', key: this.keyOf(number), value: noise(this.puts, length) };
  }

  delete(number: number): WriteOperation {
    this.latest.delete(number);
    return { type: 'delete', cf: 'default', key: this.keyOf(number) };
  }

  async checkKey(number: number): Promise<void> {
    const snapshot = this.store.engine.snapshot();
    const value = await snapshot.get('default', this.keyOf(number)).finally(() => snapshot.close());
    const put = this.latest.get(number);
    if (put === undefined)
      checkBytes(value, undefined, 'delete', `get of the deleted key number ${number}`, alwaysUnsafe);
    else checkBytes(value, noise(...put), 'last put', `get of key number ${number}`, alwaysUnsafe);
  }

  async checkAllKeys(): Promise<void> {
    for (const number of this.numbers) await this.checkKey(number);
  }

  async checkScan(): Promise<void> {
    const snapshot = this.store.engine.snapshot();
    const iterator = snapshot.iterator('default');
    const { size } = this.latest;
    let count = 0;
    while (count <= size && (await iterator.next()) !== undefined) count++;
    snapshot.close();
    check(
      count === size,
      'scan',
      () => `Expected a scan to return ${size} keys, found ${count > size ? 'more' : count}.`,
      alwaysUnsafe,
    );
  }

  private keyOf(number: number): Uint8Array {
    return noise(-1 - number, this.keyBytes);
  }
}

/** Records a figure, and checks its limit. */
export function limit(context: ScenarioContext, property: Property, name: string, value: number, max: number): void {
  context.measure(name, value);
  checkLimit(property, name, value, max);
}

export function checkLimit(property: Property, name: string, value: number, max: number): void {
  check(value <= max, property, () => `Expected at most ${max} for "${name}", found ${value.toFixed(1)}.`);
}
