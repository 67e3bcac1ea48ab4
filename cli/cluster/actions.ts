import { type EngineFlags, engineOfCluster, loadEngine } from '#cli/engine/engine-code';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { print, printError, printUnwrapped } from '#cli/print';
import { waitFor } from '#cli/progress/waits';
import { EMPTY_BYTES } from '#kit/bytes';
import type { KeyRange } from '#kit/engine';
import { quantity } from '#kit/quantity';
import { printRange } from '#kit/store/region';
import { ClusterError } from '#server/system/cluster-error';
import { readControlFile } from '#server/directory/control-file';
import type { ClusterStatus } from '#server/supervisor/cluster-status';
import { recoverCluster } from '#server/supervisor/recovery/recover-cluster';
import { workDone } from '#server/system/waiting';
import { type ActionFlags, askCluster } from './ask-cluster';
import { describeStatus } from './describe-status';
import { pageAddress } from './status-page/status-page';
import { addStore, removeStore, replaceStore, restartStore } from './store-actions';

/** A subcommand of `typekv cluster` that works on an existing cluster. */
interface ClusterAction {
  /** What it does, for the page about the command line. */
  readonly help: string;
  /** Whether the action takes a store id as its argument. */
  readonly takesStore?: boolean;
  /** Whether the action opens the stores' folders itself, so that it may need the code of an engine of lab7a. */
  readonly opensDisks?: boolean;
  run(flags: ActionFlags & EngineFlags, storeId: number): Promise<ExitCode>;
}

/** The actions of `npx typekv cluster ACTION`. */
export const ACTIONS: Readonly<Record<string, ClusterAction>> = {
  status: { help: 'print the stores and regions, and warn if the cluster depends on one machine', run: status },
  open: { help: 'print the address of the status page', run: openPage },
  'add-store': { help: 'start a new store, to which regions move', run: addStore },
  'remove-store': {
    help: 'move the regions of a store to others, then end its process',
    takesStore: true,
    run: removeStore,
  },
  'replace-store': {
    help: 'add a new store, then remove this one, even if it is lost or damaged',
    takesStore: true,
    run: replaceStore,
  },
  'restart-store': {
    help: 'start a store that has stopped, or stop and start one that runs',
    takesStore: true,
    run: restartStore,
  },
  stop: { help: 'stop all stores', run: stop },
  recover: {
    help: 'make a new cluster from the remaining disks of a stopped one; a lab7a engine needs --solution',
    opensDisks: true,
    run: recover,
  },
};

/** Runs an action. If the cluster refuses it, prints the reason and returns exit code 1. */
export async function runAction(
  action: ClusterAction,
  flags: ActionFlags & EngineFlags,
  storeId: number,
): Promise<ExitCode> {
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
  await askCluster(flags, 'POST', '/stop', 'the stores to stop');
  print(`Stopped. The data stay in ${flags.directory}.`);
  return EXIT.pass;
}

/** Prints the address of the status page. */
async function openPage(flags: ActionFlags): Promise<ExitCode> {
  // First check that the cluster answers: the file with its address may be left over from a cluster that no longer
  // runs.
  await askCluster(flags, 'GET', '/status');
  print(pageAddress(readControlFile(flags.directory)!));
  return EXIT.pass;
}

/** Builds a new cluster from the surviving stores of a stopped cluster that has lost its majority. */
async function recover({ directory, ...code }: ActionFlags & EngineFlags): Promise<ExitCode> {
  const engine = loadEngine(engineOfCluster(directory, code), printUnwrapped);
  const look = () => ({ what: `the disks in ${directory} to be checked and copied`, progress: workDone() });
  const options = { say: printError, advice: 'Check the disk, and run the command again. The old folders are kept.' };
  const recovery = recoverCluster(directory, engine);
  const { storeId, entries, unreadable, lost, incomplete } = await waitFor(recovery, look, options);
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
