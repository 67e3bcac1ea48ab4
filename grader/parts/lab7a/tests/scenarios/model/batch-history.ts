/** Decides whether some order of the batches explains what an engine shows. */
import { printValue } from '#harness/scenario/check';
import type { Property } from '#harness/verdict/property';
import { violation } from '#harness/verdict/verdict';

import { isSameValue } from '../explain-state';
import { INVALID_BATCH_VALUE, type Key, type Value, printKey } from './shape';

/** Some or all keys of an engine. */
export type Content = ReadonlyMap<Key, Value>;

export interface RecordedBatch {
  /** As in `batch 3 of client 1`. */
  readonly name: string;
  readonly changes: Content;
  readonly begun: number;
  /** Infinity unless it was acknowledged: a batch that has failed may take effect at any time, or never. */
  ended: number;
  /** Why it must survive a crash. */
  durableBecause?: string;
}

export class BatchHistory {
  /** What the engine showed after its last `open`, and the batches since then. */
  private base: Content = new Map();
  private batches: RecordedBatch[] = [];
  private earlier: RecordedBatch[] = [];
  private clock = 0;

  /** A moment after all that have passed. */
  now(): number {
    return ++this.clock;
  }

  copy(): BatchHistory {
    return Object.assign(new BatchHistory(), this, { batches: this.batches.map((batch) => ({ ...batch })) });
  }

  begin(name: string, changes: Content): RecordedBatch {
    const batch = { name, changes, begun: this.now(), ended: Infinity };
    this.batches.push(batch);
    return batch;
  }

  acknowledge(batch: RecordedBatch, sync: boolean): void {
    batch.ended = this.now();
    if (!sync) return;
    batch.durableBecause = 'It was acknowledged with sync';
    this.expectDurable(`It was acknowledged before ${batch.name}, which was acknowledged with sync`, batch.begun);
  }

  /**
   * Concurrent batches take effect in any order. But once a snapshot has shown their order, the engine must keep it.
   */
  confirmOrder(seen: Content): void {
    for (const [key, value] of seen) {
      const winner = this.batches.findLast(({ changes }) => changes.has(key) && isSameValue(changes.get(key), value));
      if (winner !== undefined) this.acknowledge(this.begin(winner.name, new Map([[key, value]])), false);
    }
  }

  expectDurable(reason: string, endedBefore = Infinity): void {
    for (const batch of this.batches) if (batch.ended < endedBefore) batch.durableBecause ??= reason;
  }

  /** Checks what a snapshot has shown, which was taken at the moment `taken`. */
  checkSnapshot(seen: Content, taken: number): void {
    if (this.explains(seen, taken, (batch) => batch.ended < taken)) return;
    throw this.describeMismatch('snapshot', 'A snapshot shows wrong data.', seen, [taken]);
  }

  /** Checks what an engine shows after `open`: a prefix of the batches that includes all durable ones. */
  checkRecovered(seen: Content): void {
    const cuts = [this.now(), ...this.batches.map(({ begun }) => begun).toReversed()];
    const isDurable = (batch: RecordedBatch): boolean => batch.durableBecause !== undefined;
    const cutMin = this.batches.findLast(isDurable)?.begun ?? 0;
    const explainsAt = (cut: number): boolean =>
      this.explains(seen, cut, (batch) => batch.ended < cut || isDurable(batch));
    if (cuts.some((cut) => cut >= cutMin && explainsAt(cut))) return;
    const cut = cuts.find((other) => this.explains(seen, other, (batch) => batch.ended < other));
    const lost = this.batches.find(
      (batch) => batch.ended > cut! && isDurable(batch) && differences(batch.changes, seen) > 0,
    );
    if (lost === undefined) {
      const lead = 'After open, the engine does not have a prefix of its batches that includes all durable ones.';
      throw this.describeMismatch(
        'atomicity',
        lead,
        seen,
        cuts.filter((other) => other >= cutMin),
      );
    }
    const [key, value] = [...lost.changes].find((change) => differences(new Map([change]), seen) > 0)!;
    throw violation(
      'durability',
      `After open, ${lost.name} is lost. ${lost.durableBecause}, so the engine must have it.\n` +
        `For ${printKey(key)}: expected ${printValue(value)}, found ${this.describeValue(key, seen.get(key))}.`,
      [],
      () => ({ unsafe: !showsInvalidBatch(seen) }),
    );
  }

  /** From now on, this content must survive. */
  restartFrom(content: Content): void {
    [this.base, this.earlier, this.batches] = [content, [...this.earlier, ...this.batches], []];
  }

  /**
   * Whether `seen` results from all needed batches and some others that began until `cut`, in an order that puts a
   * batch after those that ended before it began. The order is built backwards. A batch can come last if it agrees with
   * `seen` in the keys that no later batch has written. Taking it only hides keys from the others, so no backtracking
   * is needed.
   */
  private explains(seen: Content, cut: number, isNeeded: (batch: RecordedBatch) => boolean): boolean {
    const open = new Map(seen);
    let left = this.batches.filter(({ begun }) => begun <= cut);
    while (open.size > 0) {
      const lastNeeded = left.findLast(isNeeded);
      let next: RecordedBatch | undefined;
      // The batch that ended last excludes the fewest others.
      for (const batch of left)
        if (batch.ended > (next?.ended ?? lastNeeded?.begun ?? 0) && differences(batch.changes, open) === 0)
          next = batch;
      if (next === undefined)
        return lastNeeded === undefined && [...open].every(([key, value]) => isSameValue(value, this.base.get(key)));
      for (const key of next.changes.keys()) open.delete(key);
      left = left.filter((batch) => batch !== next && batch.begun < next.ended);
    }
    return true;
  }

  /** Compares `seen` with the most similar state at one of the cuts. */
  private describeMismatch(property: Property, lead: string, seen: Content, cuts: readonly number[]): Error {
    const candidates = cuts.flatMap((cut) => {
      const begun = this.batches.filter((batch) => batch.begun <= cut);
      return [begun.filter((batch) => batch.ended < cut || batch.durableBecause !== undefined), begun];
    });
    const compared = candidates.map((batches) => {
      const state = new Map([...this.base, ...batches.flatMap(({ changes }) => [...changes])]);
      return { batches, state, wrong: [...seen.keys()].filter((key) => !isSameValue(seen.get(key), state.get(key))) };
    });
    const { batches, state, wrong } = compared.reduce((best, other) =>
      other.wrong.length < best.wrong.length ? other : best,
    );
    const key = wrong[0]!;
    const writer = batches.findLast(({ changes }) => changes.has(key));
    const shown =
      this.earlier.length > 0
        ? 'which the engine showed after its previous open'
        : 'because no batch has written the key';
    const moment = batches.length > 0 ? `after ${batches.at(-1)!.name}` : 'without any new batch';
    return violation(
      property,
      `${lead} The most similar state is the one ${moment}, but ${wrong.length} of ${seen.size} keys differ.\n` +
        `For ${printKey(key)}: expected ${printValue(state.get(key))}, ${writer ? `from ${writer.name}` : shown}; ` +
        `found ${this.describeValue(key, seen.get(key))}.`,
      [],
      () => ({ unsafe: !showsInvalidBatch(seen) }),
    );
  }

  private describeValue(key: Key, value: Value): string {
    if (value === undefined) return printValue(value);
    const writer = [...this.earlier, ...this.batches].find(({ changes }) => isSameValue(changes.get(key), value));
    return `${printValue(value)}, ${writer ? `from ${writer.name}` : 'which no batch has written there'}`;
  }
}

function showsInvalidBatch(seen: Content): boolean {
  return [...seen.values()].some((value) => isSameValue(value, INVALID_BATCH_VALUE));
}

/** The number of keys that both have, but with different values. */
function differences(changes: Content, seen: Content): number {
  let count = 0;
  for (const [key, value] of changes) if (seen.has(key) && !isSameValue(value, seen.get(key))) count++;
  return count;
}
