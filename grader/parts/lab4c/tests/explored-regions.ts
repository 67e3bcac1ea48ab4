import { MvccRegion } from '#grader/parts/scenarios/mvcc/mvcc-region';
import { committedPut } from '#grader/parts/scenarios/mvcc/records';
import type { RequestName } from '#grader/parts/scenarios/mvcc/transaction-requests';
import type { Values } from '#harness/exploration/transactions/program';
import type { RunRequest } from '#harness/exploration/transactions/region-states';
import type { ScenarioContext } from '#harness/scenario/context';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { WriteBatch } from '#kit/engine';
import { MemTree } from '#kit/engines/mem-tree';

/**
 * Returns a function that runs one request of an exploration: it loads the region's data into a store, and calls the
 * solution's handler. The search merges all histories that lead to the same data, so the handler must not remember any
 * of them: it gets fresh modules, as on a store that has just become the leader.
 */
export async function regionRunner(context: ScenarioContext): Promise<RunRequest> {
  const region = await MvccRegion.start(context);
  const { disk } = region.store;
  return async (data, { method, request }) => {
    if (disk.tree !== data) await region.write([...deletesOf(disk.tree), ...putsOf(data)]);
    region.reloadCode();
    const response: unknown = await region.requests[method as RequestName](request as never);
    return { response, data: disk.tree };
  };
}

/** The data of a region after one transaction has committed these values. */
export function regionWith(values: Values): MemTree {
  return MemTree.empty().apply(
    Object.entries(values).flatMap(([key, value]) => (value === null ? [] : committedPut(key, value, 1n, 2n))),
  );
}

function deletesOf(data: MemTree): WriteBatch {
  return putsOf(data).map(({ cf, key }) => ({ type: 'delete', cf, key }));
}

function putsOf(data: MemTree): WriteBatch {
  return DATA_COLUMN_FAMILIES.flatMap((cf) => {
    const entries = data.cursor(cf);
    const puts = [];
    for (let entry = entries.next(); entry !== undefined; entry = entries.next())
      puts.push({ type: 'put', cf, ...entry } as const);
    return puts;
  });
}
