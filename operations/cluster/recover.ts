/** `npx typekv cluster recover`: builds a new cluster from the remaining disks of one that has lost its majority. */
import { createInterface } from 'node:readline/promises';

import { type EngineFlags, engineOfCluster, loadEngine } from '#operations/engine/engine-code';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { print, printError, printUnwrapped } from '#cli/print';
import { hideProgress } from '#cli/progress/progress';
import { waitFor } from '#cli/progress/waits';
import { EMPTY_BYTES } from '#kit/bytes';
import type { KeyRange } from '#kit/engine';
import { quantity } from '#kit/quantity';
import { printRange } from '#kit/store/region';
import { planRecovery, type RecoveryPlan } from '#server/supervisor/recovery/recover-cluster';
import { workDone } from '#server/system/waiting';

import type { ActionFlags } from './ask-cluster';
import { describeDiagnosis, nameStores } from './describe-diagnosis';

export async function recover({ directory, ...code }: ActionFlags & EngineFlags): Promise<ExitCode> {
  const engine = loadEngine(engineOfCluster(directory, code), printUnwrapped);
  const plan = await patiently(planRecovery(directory, engine), `the disks in ${directory} to be checked`);
  try {
    if (!plan.diagnosis.mayRecover) return refuse(directory, plan);
    for (const line of describeLosses(plan)) print(line);
    const risks = describeRisks(plan);
    for (const line of risks) printError(line);
    if (risks.length > 0 && !(await isConfirmed())) {
      printError('Nothing was changed.');
      return EXIT.failed;
    }
    const { storeId, entries } = await patiently(plan.write(), `the disks in ${directory} to be copied`);
    print(
      `store ${storeId} is new and has all that was found: ${quantity(entries, 'entry', 'entries')}. ` +
        'The folders of the old stores stay.',
    );
    print('Start the cluster, then add stores with npx typekv cluster add-store.');
    if (risks.length > 0) print('On each other machine, stop the old stores, and join from a new --directory.');
    return EXIT.pass;
  } finally {
    await plan.close();
  }
}

function patiently<Result>(work: Promise<Result>, what: string): Promise<Result> {
  const advice = 'Check the disk, and run the command again. The old folders are kept.';
  return waitFor(work, () => ({ what, progress: workDone() }), { say: printError, advice });
}

function refuse(directory: string, { diagnosis, status, record, unreadable, lost }: RecoveryPlan): ExitCode {
  for (const [id, reason] of unreadable) printError(`store ${id} is lost: ${reason}`);
  const isEmpty = lost.some(({ start, end }) => start === undefined && end === undefined);
  const otherwise = isEmpty
    ? `No store in ${directory} has data that can be read`
    : 'Stores of other machines still run';
  const reason = diagnosis.verdict === 'whole' ? `The cluster in ${directory} needs no recovery` : otherwise;
  printError(`${reason}, so nothing was changed.`);
  for (const line of describeDiagnosis(diagnosis, { directory, record, stores: status.stores, isRunning: false }))
    printError(line);
  return EXIT.failed;
}

function describeLosses({ unreadable, lost, incomplete }: RecoveryPlan): string[] {
  const describe = ({ start = EMPTY_BYTES, end = EMPTY_BYTES }: KeyRange): string =>
    printRange({ startKey: start, endKey: end });
  return [
    ...[...unreadable].map(([id, reason]) => `store ${id} is lost: ${reason}`),
    ...lost.map((range) => `Lost, because no store of this machine has a copy: ${describe(range)}`),
    ...incomplete.map(
      (range) => `The last writes may be missing, and transactions may be incomplete: ${describe(range)}`,
    ),
  ];
}

/** What the stores of other machines may have that the recovery gives up. */
function describeRisks({ diagnosis, status, record }: RecoveryPlan): string[] {
  const silent = diagnosis.ifGone?.stores ?? [];
  const running = status.stores.filter(({ id, answers }) => answers === true && !record.addresses.has(id));
  const risks = silent.map((storeId) => {
    const address = status.stores.find(({ id }) => id === storeId)?.address ?? 'an unknown address';
    return `store ${storeId} at ${address} does not answer.`;
  });
  if (silent.length > 0)
    risks.push(
      'A silent store may have acknowledged writes that this machine lacks, and the recovery loses them. ' +
        'If it only cannot be reached, two clusters will accept writes. Start its machine instead, unless its disk ' +
        'is gone for good. If another machine has been recovered already, join that one.',
    );
  if (running.length > 0)
    risks.push(
      `The recovery does not read ${nameStores(running.map(({ id }) => id))} of other machines, which may have ` +
        'newer writes. If this machine has not run together with them lately, start it first, so that it catches up.',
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
