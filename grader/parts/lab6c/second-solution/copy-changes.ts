// Writes a feed into another cluster, each transaction once.
import type { ChangedTransaction, ResolvedChanges } from '#kit/changes/change';
import type { CopyTarget, CopyTransaction } from '#kit/changes/copy-target';

// Choice: a transaction of the source must arrive whole, not alone. Several share one transaction of the target.
const GROUP_SIZE = 3;

export async function copyChanges(target: CopyTarget, found: ResolvedChanges): Promise<void> {
  const left = [...found.transactions];
  do {
    const group = left.splice(0, GROUP_SIZE);
    // Choice: the last group also moves the position to `found.resolved`, which saves a transaction.
    const through = (left.length > 0 ? group.at(-1)?.commitTimestamp : undefined) ?? found.resolved;
    await target.run((transaction) => copyGroup(transaction, group, through));
  } while (left.length > 0);
}

async function copyGroup(
  transaction: CopyTransaction,
  group: readonly ChangedTransaction[],
  through: bigint,
): Promise<void> {
  const position = await transaction.position();
  if (position >= through) return;
  transaction.setPosition(through);
  for (const { key, value } of group
    .filter(({ commitTimestamp }) => commitTimestamp > position)
    .flatMap(({ changes }) => changes)) {
    if (value) transaction.put(key, value);
    else transaction.delete(key);
  }
}
