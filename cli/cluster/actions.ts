import { ClusterError } from '#server/directory/cluster-error';
import type { ClusterStatus } from '#server/supervisor/cluster-status';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { print, printError } from '#cli/print';

import { type ActionFlags, askCluster } from './ask-cluster';
import { describeStatus } from './describe-status';
import { openPage } from './open-page';
import { recover } from './recover';
import { addStore, removeStore, replaceStore } from './store-actions';

/** A subcommand of `typekv cluster` that works on an existing cluster. */
interface ClusterAction {
  /** Whether the action takes a store id as its argument. */
  readonly takesStore?: boolean;
  run(flags: ActionFlags, storeId: number): Promise<ExitCode>;
}

/** The actions of `npx typekv cluster ACTION`. */
export const ACTIONS: Readonly<Record<string, ClusterAction>> = {
  status: { run: status },
  open: { run: openPage },
  'add-store': { run: addStore },
  'remove-store': { takesStore: true, run: removeStore },
  'replace-store': { takesStore: true, run: replaceStore },
  stop: { run: stop },
  recover: { run: recover },
};

/** Runs an action. If the cluster refuses it, prints the reason and returns exit code 1. */
export async function runAction(action: ClusterAction, flags: ActionFlags, storeId: number): Promise<ExitCode> {
  try {
    return await action.run(flags, storeId);
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    printError(error.message);
    return EXIT.failed;
  }
}

async function status(flags: ActionFlags): Promise<ExitCode> {
  const found = await askCluster<ClusterStatus>(flags, 'GET', '/status');
  if (flags.json === true) print(JSON.stringify(found, undefined, 2));
  else for (const line of describeStatus(found)) print(line);
  return EXIT.pass;
}

async function stop(flags: ActionFlags): Promise<ExitCode> {
  await askCluster(flags, 'POST', '/stop');
  print(`Stopped. The data stay in ${flags.directory}.`);
  return EXIT.pass;
}
