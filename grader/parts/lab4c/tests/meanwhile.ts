import { type TransactionRequests, handlerTexts } from '#grader/parts/scenarios/mvcc/transaction-requests';
import type { CheckedRegion } from '#grader/parts/scenarios/transactions/checked-region';
import type { ScenarioContext } from '#harness/scenario/context';
import { tracedCall } from '#harness/scenario/traced-calls';
import type { WriteBatch } from '#kit/engine';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';

/** Calls a handler. Another request writes `changes` just before the handler acquires latches for the first time. */
export function callWithWriteBeforeLatches<Name extends 'kvResolveLock' | 'kvCheckTxnStatus', Response>(
  { simulation }: ScenarioContext,
  checked: CheckedRegion,
  { name, request, changes }: { name: Name; request: Parameters<TransactionRequests[Name]>[0]; changes: WriteBatch },
  handle: (store: MvccStore) => Promise<Response>,
): Promise<Response> {
  const { region } = checked;
  const data = region.mvccStore();
  let isFirst = true;
  const store: MvccStore = {
    read: (timestamp, run) => data.read(timestamp, run),
    async update(timestamp, keys, run) {
      if (isFirst) await checked.write(changes);
      isFirst = false;
      return data.update(timestamp, keys, run);
    },
  };
  return tracedCall({ simulation, actor: region.store.actor }, handlerTexts(name, request), () => handle(store));
}
