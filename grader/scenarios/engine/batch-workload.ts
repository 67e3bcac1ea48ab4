import { bytesOf, compareBytes, textOf } from '#kit/bytes';
import { COLUMN_FAMILIES } from '#kit/column-family';
import type { EngineSnapshot, WriteOperation } from '#kit/engine';
import { Draws } from '#grader/scenarios/draws';
import { check, checkBytes } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { purpose } from '#harness/simulation/choices/choices';
import { mix } from '#harness/simulation/choices/mix';

import type { EngineStore } from './engine-store';

const BATCH = purpose('engine test: batch');
const KEYS = 24;

interface Batch {
  readonly id: number;
  /** The keys of its writer after it, by `cf/key`. */
  readonly state: ReadonlyMap<string, Uint8Array>;
  /** For each writer, the position of its last completed batch when this one began. */
  readonly after: readonly number[];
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
  durable: number[];
  private readonly issued: number[];
  private readonly batches: Batch[][];

  /** @param isUniform whether all batches have one size, so that a new record can end where an old one begins */
  constructor(
    private readonly context: ScenarioContext,
    private readonly store: EngineStore,
    writers: number,
    private readonly isUniform: boolean,
  ) {
    const none = (): number[] => Array<number>(writers).fill(0);
    [this.completed, this.durable, this.issued] = [none(), none(), none()];
    this.batches = none().map(() => [{ id: 0, state: new Map(), after: none() }]);
  }

  /** Each writer writes `count` batches. It stops at its first error, which it passes to `refused`. */
  async write(count: number, refused?: (error: unknown) => void): Promise<void> {
    const { node } = this.store;
    const engine = node.service;
    const run = async (writer: number): Promise<void> => {
      for (let i = 0; i < count && node.service === engine; i++) await this.writeOne(writer);
    };
    await Promise.all(this.batches.map((_, writer) => run(writer).catch(refused)));
  }

  private async writeOne(writer: number): Promise<void> {
    const id = ++this.issued[writer]!;
    if (!this.context.shouldRun(writer + 1, id)) return;
    const draws = new Draws(this.context, BATCH, id * 4 + writer);
    const batch = this.drawBatch(draws, writer, id);
    const state = new Map(this.batches[writer]!.at(-1)!.state);
    for (const change of batch)
      if (change.type === 'put') state.set(`${change.cf}/${textOf(change.key)}`, change.value.slice());
      else state.delete(`${change.cf}/${textOf(change.key)}`);
    const after = [...this.completed];
    const position = this.batches[writer]!.push({ id, state, after }) - 1;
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
    if (sync) this.durable = this.durable.map((known, i) => Math.max(known, i === writer ? position : after[i]!));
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
    const found = await this.checkPrefix(snapshot, this.durable);
    snapshot.close();
    found.forEach((position, writer) => (this.batches[writer]!.length = position + 1));
    [this.completed, this.durable] = [[...found], found];
  }

  /** The snapshot must have a prefix of the batches that includes `least`. Returns the prefix. */
  async checkPrefix(snapshot: EngineSnapshot, least: readonly number[]): Promise<number[]> {
    const found = await readAll(snapshot);
    const positions = this.batches.map((batches, writer) => {
      const client = `client ${writer + 1}`;
      const id = Number(textOf(found.get(`raft/${client} last`) ?? bytesOf('0')));
      const position = batches.findIndex((batch) => batch.id === id);
      check(position >= 0, 'atomicity', () => `Batch ${id} of ${client} was lost in an earlier crash, and is back.`);
      const { id: wanted } = batches[least[writer]!]!;
      const message = (): string => `Batch ${wanted} of ${client} is lost. Its last batch in the engine is ${id}.`;
      check(position >= least[writer]!, 'durability', message);
      return position;
    });
    const last = positions.map((position, writer) => this.batches[writer]![position]!);
    last.forEach(({ id, after }, writer) => {
      const isPrefix = after.every((position, other) => position <= positions[other]!);
      check(isPrefix, 'atomicity', () => `Batch ${id} of client ${writer + 1} is there, but an earlier batch is not.`);
    });
    const expected = new Map(last.flatMap(({ state }) => [...state]));
    const when = `After the clients' batches ${last.map(({ id }) => id).join(', ')}`;
    for (const name of new Set([...expected.keys(), ...found.keys()]))
      checkBytes(found.get(name), expected.get(name), 'atomicity', `${when}, a scan of ${name}`);
    for (let number = positions[0]! % 5; number < KEYS; number += 5) {
      const [cf, key] = [COLUMN_FAMILIES[number % 4]!, `client 1 key ${10 + number}`];
      const value = await snapshot.get(cf, bytesOf(key));
      checkBytes(value, expected.get(`${cf}/${key}`), 'last put', `${when}, get ${cf}/${key}`);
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
      check(isOrdered, 'scan', () => `An iterator returns the keys of ${cf} out of order, or one key twice.`);
      found.set(`${cf}/${textOf(entry.key)}`, entry.value);
    }
    iterator.close();
  }
  return found;
}
