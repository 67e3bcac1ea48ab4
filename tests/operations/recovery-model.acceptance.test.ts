/**
 * Goal: an operator who does what the advice says keeps every acknowledged write that an available disk has, is told of
 * all other losses, and comes to an end. Method: real stores run a random workload, and then lose disks and machines.
 * The operator uses the real code of the diagnosis and of the recovery. The expected values come from the answers that
 * the clients got, and from a search of each disk. `SEEDS=2000` runs more seeds.
 */
import assert from 'node:assert/strict';

import { loadPeers } from '#cluster/store/disk/load-peers';
import { RandomIntegers } from '#harness/checkers/linearizability/testing/random-integers';
import { bytesOf, textOf } from '#kit/bytes';
import type { Engine } from '#kit/engine';
import { commandOf, decodeCommand } from '#kit/store/command';
import { contains } from '#kit/store/key-range';
import type { Step } from '#server/supervisor/diagnosis';

import { type Machine, RandomMachines, type Recovered } from './testing/random-machines';
import { KEYS, valueIn } from './testing/random-stores';

/** In these seeds, a log with an uncommitted split competes with a log that has an acknowledged write. */
const RARE_SEEDS = [275, 498];
const SEEDS = [
  ...new Set([...Array.from({ length: Number(process.env.SEEDS ?? 20) }, (_, i) => i + 1), ...RARE_SEEDS]),
];

/** How often the operator reads the advice before we say that it does not end. */
const READINGS_MAX = 20;

type End = Recovered | 'start-over' | { readonly served: readonly number[] };

const canStart = ({ fate }: Machine): boolean => fate === 'runs' || fate === 'stopped';

async function followAdvice(world: RandomMachines): Promise<End> {
  const here = world.machines[0]!;
  for (let readings = 0; readings < READINGS_MAX; readings++) {
    const { verdict, steps, ifGone } = await world.visit(here);
    if (verdict === 'whole') {
      const served = [];
      for (const key of KEYS) served.push(await world.stores.read(key, world.running));
      if (served.every((value) => value !== undefined)) return { served };
    }
    const before = world.running.size;
    const starts = steps.flatMap((step) => (step.kind === 'start' ? world.machineOf(step.stores[0]!) : []));
    for (const machine of starts.filter(canStart)) await world.visit(machine);
    if (verdict === 'whole' || world.running.size > before) continue;
    // The advice says to add the directories of silent machines, if they still exist.
    const silent = starts.filter(({ fate }) => fate !== 'gone');
    const last = ifGone?.steps ?? steps;
    if (silent.length === 0 || last[0]!.kind !== 'start-over') return lastResort(world, [here, ...silent], last);
    world.stop(here);
    const refusal = await world.recover([here, ...silent]);
    return 'store' in refusal ? refusal : lastResort(world, [here, ...silent], (refusal.ifGone ?? refusal).steps);
  }
  assert.fail('the advice does not end');
}

async function lastResort(world: RandomMachines, given: Machine[], steps: readonly Step[]): Promise<End> {
  for (const step of steps) {
    if (step.kind === 'start-over') return 'start-over';
    if (step.kind === 'stop') world.stop(world.machineOf(step.on));
    if (step.kind === 'copy') assert(!world.runs(world.machineOf(step.from)), 'a running machine is copied');
    if (step.kind === 'recover') given.push(...step.with.map((id) => world.machineOf(id)));
  }
  const result = await world.recover(given);
  if ('store' in result) return result;
  // Only the disks can show that a store which does not start has no regions.
  assert.deepEqual((result.ifGone ?? result).steps, [{ kind: 'start-over' }], 'recover is refused');
  return 'start-over';
}

/** The values in the data of a disk, and in the entries that it has not applied yet. */
async function valuesOn(disk: Engine): Promise<number[]> {
  const entries = (await loadPeers(disk)).flatMap(({ storage, applyState }) =>
    storage.entries().filter(({ index }) => index > applyState.appliedIndex),
  );
  const requests = entries.flatMap((entry) => decodeCommand(commandOf(entry)).requests);
  const inData = await Promise.all(KEYS.map((key) => valueIn(disk.snapshot(), key)));
  return [...inData, ...requests.flatMap(({ put }) => (put === undefined ? [] : Number(textOf(put.value))))];
}

async function outcomeOf(end: End, key: string): Promise<{ value: number; isListed: boolean }> {
  if (end === 'start-over') return { value: 0, isListed: true };
  if ('served' in end) return { value: end.served[KEYS.indexOf(key)]!, isListed: false };
  const isListed = [...end.lost, ...end.incomplete].some((range) => contains(range, bytesOf(key)));
  return { value: await valueIn(end.store.snapshot(), key), isListed };
}

test.each(SEEDS)(
  'seed %i: the advice ends, keeps the writes of all available disks, and lists the others',
  async (seed) => {
    const world = await RandomMachines.drawn(new RandomIntegers(seed));
    const end = await followAdvice(world);
    const { cluster, puts } = world.stores;
    const available = (await Promise.all(world.available.map((id) => valuesOn(cluster.disk(id))))).flat();
    for (const key of KEYS) {
      const { value, isListed } = await outcomeOf(end, key);
      assert(value === 0 || puts[value - 1]!.key === key, `${key} has the value of another key`);
      for (const put of puts.filter((one) => one.key === key && one.isAcknowledged && one.value > value)) {
        assert(
          !available.includes(put.value),
          `${key} is ${value}, but a disk has the acknowledged value ${put.value}`,
        );
        assert(isListed, `${key} is ${value}, and the loss of the acknowledged value ${put.value} is not listed`);
      }
    }
  },
);
