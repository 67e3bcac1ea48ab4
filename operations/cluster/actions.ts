import { EXIT, type ExitCode } from '#cli/exit-codes';
import { print, printError } from '#cli/print';
import { problemsOf } from '#cluster/client/connection-problem';
import { Unavailable } from '#kit/unavailable';
import { reachCluster } from '#server/connect/find-cluster';
import { readClusterFile } from '#server/directory/cluster-file';
import { ClusterError } from '#server/system/cluster-error';
import { readControlFile } from '#server/directory/control-file';
import type { ClusterStatus } from '#server/supervisor/cluster-status';
import { callCluster } from '#server/supervisor/control-client';
import { healthOf } from '#server/supervisor/health';
import { adviceFor } from './advice';
import { type ActionFlags, askCluster } from './ask-cluster';
import { describeStatus } from './describe-status';
import { recover, type RecoverFlags } from './recover';
import { pageAddress } from './status-page/status-page';
import { addStore, removeStore, replaceStore, restartStore } from './store-actions';

/** A subcommand of `typekv cluster` that works on an existing cluster. */
interface ClusterAction {
  /** What it does, for the page about the command line. */
  readonly help: string;
  /** Whether the action takes a store id as its argument. */
  readonly takesStore?: boolean;
  run(flags: RecoverFlags, storeId: number): Promise<ExitCode>;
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
    run: recover,
  },
};

/** How long an action waits for an answer that it needs only for advice, in milliseconds. */
const ADVICE_MS = 2_000;

/** Runs an action. If the cluster refuses it, prints the reason and returns exit code 1. */
export async function runAction(action: ClusterAction, flags: RecoverFlags, storeId: number): Promise<ExitCode> {
  try {
    return await action.run(flags, storeId);
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    printError(error.message);
    if (action.takesStore === true) await printAdvice(flags);
    return EXIT.failed;
  }
}

/** A store may be impossible to change because of the state of the others. */
async function printAdvice({ directory }: ActionFlags): Promise<void> {
  const options = { patienceMs: ADVICE_MS };
  const found = await callCluster<ClusterStatus>(directory, 'GET', '/status', options).catch(() => undefined);
  if (found !== undefined) for (const line of adviceFor({ ...found, directory })) printError(line);
}

async function status(flags: ActionFlags): Promise<ExitCode> {
  const found = await askCluster<ClusterStatus>(flags, 'GET', '/status');
  if (flags.json === true) print(JSON.stringify({ ...found, health: healthOf(found) }, undefined, 2));
  else for (const line of describeStatus({ ...found, directory: flags.directory })) print(line);
  const problem = await credentialsProblem(flags);
  if (problem !== undefined) printError(`Warning: clients that use ${flags.directory} cannot connect: ${problem}.`);
  return EXIT.pass;
}

/** The stores have read their credentials at their start. Clients read the files now, and may find other contents. */
async function credentialsProblem({ directory }: ActionFlags): Promise<string | undefined> {
  try {
    const { network, localTokenFile } = readClusterFile(directory) ?? {};
    if ((network?.security ?? localTokenFile) === undefined) return undefined;
    (await reachCluster({ directory }, ADVICE_MS)).close();
    return undefined;
  } catch (error) {
    if (error instanceof ClusterError) return error.message;
    if (!(error instanceof Unavailable)) throw error;
    // The status itself shows the stores that are stopped or silent.
    return problemsOf(error).some(({ kind }) => kind === 'tls' || kind === 'access') ? error.message : undefined;
  }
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
