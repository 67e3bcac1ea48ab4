import { FAULT_KINDS, type FaultKind, FaultPlan } from './fault-plan';

const faults = (seed: number, kinds: readonly FaultKind[] = FAULT_KINDS, stores = 5) => {
  const plan = new FaultPlan({ seed, stores, kinds });
  return Array.from({ length: 300 }, (_, number) => plan.fault(number));
};

test('the seed decides the faults', () => {
  expect(faults(1)).toEqual(faults(1));
  expect(faults(1)).not.toEqual(faults(2));
});

test('every kind of fault happens, and only those that were selected', () => {
  expect(new Set(faults(1).map(({ kind }) => kind))).toEqual(new Set(FAULT_KINDS));
  expect(new Set(faults(1, ['pause', 'two']).map(({ kind }) => kind))).toEqual(new Set(['pause', 'two']));
});

test('a fault concerns distinct stores of the cluster: all for "all", and as many as there are for "two"', () => {
  for (const stores of [1, 3, 5])
    for (const fault of faults(7, FAULT_KINDS, stores)) {
      expect(new Set(fault.stores).size).toBe(fault.stores.length);
      for (const storeId of fault.stores) expect(storeId).toBeLessThanOrEqual(stores);
      if (fault.kind === 'all') expect(fault.stores).toHaveLength(stores);
      if (fault.kind === 'two') expect(fault.stores).toHaveLength(Math.min(2, stores));
    }
});

test('with every seed, the first round has every kind, and exchanges five stores', () => {
  const exchanged: Partial<Record<FaultKind, number>> = { join: 1, joins: 2, replace: 1 };
  for (let seed = 1; seed <= 20; seed++) {
    const plan = new FaultPlan({ seed, stores: 5, kinds: FAULT_KINDS });
    const kinds = plan.round.map((_, number) => plan.fault(number).kind);
    expect(new Set(kinds)).toEqual(new Set(FAULT_KINDS));
    expect(kinds.reduce((sum, kind) => sum + (exchanged[kind] ?? 0), 0)).toBe(5);
  }
});
