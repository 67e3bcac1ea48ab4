import { gradedTest } from '#grader/catalogue/define-test';
import { compareValues } from '#harness/checkers/compare';
import { equalValues, printBoth } from '#harness/checkers/difference';
import { chooseBetween, chooseWeighted, purpose } from '#harness/simulation/choices/choices';
import { check, printValue } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { alwaysUnsafe } from '#harness/verdict/cause';
import type { Property } from '#harness/verdict/property';
import type { SimulatedClient } from '#harness/simulation/simulated-client';
import { bytesOf, equalBytes } from '#kit/bytes';
import { COLUMN_FAMILIES } from '#kit/column-family';
import type { WriteBatch } from '#kit/engine';
import { SimulatedRawClient } from '#grader/parts/scenarios/store/simulated-raw-client';
import type { RawStore } from '#grader/parts/scenarios/store/raw-store';
import { printEnds } from '#kit/print-ends';

import { paddedStore } from './padded-store';

const PAUSE = purpose('crash test: pause between requests');
const WHAT = purpose('crash test: what to do');
const FAMILY = purpose('crash test: column family of a writer');

/** Faults start before `FAULTS_UNTIL_MS`, and clients run until `CLIENTS_UNTIL_MS`. Both are virtual milliseconds. */
const FAULTS_UNTIL_MS = 60;
const CLIENTS_UNTIL_MS = 120;

const REQUEST_WEIGHTS = { put: 1, batch: 1, delete: 1, get: 2 };

const ACID = 'Haerder & Reuter, Principles of Transaction-Oriented Database Recovery (1983), section 1';
const COVERAGE_POINTS = ['a store crashed', 'a batch in flight survived a crash'];

/**
 * Three clients each write and read a key of their own, while the store crashes and restarts. A get must return the
 * last acknowledged write. It may also return a later write that was in flight at a crash: see `recordWrite`.
 */
export const acknowledgedSurvives = gradedTest('lab1', 'acknowledged-survives-crash', {
  title: 'An acknowledged write survives a crash. This holds for a put, a delete and a batch, in every column family',
  points: 10,
  seeds: 200,
  faults: ['crash', 'slow disk'],
  coveragePoints: COVERAGE_POINTS,
  references: ACID,
  docsAnchor: 'durability',
  async run(context) {
    const store = paddedStore(context);
    await store.start();
    context.injectFaults([store], { untilMs: FAULTS_UNTIL_MS });
    const writers = ['x', 'y', 'z'].map((key) => new SingleWriter(context, store, key));
    await Promise.all(writers.map((writer) => writer.run()));
  },
});

/** A value that a key can have, as far as its only writer knows. */
interface PossibleValue {
  readonly value: string | undefined;
  readonly because: string;
}

/** The only writer of a key. It also reads the key, and knows after each answer which values the key can have. */
class SingleWriter {
  private readonly client: SimulatedRawClient;
  private readonly cf: string;
  private possible: PossibleValue[] = [{ value: undefined, because: 'nothing has been written' }];
  private requests = 0;
  /** The incarnation of the store that answered the last write. */
  private writtenIn: number;

  constructor(
    private readonly context: ScenarioContext,
    private readonly store: RawStore,
    private readonly key: string,
  ) {
    this.client = new SimulatedRawClient(context.client(), store);
    this.writtenIn = store.incarnations;
    this.cf = COLUMN_FAMILIES[context.simulation.choices.choose(FAMILY, this.client.id, 0, COLUMN_FAMILIES.length)]!;
  }

  async run(): Promise<void> {
    while (this.context.simulation.now < CLIENTS_UNTIL_MS * 1000) {
      const { choices } = this.context.simulation;
      this.requests++;
      const kind = chooseWeighted(REQUEST_WEIGHTS, (bound) =>
        choices.choose(WHAT, this.client.id, this.requests, bound),
      );
      if (this.context.shouldRun(this.client.id, this.requests)) await this.request(kind);
      await this.context.simulation.sleep(chooseBetween(choices, PAUSE, this.client.id, this.requests, 0, 3));
    }
    for (const _ of this.context.inputs.steps(`last get of ${this.key}`, 1)) await this.get();
  }

  private request(kind: keyof typeof REQUEST_WEIGHTS): Promise<void> {
    if (kind === 'put') return this.put();
    if (kind === 'batch') return this.writeBatch();
    return kind === 'delete' ? this.delete() : this.get();
  }

  private async put(): Promise<void> {
    const value = `${this.key}${this.requests}`;
    this.recordWrite({ value, because: `put "${value}"` }, (await this.client.put(this.key, value, this.cf)).kind);
  }

  /** Writes one batch with this writer's key and a second key, which may be in another column family. */
  private async writeBatch(): Promise<void> {
    const value = `${this.key}${this.requests}`;
    const other = { type: 'put', cf: 'default', key: bytesOf(`beside ${this.key}`), value: bytesOf(value) } as const;
    const own = { type: 'put', cf: this.cf, key: bytesOf(this.key), value: bytesOf(value) } as const;
    const outcome = await this.client.write([other, own], `a batch with put ${this.name}="${value}"`);
    this.recordWrite({ value, because: `a batch with put "${value}"` }, outcome.kind);
  }

  private get name(): string {
    return `${this.cf}/"${this.key}"`;
  }

  private async delete(): Promise<void> {
    this.recordWrite({ value: undefined, because: 'delete' }, (await this.client.delete(this.key, this.cf)).kind);
  }

  /** Updates the values that a later get may return. */
  private recordWrite({ value, because }: PossibleValue, outcome: 'answered' | 'refused' | 'unknown'): void {
    if (outcome === 'answered') {
      this.possible = [{ value, because: `${because} was acknowledged` }];
      this.writtenIn = this.store.incarnations;
    }
    if (outcome === 'unknown') this.possible.push({ value, because: `${because} was in flight at a crash` });
  }

  private async get(): Promise<void> {
    const outcome = await this.client.get(this.key, this.cf);
    if (outcome.kind !== 'answered') return;
    const found = this.possible.find(({ value }) => sameValue(value, outcome.response));
    const message = (): string =>
      `get ${this.name} returned ${printValue(outcome.response ?? undefined)}. ${this.explain()}`;
    check(found !== undefined, this.property, message, () => ({
      actors: [`client ${this.client.id}`],
      key: `"${this.key}"`,
      rejects: 'answer',
      comparison: compareValues(this.printPossible(), printValue(outcome.response ?? undefined)),
      unsafe: true,
    }));
    this.possible = [found];
  }

  /**
   * The property to report if a read returns a wrong value. It is durability only if the store has crashed since the
   * last write.
   */
  private get property(): Property {
    if (this.store.incarnations !== this.writtenIn) return 'durability';
    return this.possible.some(({ value }) => value !== undefined) ? 'last put' : 'delete';
  }

  private printPossible(): string {
    return this.possible.map(({ value }) => (value === undefined ? 'nothing' : `"${value}"`)).join(' or ');
  }

  private explain(): string {
    const since = this.property === 'durability' ? '' : ', and the store has not crashed since';
    return `Expected ${this.printPossible()}: ${this.possible.map(({ because }) => because).join(', then ')}${since}.`;
  }
}

function sameValue(expected: string | undefined, got: Uint8Array | null): boolean {
  return expected === undefined ? got === null : got !== null && equalBytes(got, bytesOf(expected));
}

/**
 * One client writes the same value to four keys in each batch, while the store crashes and restarts. Another client
 * reads the four keys with one reader, so it must find the same value in all of them.
 */
export const batchAtomic = gradedTest('lab1', 'batch-atomic-in-crash', {
  title: 'A batch is visible completely or not at all, even after a crash. This also holds across column families',
  points: 10,
  seeds: 200,
  faults: ['crash', 'slow disk'],
  coveragePoints: COVERAGE_POINTS,
  references: ACID,
  docsAnchor: 'atomicity',
  async run(context) {
    const store = paddedStore(context);
    await store.start();
    context.injectFaults([store], { untilMs: FAULTS_UNTIL_MS });
    const reader = context.client();
    await Promise.all([writeRounds(context, store, context.client()), readRounds(context, store, reader)]);
    await expectOneRound(store, reader);
  },
});

const PLACES = [
  { cf: 'default', key: bytesOf('a') },
  { cf: 'lock', key: bytesOf('b') },
  { cf: 'write', key: bytesOf('c') },
  { cf: 'default', key: bytesOf('d') },
] as const;

/** Writes one batch per round. The batch either puts the round's number into all keys or deletes them all. */
async function writeRounds(context: ScenarioContext, store: RawStore, client: SimulatedClient): Promise<void> {
  for (let round = 1; context.simulation.now < CLIENTS_UNTIL_MS * 1000; round++) {
    const batch: WriteBatch = PLACES.map((place) =>
      round % 4 === 0 ? { type: 'delete', ...place } : { type: 'put', ...place, value: bytesOf(`round ${round}`) },
    );
    if (context.shouldRun(client.id, round)) await client.call(store, `write round ${round}`, 'writeBatch', batch);
    await context.simulation.sleep(chooseBetween(context.simulation.choices, PAUSE, client.id, round, 0, 2));
  }
}

async function readRounds(context: ScenarioContext, store: RawStore, client: SimulatedClient): Promise<void> {
  for (let i = 1; context.simulation.now < CLIENTS_UNTIL_MS * 1000; i++) {
    if (context.shouldRun(client.id, i)) await expectOneRound(store, client);
    await context.simulation.sleep(chooseBetween(context.simulation.choices, PAUSE, client.id, i, 0, 2));
  }
}

async function expectOneRound(store: RawStore, client: SimulatedClient): Promise<void> {
  const outcome = await client.call(store, 'read all places of a round', 'readPlaces', [...PLACES]);
  if (outcome.kind !== 'answered') return;
  const values = outcome.response;
  const other = values.findIndex((value) => !equalValues(value, values[0]));
  const message = (): string => {
    const found = values.map((value) => printValue(value));
    [found[0], found[other]] = printBoth(values[0], values[other], printValue);
    const places = PLACES.map(({ cf, key }, i) => `${cf}/${printEnds(key)} holds ${found[i]}`);
    return (
      'Expected the same value in all places, because each batch writes all of them; ' +
      `one reader found part of a batch: ${places.join(', ')}.`
    );
  };
  check(other === -1, 'atomicity', message, alwaysUnsafe);
}
