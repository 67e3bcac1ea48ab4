/** `npx typekv cluster recover`: builds a new cluster from the remaining disks of one that has lost its majority. */
import { createInterface } from 'node:readline/promises';

import { codeOptions, type EngineFlags, engineOfCluster, loadEngine } from '#operations/engine/engine-code';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { print, printError, printUnwrapped } from '#cli/print';
import { hideProgress } from '#cli/progress/progress';
import { waitFor } from '#cli/progress/waits';
import { EMPTY_BYTES } from '#kit/bytes';
import type { KeyRange } from '#kit/engine';
import { quantity } from '#kit/quantity';
import { printRange } from '#kit/store/region';
import { planRecovery, type RecoveryPlan } from '#server/supervisor/recovery/recover-cluster';
import type { Source } from '#server/supervisor/recovery/open-directories';
import { workDone } from '#server/system/waiting';

import type { ActionFlags } from './ask-cluster';
import { describeDiagnosis, describeSteps, nameStores, type Reader, SILENT_DISK } from './describe-diagnosis';

export interface RecoverFlags extends ActionFlags, EngineFlags {
  /** Copies of the directories of other machines. */
  readonly with?: readonly string[];
}

export async function recover(flags: RecoverFlags): Promise<ExitCode> {
  const { directory, with: given = [] } = flags;
  const source = (path: string): Source => {
    const engine = loadEngine(engineOfCluster(path, flags), printUnwrapped);
    return { directory: path, engine: (folder) => engine.make({ directory: folder }) };
  };
  const disks = `the disks in ${[directory, ...given].join(', ')}`;
  const plan = await patiently(planRecovery(source(directory), given.map(source)), `${disks} to be checked`);
  try {
    if (!plan.diagnosis.mayRecover) return refuse(plan, flags);
    for (const line of describeLosses(plan)) print(line);
    const risks = describeRisks(plan);
    for (const line of [...describeDisplaced(plan), ...risks]) printError(line);
    if (risks.length > 0 && !(await isConfirmed())) {
      printError('Nothing was changed.');
      return EXIT.failed;
    }
    const { storeId, address, entries } = await patiently(plan.write(), `${disks} to be copied`);
    print(
      `store ${storeId} is new and has all that was found: ${quantity(entries, 'entry', 'entries')}. ` +
        'The folders of the old stores stay.',
    );
    print('Start the cluster, then add stores with npx typekv cluster add-store.');
    if (risks.length > 0 || given.length > 0)
      print(
        'Never start the old stores of the other machines again. On each of them, run with its own options: ' +
          `npx typekv cluster join ${address} --directory .cluster-new`,
      );
    return EXIT.pass;
  } finally {
    await plan.close();
  }
}

/** Whether one of the directories has the data of an engine of lab7a, so that `recover` needs a solution's code. */
export function needsCode(flags: RecoverFlags): boolean {
  return [flags.directory, ...(flags.with ?? [])].some((path) => engineOfCluster(path, flags).name !== 'level');
}

function patiently<Result>(work: Promise<Result>, what: string): Promise<Result> {
  const advice = 'Check the disk, and run the command again. The old folders are kept.';
  return waitFor(work, () => ({ what, progress: workDone() }), { say: printError, advice });
}

function refuse(plan: RecoveryPlan, flags: RecoverFlags): ExitCode {
  const { diagnosis, running, unreadable } = plan;
  for (const [id, reason] of unreadable) printError(`store ${id} is lost: ${reason}`);
  for (const line of describeDisplaced(plan)) printError(line);
  const reader = readerOf(plan, flags);
  if (diagnosis.verdict === 'whole') {
    printError(`The cluster in ${flags.directory} needs no recovery, so nothing was changed.`);
    for (const line of describeDiagnosis(diagnosis, reader)) printError(line);
    return EXIT.failed;
  }
  const reason =
    running.length > 0
      ? `The old cluster still runs on ${nameStores(running)}`
      : `No store in ${flags.directory} has data that can be read`;
  printError(`${reason}, so nothing was changed.`);
  // The operator has decided to recover, and may have stopped the silent stores for that. So do not start them again.
  for (const line of describeSteps((diagnosis.ifGone ?? diagnosis).steps, reader)) printError(line);
  if (diagnosis.ifGone !== undefined) printError(SILENT_DISK);
  return EXIT.failed;
}

function readerOf({ sources, status, running }: RecoveryPlan, flags: RecoverFlags): Reader {
  const [own, ...others] = sources;
  // The copy of a directory whose stores still run is out of date.
  const given = others.filter(({ record }) => !running.some((id) => record.addresses.has(id)));
  return {
    directory: flags.directory,
    record: own!.record,
    stores: status.stores,
    isRunning: false,
    given: given.map(({ directory }) => directory),
    code: needsCode(flags) ? { options: codeOptions(flags), hasEngine: true } : undefined,
  };
}

function describeLosses({ unreadable, lost, incomplete }: RecoveryPlan): string[] {
  const describe = ({ start = EMPTY_BYTES, end = EMPTY_BYTES }: KeyRange): string =>
    printRange({ startKey: start, endKey: end });
  return [
    ...[...unreadable].map(([id, reason]) => `store ${id} is lost: ${reason}`),
    ...lost.map((range) => `Lost, because no disk has a copy: ${describe(range)}`),
    ...incomplete.map(
      (range) => `The last writes may be missing, and transactions may be incomplete: ${describe(range)}`,
    ),
  ];
}

function describeDisplaced({ displaced }: RecoveryPlan): string[] {
  return displaced.map(
    (address) =>
      `A store of another cluster answers at ${address}. If that cluster is the recovery of this one, join it instead.`,
  );
}

/** Why the operator may not want this recovery. */
function describeRisks({ diagnosis, status, hasMajorities }: RecoveryPlan): string[] {
  const silent = diagnosis.ifGone?.stores ?? [];
  const risks = silent.map((storeId) => {
    const address = status.stores.find(({ id }) => id === storeId)?.address ?? 'an unknown address';
    return `store ${storeId} at ${address} does not answer, and its directory was not given.`;
  });
  if (silent.length > 0)
    risks.push(
      'A silent store may have acknowledged writes that the other disks lack, and the recovery loses them. ' +
        'If it only cannot be reached, two clusters will accept writes. If another machine has been recovered ' +
        'already, join that one.',
      SILENT_DISK,
    );
  if (hasMajorities)
    risks.push(
      'These disks have a majority of all replicas. If their machines can start again, no recovery is needed.',
    );
  return risks;
}

/** Asks in a terminal. A script has decided by running the command. */
async function isConfirmed(): Promise<boolean> {
  if (!process.stdin.isTTY || !(process.stdout.isTTY || process.stderr.isTTY)) return true;
  hideProgress();
  const terminal = createInterface({
    input: process.stdin,
    output: process.stderr.isTTY ? process.stderr : process.stdout,
  });
  // Ctrl-C and Ctrl-D close the terminal without an answer.
  const closed = new Promise<string>((resolve) => terminal.once('close', () => resolve('')));
  const answer = await Promise.race([terminal.question('Recover anyway? [y/N] ').catch(() => ''), closed]);
  terminal.close();
  return /^y(?:es)?$/i.test(answer.trim());
}
