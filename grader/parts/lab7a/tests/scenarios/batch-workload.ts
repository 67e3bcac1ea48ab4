import { bytesOf, compareBytes, textOf } from '#kit/bytes';
import { COLUMN_FAMILIES } from '#kit/column-family';
import type { EngineSnapshot, WriteOperation } from '#kit/engine';
import { Draws } from '#grader/parts/scenarios/draws';
import { check, checkBytes, printValue } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { purpose } from '#harness/simulation/choices/choices';
import { mix } from '#harness/simulation/choices/mix';
import { alwaysUnsafe } from '#harness/verdict/cause';
import type { DescribeSubject } from '#harness/verdict/subject';

import type { EngineStore } from './engine-store';
import { type Batch, explainValue, isSameValue } from './explain-state';
import { checkRepeatedReads } from './repeated-reads';

const BATCH = purpose('engine test: batch');
const KEYS = 24;

interface Expected {
  readonly position: number;
  readonly reason: string;
}

/** Bytes that cannot be compressed. */
export function noise(seed: number, length: number): Uint8Array {
  const bytes = new Uint8Array(length);
  for (let i = 0, base = mix(seed); i < length; i++) bytes[i] = mix(base + i);
  return bytes;
}

/** Concurrent writers with keys of their own. Each batch also puts its id, so a reader knows which state to expect. */
export class BatchWorkload {
  completed: number[];
  /** For each writer, the position of the last batch that must survive a crash, and the reason. */
  private durable: Expected[];
  private issued = 0;
  private readonly batches: Batch[][];
  /** Whether the engine has refused a batch, and the run has continued as if that batch had taken effect. */
  private hasDiverged = false;
  private readonly harm: DescribeSubject = () => ({ unsafe: !this.hasDiverged });

  /** @param isUniform whether all batches have one size, so that a new record can end where an old one begins */
  constructor(
    private readonly context: ScenarioContext,
    private readonly store: EngineStore,
    writers: number,
    private readonly isUniform: boolean,
  ) {
    const none = (): number[] => Array<number>(writers).fill(0);
    this.completed = none();
    this.durable = none().map((position) => ({ position, reason: '' }));
    this.batches = none().map(() => [{ id: 0, state: new Map(), after: none(), outcome: 'was not acknowledged' }]);
  }

  /** Each writer writes `count` batches. It stops at its first error, which it passes to `refused`. */
  async write(count: number, refused?: (error: unknown) => void): Promise<void> {
    const { node } = this.store;
    const engine = node.service;
    // The ids do not depend on the moment of a crash, so a batch keeps its id if shrinking removes the crash.
    const first = this.issued + 1;
    this.issued += count;
    const run = async (writer: number): Promise<void> => {
      for (let i = 0; i < count && node.service === engine; i++) await this.writeOne(writer, first + i);
    };
    await Promise.all(this.batches.map((_, writer) => run(writer).catch(refused)));
  }

  private async writeOne(writer: number, id: number): Promise<void> {
    if (!this.context.shouldRun(writer + 1, id)) return;
    this.noteRefusal(writer);
    const draws = new Draws(this.context, BATCH, id * 4 + writer);
    const batch = this.drawBatch(draws, writer, id);
    const state = new Map(this.batches[writer]!.at(-1)!.state);
    for (const change of batch)
      if (change.type === 'put') state.set(`${change.cf}/${textOf(change.key)}`, change.value.slice());
      else state.delete(`${change.cf}/${textOf(change.key)}`);
    const after = [...this.completed];
    const issued: Batch = { id, state, after, outcome: 'was not acknowledged' };
    const position = this.batches[writer]!.push(issued) - 1;
    const sync = draws.oneIn(3);
    const { simulation } = this.context;
    const actor = `client ${writer + 1}`;
    simulation.record(actor, 'invoke', { operation: id, what: `batch ${id}, ${sync ? 'with' : 'without'} sync` });
    const engine = this.store.engine;
    const written = engine.write(batch, { sync });
    // The engine must have copied the bytes by now.
    for (const change of batch) (change.type === 'put' ? change.value : change.key).fill(0x21);
    await written;
    if (this.store.node.service !== engine) return;
    simulation.record(actor, 'return', { operation: id, outcome: 'answered', result: 'ok' });
    this.completed[writer] = position;
    this.store.hasAcknowledged = true;
    issued.outcome = sync ? 'was acknowledged with sync' : 'was acknowledged without sync';
    if (!sync) return;
    this.expectDurable(
      after.with(writer, 0),
      `It was acknowledged before batch ${id} of ${actor}, which was acknowledged with sync`,
    );
    this.expectDurable(after.with(writer, position), 'It was acknowledged with sync');
  }

  /** Call it before you rely on the state after the last batch of `writer`. */
  private noteRefusal(writer: number): void {
    this.hasDiverged ||= this.completed[writer] !== this.batches[writer]!.length - 1;
  }

  /** From now on, the batches up to these positions must survive. */
  expectDurable(positions: readonly number[], reason: string): void {
    this.durable = this.durable.map((known, i) =>
      positions[i]! > known.position ? { position: positions[i]!, reason } : known,
    );
  }

  private drawBatch(draws: Draws, writer: number, id: number): WriteOperation[] {
    const changes = Array.from({ length: this.isUniform ? 1 : draws.between(1, 4) }, (_, i): WriteOperation => {
      const number = draws.below(KEYS);
      const place = { cf: COLUMN_FAMILIES[number % 4]!, key: bytesOf(`client ${writer + 1} key ${10 + number}`) };
      if (!this.isUniform && draws.oneIn(4)) return { type: 'delete', ...place };
      const length = this.isUniform ? 300 : draws.below(draws.oneIn(8) ? 1500 : 60);
      return { type: 'put', ...place, value: noise(id * 16 + i * 4 + writer, length) };
    });
    const value = bytesOf(String(id).padStart(5, '0'));
    return [{ type: 'put', cf: 'raft', key: bytesOf(`client ${writer + 1} last`), value }, ...changes];
  }

  /** Checks the engine after a start. What it shows now must survive the next crash, because a store acts on it. */
  async checkRecovered(): Promise<void> {
    const snapshot = this.store.engine.snapshot();
    const found = await this.checkContent(snapshot, this.durable);
    snapshot.close();
    found.forEach((position, writer) => (this.batches[writer]!.length = position + 1));
    this.completed = found;
    this.expectDurable(found, 'The engine showed it after an earlier open');
  }

  /** Reads everything, and repeats each call that throws `DiskError`. All batches must have completed. */
  async checkDespiteErrors(): Promise<void> {
    const snapshot = this.store.engine.snapshot();
    const state = new Map(this.batches.flatMap((batches) => [...batches.at(-1)!.state]));
    for (const writer of this.batches.keys()) this.noteRefusal(writer);
    await checkRepeatedReads(snapshot, state, this.harm).finally(() => snapshot.close());
  }

  /** The snapshot must have a prefix of the batches that includes `least`. Returns the prefix. */
  checkPrefix(snapshot: EngineSnapshot, least: readonly number[]): Promise<number[]> {
    const reason = 'It was acknowledged before the snapshot was taken';
    return this.checkContent(
      snapshot,
      least.map((position) => ({ position, reason })),
    );
  }

  private async checkContent(snapshot: EngineSnapshot, least: readonly Expected[]): Promise<number[]> {
    const found = await readAll(snapshot);
    const positions = this.batches.map((batches, writer) => {
      const client = `client ${writer + 1}`;
      const id = Number(textOf(found.get(`raft/${client} last`) ?? bytesOf('0')));
      const position = batches.findIndex((batch) => batch.id === id);
      const isBack = (): string => `Batch ${id} of ${client} was lost in an earlier crash, and is back.`;
      check(position >= 0, 'atomicity', isBack, alwaysUnsafe);
      const { position: wanted, reason } = least[writer]!;
      const has = id === 0 ? `no batch of ${client}` : `the batches of ${client} only up to batch ${id}`;
      const message = (): string =>
        `Batch ${batches[wanted]!.id} of ${client} is lost. ${reason}, so the engine must have it.\n` +
        `The engine has ${has}.`;
      check(position >= wanted, 'durability', message, alwaysUnsafe);
      return position;
    });
    const last = positions.map((position, writer) => this.batches[writer]![position]!);
    last.forEach(({ id, after }, writer) => {
      const other = after.findIndex((position, i) => position > positions[i]!);
      const message = (): string => {
        const lost = `Batch ${this.batches[other]![after[other]!]!.id} of client ${other + 1} is lost`;
        return (
          `${lost}, but batch ${id} of client ${writer + 1} is there, which began after the lost one ` +
          `was acknowledged. The survivors must be a prefix.`
        );
      };
      check(other < 0, 'atomicity', message, alwaysUnsafe);
    });
    const expected = new Map(last.flatMap(({ state }) => [...state]));
    for (const key of new Set([...expected.keys(), ...found.keys()])) {
      const message = (): string => {
        const writer = this.batches.findIndex((_, i) => key.includes(`/client ${i + 1} `));
        if (writer < 0) return `The engine has the key ${JSON.stringify(key)}, which no batch has written.`;
        const wrong = { key, found: found.get(key) };
        const why = explainValue(`client ${writer + 1}`, this.batches[writer]!, positions[writer]!, wrong);
        const values = `expected ${printValue(expected.get(key))}, found ${printValue(wrong.found)}`;
        return `${why}\nA scan of "${key}": ${values}.`;
      };
      check(isSameValue(found.get(key), expected.get(key)), 'atomicity', message, this.harm);
    }
    const when = `After batch ${last[0]!.id} of client 1`;
    for (let number = positions[0]! % 5; number < KEYS; number += 5) {
      const [cf, key] = [COLUMN_FAMILIES[number % 4]!, `client 1 key ${10 + number}`];
      const value = await snapshot.get(cf, bytesOf(key));
      checkBytes(value, expected.get(`${cf}/${key}`), 'last put', `${when}, get ${cf}/${key}`, this.harm);
    }
    return positions;
  }
}

async function readAll(snapshot: EngineSnapshot): Promise<Map<string, Uint8Array>> {
  const found = new Map<string, Uint8Array>();
  for (const cf of COLUMN_FAMILIES) {
    const isDescending = cf === 'lock';
    const iterator = snapshot.iterator(cf, { isDescending });
    for (let entry, last; (entry = await iterator.next()); last = entry.key) {
      const isOrdered = last === undefined || compareBytes(last, entry.key) * (isDescending ? -1 : 1) < 0;
      check(
        isOrdered,
        'scan',
        () => `An iterator returns the keys of ${cf} out of order, or one key twice.`,
        alwaysUnsafe,
      );
      found.set(`${cf}/${textOf(entry.key)}`, entry.value);
    }
    iterator.close();
  }
  return found;
}
