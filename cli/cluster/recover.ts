import { recoverCluster } from '#server/supervisor/recovery/recover-cluster';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { print } from '#cli/print';
import { EMPTY_BYTES } from '#kit/bytes';
import type { KeyRange } from '#kit/engine';
import { quantity } from '#kit/quantity';
import { printRange } from '#kit/store/region';

import type { ActionFlags } from './ask-cluster';

/** Builds a new cluster from the surviving stores of a stopped cluster that has lost its majority. */
export async function recover({ directory }: ActionFlags): Promise<ExitCode> {
  const { storeId, entries, unreadable, lost, incomplete } = await recoverCluster(directory);
  for (const [id, reason] of unreadable) print(`store ${id} is lost: ${reason}`);
  for (const range of lost) print(`Lost, because no store has a copy: ${describe(range)}`);
  for (const range of incomplete)
    print(`The last writes may be missing, and transactions may be incomplete: ${describe(range)}`);
  print(
    `store ${storeId} is new and has all that was found: ${quantity(entries, 'entry', 'entries')}. ` +
      'The folders of the old stores stay.',
  );
  print('Start the cluster, then add stores with npx typekv cluster add-store.');
  return EXIT.pass;
}

function describe({ start = EMPTY_BYTES, end = EMPTY_BYTES }: KeyRange): string {
  return printRange({ startKey: start, endKey: end });
}
