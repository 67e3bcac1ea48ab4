import { readControlFile } from '#server/directory/control-file';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { print } from '#cli/print';

import { type ActionFlags, askCluster } from './ask-cluster';
import { pageAddress } from './status-page/status-page';

/** Prints the address of the status page. */
export async function openPage(flags: ActionFlags): Promise<ExitCode> {
  // Ask the cluster first: its file may be left over from a cluster that no longer runs.
  await askCluster(flags, 'GET', '/status');
  print(pageAddress(readControlFile(flags.directory)!));
  return EXIT.pass;
}
