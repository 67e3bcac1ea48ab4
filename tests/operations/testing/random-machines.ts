/** The machines of a cluster that has lost some disks, and the commands that an operator can run on them. */
import assert from 'node:assert/strict';

import { groupRegion, groupSize } from '#cluster/scheduler-group/group-region';
import { bootstrap } from '#cluster/store/disk/bootstrap';
import type { RandomIntegers } from '#harness/checkers/linearizability/testing/random-integers';
import type { Engine } from '#kit/engine';
import { MemEngine } from '#kit/engines/mem-engine';
import type { ClusterFile } from '#server/directory/cluster-record';
import { describeTombstones, inspectPeer } from '#server/store-process/store-inspection';
import { MetricsCollector } from '#server/store-process/store-metrics';
import { clusterStatus, type KnownStore, type StoreProblem } from '#server/supervisor/cluster-status';
import { diagnose, type Diagnosis } from '#server/supervisor/diagnosis';
import { type Choice, chooseCopies } from '#server/supervisor/recovery/choose-copies';
import { copiesOf, type Disks, readDisk } from '#server/supervisor/recovery/region-copies';
import { survey } from '#server/supervisor/recovery/survey';
import { writeDisks } from '#server/supervisor/recovery/write-disks';
import { situationOf } from '#server/supervisor/situation';

import { RandomStores } from './random-stores';

/** `broken`: it cannot start, but its directory can be copied. `gone`: nothing of it can be reached. */
type Fate = 'runs' | 'stopped' | 'broken' | 'gone';

export interface Machine {
  readonly name: string;
  readonly stores: readonly number[];
  readonly fate: Fate;
}

export interface Recovered extends Choice {
  readonly store: Engine;
}

const METRICS = new MetricsCollector().collect(0, []);

/** Enough time for elections, and for the stores to notice that they were removed. */
const SETTLE_TICKS = 60;

export class RandomMachines {
  readonly running = new Set<number>();
  /** The stores that have lost their own folder (`missing`), or that of their scheduler (`damaged`). */
  private readonly problems = new Map<number, StoreProblem>();
  private readonly schedulerVoters: readonly number[];

  private constructor(
    readonly stores: RandomStores,
    readonly machines: readonly Machine[],
    random: RandomIntegers,
  ) {
    this.schedulerVoters = stores.ids.slice(0, groupSize(stores.ids.length));
    const lossPercent = random.pick([10, 30, 60]);
    for (const id of stores.ids)
      if (random.chance(lossPercent))
        this.problems.set(id, { kind: random.chance(60) ? 'missing' : 'damaged', message: '' });
    for (const machine of machines) if (machine.fate === 'runs') this.startStores(machine);
  }

  /** Draws a cluster, runs its workload, and then draws what happens to its machines. The first one can start. */
  static async drawn(random: RandomIntegers): Promise<RandomMachines> {
    let count = 0;
    const machines = ['a', 'b', 'c', 'd', 'e'].slice(0, 1 + random.below(5)).map((name, i, all): Machine => {
      const stores = Array.from({ length: random.pick(all.length < 3 ? [1, 2, 3, 4] : [1, 1, 2]) }, () => ++count);
      const fates: Fate[] = i === 0 ? ['runs', 'stopped'] : ['runs', 'stopped', 'broken', 'broken', 'gone'];
      return { name, stores, fate: random.pick(fates) };
    });
    const stores = await RandomStores.started(random, count, Math.min(count, random.pick([1, 2, 3, 3, 3, 5, 5])));
    for (let episodes = 1 + random.below(8); episodes > 0; episodes--) await stores.episode();
    return new RandomMachines(stores, machines, random);
  }

  /** The stores whose regions an operator can still get. */
  get available(): number[] {
    const reachable = this.machines.filter(({ fate }) => fate !== 'gone').flatMap(({ stores }) => stores);
    return reachable.filter((id) => this.problems.get(id)?.kind !== 'missing');
  }

  machineOf(storeId: number): Machine {
    return this.machines.find(({ stores }) => stores.includes(storeId))!;
  }

  runs({ stores }: Machine): boolean {
    return stores.some((id) => this.running.has(id));
  }

  /** Starts a machine unless it runs, and returns the advice of `cluster status`, or that of the failed start. */
  async visit(machine: Machine): Promise<Diagnosis> {
    const wasRunning = this.runs(machine);
    this.startStores(machine);
    const atStart = this.diagnosis(machine);
    if (!wasRunning && machine.stores.some((id) => this.problems.has(id)) && !atStart.isWorthRunning) {
      this.stop(machine);
      return atStart;
    }
    await this.stores.run(this.running, SETTLE_TICKS);
    return this.diagnosis(machine);
  }

  stop({ stores }: Machine): void {
    for (const id of stores) this.running.delete(id);
  }

  /** `cluster recover` on the first machine, with the directories of the others. A refusal is a diagnosis. */
  async recover(machines: readonly Machine[]): Promise<Recovered | Diagnosis> {
    assert(!this.runs(machines[0]!), 'the directory is in use');
    const ids = machines.flatMap(({ stores }) => stores);
    const disks = await this.openDisks(
      ids,
      (id) => this.problems.get(id)?.kind === 'missing',
      async (id) => this.stores.cluster.disk(id),
    );
    const members = await this.openDisks(
      ids,
      (id) => this.problems.has(id),
      (id) => this.schedulerDisk(id),
    );
    const sources = machines.map((machine) => ({ directory: machine.name, record: this.recordOf(machine) }));
    const { diagnosis } = survey(sources, { disks, members }, this.ask());
    if (!diagnosis.mayRecover) return diagnosis;
    assert.equal(this.running.size, 0, 'two clusters run');
    const choice = chooseCopies(copiesOf(disks));
    const [store, scheduler] = [await memoryDisk(), await memoryDisk()];
    await writeDisks({ disks, members, pieces: choice.pieces }, { storeId: 99, store, scheduler });
    return { ...choice, store };
  }

  private startStores({ stores }: Machine): void {
    for (const id of stores) if (!this.problems.has(id)) this.running.add(id);
  }

  private diagnosis(machine: Machine): Diagnosis {
    const known = this.ask().map((store) =>
      machine.stores.includes(store.id) ? { ...store, problem: this.problems.get(store.id) } : store,
    );
    return diagnose(situationOf(clusterStatus(machine.name, 3, known), this.recordOf(machine)));
  }

  /** What any machine finds out over the network. */
  private ask(): KnownStore[] {
    return this.stores.ids.map((id) => {
      const address = this.addressOf(id);
      if (!this.running.has(id)) return { id, address, process: undefined, inspection: undefined };
      const store = this.stores.cluster.store(id);
      const [peers, tombstones] = [store.allPeers().map(inspectPeer), describeTombstones(store.tombstones())];
      const schedulerVoters = this.schedulerVoters.includes(id) ? this.schedulerVoters : undefined;
      return { id, address, process: id, inspection: { peers, tombstones, schedulerVoters, metrics: METRICS } };
    });
  }

  private addressOf(storeId: number): string {
    return `${this.machineOf(storeId).name}:${storeId}`;
  }

  private recordOf({ stores }: Machine): ClusterFile {
    const initialized = new Set(stores);
    const addresses = new Map(stores.map((id) => [id, this.addressOf(id)]));
    return { addresses, initialized, scheduler: { founders: [1], initialized, replicas: 3 } };
  }

  private async openDisks(
    ids: readonly number[],
    isLost: (storeId: number) => boolean,
    open: (storeId: number) => Promise<Engine>,
  ): Promise<Disks> {
    const readable = await Promise.all(ids.filter((id) => !isLost(id)).map(async (id) => readDisk(id, await open(id))));
    return { readable, unreadable: new Map(ids.filter(isLost).map((id) => [id, 'lost'])) };
  }

  /** The scheduler's group does not run in this model, so its disks have only its members. */
  private async schedulerDisk(storeId: number): Promise<Engine> {
    const engine = await memoryDisk();
    await bootstrap(engine, {
      clusterId: 1,
      storeId,
      regions: [groupRegion(this.schedulerVoters)],
      changesRegions: true,
    });
    return engine;
  }
}

async function memoryDisk(): Promise<Engine> {
  const engine = new MemEngine();
  await engine.open();
  return engine;
}
