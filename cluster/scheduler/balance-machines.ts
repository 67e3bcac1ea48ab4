import { balanceRegion } from '#labs/lab3c/balance-region';
import type { BalanceInput, BalanceStore, RegionMove } from '#kit/scheduler/balance';
import type { RegionInfo } from '#kit/scheduler/region-info';

import { type MachineOf, sharingChange } from './machines';
import { storeIdsOf } from './plan';

/**
 * Asks lab3c for a move that does not bring replicas together on a machine. The replica checker would undo such a move,
 * and the two would never come to rest.
 *
 * lab3c knows no machines, and would propose a refused move again and again. So after a refusal we ask narrower
 * questions, in which every possible move is acceptable.
 */
export function balanceWithinPlacement(input: BalanceInput, machineOf: MachineOf): RegionMove | undefined {
  const move = balanceRegion(input);
  const moved = input.regions.find(({ region }) => region.id === move?.regionId);
  if (moved === undefined || sharingChange(storeIdsOf(moved), move!, machineOf) <= 0) return move;
  const fullestFirst = input.stores.filter(({ isUp }) => isUp).sort((left, right) => right.size - left.size);
  for (const source of fullestFirst) {
    for (const narrowed of inputsFor(source, input, machineOf)) {
      const acceptable = balanceRegion(narrowed);
      if (acceptable !== undefined) return acceptable;
    }
  }
  return undefined;
}

/** Groups the regions of a store by their acceptable targets. In each input, only these and the source are up. */
function inputsFor(source: BalanceStore, input: BalanceInput, machineOf: MachineOf): BalanceInput[] {
  const emptier = input.stores.filter(({ isUp, size }) => isUp && size < source.size).map(({ id }) => id);
  const groups = new Map<string, { readonly targets: readonly number[]; readonly regions: RegionInfo[] }>();
  for (const info of input.regions) {
    const own = storeIdsOf(info);
    if (!own.includes(source.id)) continue;
    const targets = emptier.filter(
      (toStore) => !own.includes(toStore) && sharingChange(own, { fromStore: source.id, toStore }, machineOf) <= 0,
    );
    if (targets.length === 0) continue;
    const group = groups.get(targets.join()) ?? { targets, regions: [] };
    group.regions.push(info);
    groups.set(targets.join(), group);
  }
  return [...groups.values()].map(({ targets, regions }) => ({
    ...input,
    regions,
    stores: input.stores.map((store) => ({ ...store, isUp: store === source || targets.includes(store.id) })),
  }));
}
