/**
 * Goal: no advice loses an acknowledged write that starting a machine would have kept, and none goes in a circle.
 * Method: an operator follows the advice in a model of a cluster, for every combination of lost disks and of machines
 * that run, are stopped or are gone. The model shares no code with the diagnosis. It knows which disks have a write,
 * and refuses a command if the real one would. The diagnosis sees only what the stores of the model would report.
 */
import assert from 'node:assert/strict';

import { MetricsCollector } from '#server/store-process/store-metrics';

import { clusterStatus, type KnownStore } from './cluster-status';
import { diagnose, type Diagnosis, type Step, type StoreFacts } from './diagnosis';
import { situationOf } from './situation';

interface Layout {
  /** One letter per store, beginning with store 1: its machine. */
  readonly machines: string;
  /** The stores of each region, and of the scheduler: one digit per store. */
  readonly regions: readonly string[];
  readonly scheduler?: string;
}

const LAYOUTS: readonly Layout[] = [
  { machines: 'a', regions: ['1'], scheduler: '1' },
  { machines: 'aaa', regions: ['123'] },
  { machines: 'aaa', regions: ['123'], scheduler: '123' },
  { machines: 'aaa', regions: ['1', '2'], scheduler: '123' },
  { machines: 'aaaaa', regions: ['123', '345'], scheduler: '12345' },
  { machines: 'ab', regions: ['12'], scheduler: '12' },
  { machines: 'aab', regions: ['123'], scheduler: '123' },
  { machines: 'aabb', regions: ['123', '234'], scheduler: '134' },
  { machines: 'abc', regions: ['123'], scheduler: '123' },
  { machines: 'aabc', regions: ['134', '234'], scheduler: '134' },
  { machines: 'aaabc', regions: ['145', '245'], scheduler: '12345' },
  { machines: 'aabbcc', regions: ['135', '246'], scheduler: '12345' },
];

type Power = 'runs' | 'stopped' | 'gone';

const METRICS = new MetricsCollector().collect(0, []);
const idsIn = (digits: string): number[] => digits.split('').map(Number);
const isMajority = (group: readonly number[], has: (id: number) => boolean): boolean =>
  group.filter(has).length > group.length / 2;

class Model {
  readonly machineOf: Map<number, string>;
  readonly regions: number[][];
  readonly scheduler: number[] | undefined;
  readonly running = new Set<number>();
  readonly removed = new Set<number>();
  /** For each region, the stores that have its last acknowledged write. */
  readonly holders: Set<number>[];
  /** Set when the data have moved to a new cluster: the stores from which it was made. */
  sources: number[] | undefined;

  /** @param lagging the position, in each region of three replicas, of the one that lacks the last write */
  constructor(
    layout: Layout,
    readonly lost: Set<number>,
    readonly gone: Set<string>,
    lagging: number,
  ) {
    this.machineOf = new Map(layout.machines.split('').map((machine, i) => [i + 1, machine]));
    this.regions = layout.regions.map(idsIn);
    this.scheduler = layout.scheduler === undefined ? undefined : idsIn(layout.scheduler);
    this.holders = this.regions.map((group) => new Set(group.filter((_, i) => group.length < 3 || i !== lagging)));
  }

  get groups(): number[][] {
    return this.scheduler === undefined ? this.regions : [...this.regions, this.scheduler];
  }

  get serves(): boolean {
    return this.groups.every((group) => isMajority(group, (id) => this.running.has(id)));
  }

  storesOf(machine: string): number[] {
    return [...this.machineOf.keys()].filter((id) => this.machineOf.get(id) === machine);
  }

  intactOf(machine: string): number[] {
    return this.storesOf(machine).filter((id) => !this.lost.has(id));
  }

  runs(machine: string): boolean {
    return this.storesOf(machine).some((id) => this.running.has(id));
  }

  /** What a command on this machine finds out. @param read the machines whose disks `recover` reads */
  diagnose(machine: string, read: readonly string[] = []): Diagnosis {
    const own = this.storesOf(machine);
    const known = [...this.machineOf].map(([id, host]): KnownStore => {
      const answers = this.running.has(id) || (read.includes(host) && !this.lost.has(id));
      const problem =
        [machine, ...read].includes(host) && this.lost.has(id)
          ? ({ kind: 'missing', message: '' } as const)
          : undefined;
      const address = this.removed.has(id) ? null : `${host}:${id}`;
      return {
        id,
        address,
        problem,
        process: answers ? id : undefined,
        inspection: answers ? this.report(id) : undefined,
      };
    });
    const scheduler = this.scheduler && { founders: [], initialized: new Set<number>(), replicas: 3 };
    const record = { addresses: new Map(own.map((id) => [id, ''])), scheduler };
    const situation = situationOf(clusterStatus('', 3, known), record);
    const stores = situation.stores.map((store): StoreFacts =>
      store.condition === 'running' && !this.running.has(store.id)
        ? { ...store, condition: store.isHere ? 'intact' : 'copied' }
        : store,
    );
    return diagnose({ ...situation, stores });
  }

  private report(id: number): KnownStore['inspection'] {
    const peers = this.regions.map((stores, i) => {
      const keys = { startKey: i === 0 ? '' : `0${i}`, endKey: i === this.regions.length - 1 ? '' : `0${i + 1}` };
      return { regionId: i, ...keys, version: 1, confVer: 1, term: 1, stores, leads: false, pending: [], lag: [] };
    });
    const schedulerVoters = this.scheduler?.includes(id) === true ? this.scheduler : undefined;
    return {
      peers: peers.filter(({ stores }) => stores.includes(id)),
      tombstones: {},
      schedulerVoters,
      metrics: METRICS,
    };
  }

  /** Starts a machine, or asks for its status if it runs. Returns its advice. */
  visit(machine: string): Diagnosis {
    if (this.runs(machine)) return this.diagnose(machine);
    for (const id of this.intactOf(machine)) this.running.add(id);
    const diagnosis = this.diagnose(machine);
    if (this.storesOf(machine).some((id) => this.lost.has(id)) && !diagnosis.isWorthRunning) this.stop(machine);
    this.catchUp();
    return diagnosis;
  }

  stop(machine: string): void {
    for (const id of this.storesOf(machine)) this.running.delete(id);
  }

  catchUp(): void {
    for (const [i, group] of this.regions.entries())
      if (isMajority(group, (id) => this.running.has(id)))
        for (const id of group) if (this.running.has(id)) this.holders[i]!.add(id);
  }

  /** Starts a new store, which gets the replicas of removed stores. */
  add(machine: string): void {
    const added = Math.max(...this.machineOf.keys()) + 1;
    for (const id of this.storesOf(machine)) if (this.removed.has(id)) this.machineOf.set(id, 'nowhere');
    this.machineOf.set(added, machine);
    this.running.add(added);
    for (const group of this.groups) {
      const i = group.findIndex((id) => this.removed.has(id));
      if (i >= 0) group[i] = added;
    }
    this.catchUp();
  }

  /** Executes a command that the advice of `here` names. @throws AssertionError if the real one would refuse */
  execute(step: Step, here: string): void {
    const machineOf = (id: number): string => this.machineOf.get(id)!;
    if (step.kind === 'replace' || step.kind === 'remove') {
      const on = step.kind === 'remove' ? machineOf(step.on) : here;
      assert(this.runs(on) && this.serves && this.scheduler !== undefined, `${step.kind} is refused`);
      assert(this.lost.has(step.store) && !this.removed.has(step.store), `${step.kind} gives up a good store`);
      assert((on === machineOf(step.store)) === (step.kind === 'replace'), `${step.kind} runs on a wrong machine`);
      this.removed.add(step.store);
      if (step.kind === 'replace') this.add(on);
    } else if (step.kind === 'join') {
      const isFree = !step.isHere || this.storesOf(here).every((id) => this.removed.has(id));
      assert(this.running.has(step.at) && this.serves && isFree, 'join is refused');
      this.add(step.isHere ? here : `new${this.machineOf.size}`);
    } else if (step.kind === 'stop') this.stop(machineOf(step.on));
    else if (step.kind === 'recover') {
      const read = [here, ...step.with.map(machineOf)];
      assert(this.running.size === 0 && this.diagnose(here, read).mayRecover, 'recover is refused');
      this.sources = read.flatMap((machine) => this.intactOf(machine));
    } else if (step.kind === 'export') {
      assert(this.serves, 'the export fails');
      this.sources = [...this.running];
    } else if (step.kind === 'start-over') this.sources = [];
  }

  get state(): string {
    return JSON.stringify([
      [...this.running].sort((left, right) => left - right),
      [...this.removed],
      this.machineOf.size,
    ]);
  }
}

/**
 * Follows the advice of one machine. If it makes the operator start another machine that has intact disks but does not
 * stay up, the operator reads on there.
 * @returns the machine whose advice comes next; `undefined` if there is nothing to do
 */
function followOnce(model: Model, here: string): string | undefined {
  const { steps, ifGone } = model.visit(here);
  if (steps.length === 0) return undefined;
  const before = model.state;
  for (const step of steps) {
    if (step.kind !== 'start') model.execute(step, here);
    const machine = step.kind === 'start' ? model.machineOf.get(step.stores[0]!)! : undefined;
    if (machine === undefined || model.gone.has(machine)) continue;
    const { verdict } = model.visit(machine);
    if (!model.runs(machine) && (verdict === 'whole' || model.intactOf(machine).length > 0)) return machine;
  }
  if (model.state !== before || model.sources !== undefined) return here;
  // Only stores that do not start are left. The machine of such a store knows why, and how to replace it.
  const restart = steps.find((step) => step.kind === 'restart');
  if (ifGone === undefined) return restart === undefined ? here : model.machineOf.get(restart.store);
  assert(
    ifGone.stores.every((id) => model.lost.has(id)),
    'no step is left, although a disk is intact',
  );
  for (const step of ifGone.steps) model.execute(step, here);
  return here;
}

function follow(model: Model, first: string): void {
  const seen = new Set<string>();
  for (let here: string | undefined = first; here !== undefined && model.sources === undefined;) {
    assert(!seen.has(`${here} ${model.state}`), 'the advice goes in a circle');
    seen.add(`${here} ${model.state}`);
    here = followOnce(model, here);
  }
}

interface Combination {
  readonly lost: readonly number[];
  readonly power: Readonly<Record<string, Power>>;
  readonly lagging: number;
}

function* combinationsOf({ machines }: Layout): Generator<Combination> {
  const names = [...new Set(machines)];
  const ids = machines.split('').map((_, i) => i + 1);
  for (let disks = 0; disks < 2 ** ids.length; disks++)
    for (let states = 0; states < 3 ** names.length; states++) {
      const lost = ids.filter((id) => (disks >> (id - 1)) % 2 === 1);
      const powerOf = (i: number): Power => (['runs', 'stopped', 'gone'] as const)[Math.floor(states / 3 ** i) % 3]!;
      const power = Object.fromEntries(names.map((name, i) => [name, powerOf(i)]));
      if (ids.every((id) => power[machines[id - 1]!] !== 'gone' || lost.includes(id)))
        for (const lagging of [0, 1, 2]) yield { lost, power, lagging };
    }
}

/** Runs `check` for each combination, and for each machine at which the operator can begin. */
function forAll(layout: Layout, check: (model: Model, here: string) => void): void {
  for (const { lost, power, lagging } of combinationsOf(layout)) {
    const having = (wanted: Power): string[] => Object.keys(power).filter((name) => power[name] === wanted);
    for (const here of [...having('runs'), ...having('stopped')]) {
      const model = new Model(layout, new Set(lost), new Set(having('gone')), lagging);
      for (const id of having('runs').flatMap((name) => model.intactOf(name))) model.running.add(id);
      model.catchUp();
      try {
        check(model, here);
      } catch (error) {
        throw new Error(`${(error as Error).message}: ${JSON.stringify({ here, lost, power, lagging })}`, {
          cause: error,
        });
      }
    }
  }
}

describe.each(LAYOUTS)('machines $machines with the regions $regions and the scheduler $scheduler', (layout) => {
  test('the advice ends, and keeps every write that starting the machines would have kept', () => {
    forAll(layout, (model, here) => {
      const isIntact = (id: number): boolean => !model.lost.has(id);
      const wouldServe = model.groups.every((group) => isMajority(group, isIntact));
      const wouldKeep = model.regions.map((group) => isMajority(group, isIntact));
      const hasCopy = model.regions.flat().some(isIntact);
      follow(model, here);
      const { sources = [...model.running] } = model;
      assert(model.sources !== undefined || model.serves, 'the advice ends before the cluster serves');
      assert(model.sources === undefined || !wouldServe || layout.scheduler === undefined, 'a needless recovery');
      assert(sources.length > 0 || !hasCopy, 'the last copy is given up');
      for (const [i, holders] of model.holders.entries())
        assert(!wouldKeep[i] || sources.some((id) => holders.has(id)), `the last write of region ${i} is lost`);
    });
  });

  test('recover is refused while a store answers or this machine could serve; it names every silent store', () => {
    forAll(layout, (model, here) => {
      model.stop(here);
      const isSeen = (id: number): boolean => model.running.has(id) || model.intactOf(here).includes(id);
      const silent = [...model.machineOf.keys()].filter((id) => !isSeen(id) && model.machineOf.get(id) !== here);
      const { mayRecover, ifGone } = model.diagnose(here, [here]);
      if (model.running.size > 0 || model.groups.every((group) => isMajority(group, isSeen)))
        assert(!mayRecover, 'recover is allowed');
      if (mayRecover) assert.deepEqual(ifGone?.stores ?? [], silent);
    });
  });
});

test('stores on a full disk are started again, and no recovery is named while they would complete a majority', () => {
  const diagnosisOf = (...conditions: ('running' | 'down' | 'lost')[]): Diagnosis =>
    diagnose({
      stores: conditions.map((condition, i) => ({ id: i + 1, isHere: true, machine: 'a', condition })),
      regions: [{ stores: [1, 2, 3], learners: [], joint: null }],
    });
  expect(diagnosisOf('running', 'down', 'lost')).toEqual({
    verdict: 'waits',
    steps: [{ kind: 'restart', store: 2 }],
    isWorthRunning: false,
    mayRecover: false,
  });
  expect(diagnosisOf('down', 'lost', 'lost').ifGone).toEqual({ stores: [1], steps: [{ kind: 'recover', with: [] }] });
});
