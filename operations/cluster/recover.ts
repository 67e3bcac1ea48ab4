/** `npx typekv cluster recover`: builds a new cluster from the remaining disks of one that has lost its majority. */
import { codeOptions, type EngineFlags, engineOfCluster, loadEngine } from '#operations/engine/engine-code';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { print, printError, printUnwrapped } from '#cli/print';
import { waitFor } from '#cli/progress/waits';
import { canAsk, confirm } from '#cli/question';
import { EMPTY_BYTES } from '#kit/bytes';
import type { KeyRange } from '#kit/engine';
import { quantity } from '#kit/quantity';
import { printRange } from '#kit/store/region';
import type { ClusterFile } from '#server/directory/cluster-record';
import { hasControlFile } from '#server/directory/control-file';
import { planRecovery, type RecoveryPlan } from '#server/supervisor/recovery/recover-cluster';
import type { RecordedSource, Source } from '#server/supervisor/recovery/open-directories';
import { printByteSize } from '#server/system/byte-size';
import { workDone } from '#server/system/waiting';
import { type RecoveredTables, recoverTables } from '#sql/catalogue/recover-tables';
import { quotedName } from '#sql/introspection/quote';

import type { ActionFlags } from './ask-cluster';
import { describeDiagnosis, describeSteps, nameStores, type Reader, SILENT_DISK } from './describe-diagnosis';

export interface RecoverFlags extends ActionFlags, EngineFlags {
  /** Copies of the directories of other machines. */
  readonly with?: readonly string[];
  /** Whether the user accepts the risks without a question. */
  readonly yes?: boolean;
}

const NOT_ASKED =
  'Nothing was recovered, because there is no terminal in which you could accept these risks. ' +
  'To accept them, repeat the command with --yes.';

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
    for (const line of risks) printError(line);
    if (risks.length > 0 && flags.yes !== true && !(await confirm('Recover anyway?', { canLoseData: true }))) {
      printError(canAsk() ? 'Nothing was recovered.' : NOT_ASKED);
      return EXIT.failed;
    }
    const writing = plan.write((store) => recoverTables(store, [...plan.lost, ...plan.incomplete]));
    const { storeId, record, entries, report } = await patiently(writing, `${disks} to be copied`);
    print(
      `store ${storeId} is new and has all that was found: ${quantity(entries, 'entry', 'entries')}. ` +
        'The folders of the old stores stay.',
    );
    const hasOtherMachines = plan.diagnosis.ifGone !== undefined || given.length > 0;
    for (const line of describeSettings(record)) print(line);
    for (const line of describeNextSteps(record, hasOtherMachines)) print(line);
    for (const line of describeTables(report)) print(line);
    return EXIT.pass;
  } finally {
    await plan.close();
  }
}

/** Whether one of the directories has the data of an engine of lab7a, so that `recover` needs a solution's code. */
export function needsCode(flags: RecoverFlags): boolean {
  return [flags.directory, ...(flags.with ?? [])].some((path) => engineOfCluster(path, flags).name !== 'level');
}

/** A directory records the settings of its last start, so a lost machine may have had newer ones. */
function describeSettings(record: ClusterFile): string[] {
  const { replicas, regionMaxBytes } = record.scheduler!;
  const size = regionMaxBytes === undefined ? '' : ` --region-size ${printByteSize(regionMaxBytes)}`;
  return [
    `These settings were kept: --replicas ${replicas}${size}`,
    'If you had another --replicas, --region-size or --raft, repeat it at the start.',
  ];
}

function describeTables({ tables, isSchemaInDoubt }: RecoveredTables): string[] {
  const lines: string[] = [];
  if (isSchemaInDoubt)
    lines.push(
      "SQL's schema may be old or lost. So tables may be missing, empty, or have an old definition. Restore such " +
        'tables from your last export.',
    );
  if (tables.length > 0)
    lines.push(
      'These tables may lack writes, and their indexes may give wrong answers. Rebuild them before you use them ' +
        '(see "Tables after a recovery" in the manual):',
    );
  const names = new Set(tables.map(({ database, name }) => `${quotedName(database)}.${quotedName(name)}`));
  for (const name of names) lines.push(`  ALTER TABLE ${name} FORCE;`);
  return lines;
}

function describeNextSteps(record: ClusterFile, hasOtherMachines: boolean): string[] {
  if (!hasOtherMachines) return ['Start the cluster, then add stores with npx typekv cluster add-store.'];
  const [address] = record.addresses.values();
  return [
    'Start this machine with its usual command. Never start the old directories of the other machines again.',
    'To add another machine, run there, with its usual --solution, --listen and certificates: ' +
      `npx typekv cluster join ${address} --detach --directory .cluster-new`,
  ];
}

function patiently<Result>(work: Promise<Result>, what: string): Promise<Result> {
  const advice = 'Check the disk, and run the command again. The old folders are kept.';
  return waitFor(work, () => ({ what, progress: workDone() }), { say: printError, advice });
}

function refuse(plan: RecoveryPlan, flags: RecoverFlags): ExitCode {
  for (const [id, reason] of plan.unreadable) printError(`store ${id} is lost: ${reason}`);
  for (const line of [...describeDisplaced(plan), ...describeRefusal(plan, readerOf(plan, flags))]) printError(line);
  return EXIT.failed;
}

function describeRefusal({ diagnosis, running, sources }: RecoveryPlan, reader: Reader): string[] {
  const advice = describeDiagnosis(diagnosis, reader);
  if (diagnosis.verdict === 'whole') return [`The cluster in ${reader.directory} needs no recovery.`, ...advice];
  const { steps } = diagnosis.ifGone ?? diagnosis;
  if (steps.at(-1)!.kind !== 'recover') {
    const directories = sources.map(({ directory }) => directory).join(', ');
    return [`No store in ${directories} has data that can be read, so nothing was recovered.`, ...advice];
  }
  // The operator has decided to recover, and may have stopped the silent stores for that. So do not start them again.
  return [
    `The old cluster still runs on ${nameStores(running)}, so nothing was recovered.`,
    ...describeSteps(steps, reader),
    ...(diagnosis.ifGone === undefined ? [] : [SILENT_DISK]),
  ];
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

function describeLosses({ unreadable, oldCopies, lost, incomplete }: RecoveryPlan): string[] {
  const describe = ({ start = EMPTY_BYTES, end = EMPTY_BYTES }: KeyRange): string =>
    printRange({ startKey: start, endKey: end });
  return [
    ...[...unreadable].map(([id, reason]) => `store ${id} is lost: ${reason}`),
    ...oldCopies.map((id) => `store ${id} has an older copy of its folder. It is read, but counts for no majority.`),
    ...lost.map((range) => `Lost, because no disk has a copy: ${describe(range)}`),
    ...incomplete.map(
      (range) => `The last writes may be missing, and transactions may be incomplete: ${describe(range)}`,
    ),
    ...describeUnlisted([...lost, ...incomplete]),
  ];
}

/** The losses that the disks cannot show. */
function describeUnlisted(listed: readonly KeyRange[]): string[] {
  if (listed.some(({ start = EMPTY_BYTES, end }) => start.length === 0 && end === undefined)) return [];
  const ofBackups =
    'If a directory is a backup or another older copy, any key may lack writes, and you must rebuild all tables of ' +
    'SQL. The disks do not show this.';
  if (listed.length === 0) return [ofBackups];
  return ['A transaction that wrote a listed key can also lose its keys outside of the list.', ofBackups];
}

function describeDisplaced({ displaced }: RecoveryPlan): string[] {
  return displaced.map(
    (address) =>
      `A store of another cluster answers at ${address}. If that cluster is the recovery of this one, join it instead.`,
  );
}

/** Why the operator may not want this recovery. */
function describeRisks(plan: RecoveryPlan): string[] {
  const needless =
    'These disks have a majority of all replicas. If their machines can start again, no recovery is needed. ' +
    'But never start a store from a backup.';
  return [
    ...describeDisplaced(plan),
    ...describeSilent(plan),
    ...plan.sources.slice(1).flatMap((source) => describeCopy(source, plan)),
    ...(plan.hasMajorities ? [needless] : []),
  ];
}

function describeSilent({ diagnosis, status }: RecoveryPlan): string[] {
  if (diagnosis.ifGone === undefined) return [];
  const stores = diagnosis.ifGone.stores.map((storeId) => {
    const { address, problem } = status.stores.find(({ id }) => id === storeId) ?? {};
    const state = problem?.kind === 'displaced' ? 'no longer runs there' : 'does not answer';
    return `store ${storeId} at ${address ?? 'an unknown address'} ${state}, and its directory was not given.`;
  });
  return [
    ...stores,
    'Such a store may have acknowledged writes that the other disks lack, and the recovery loses them. If it only ' +
      'cannot be reached, two clusters will accept writes. If another machine has been recovered already, join it.',
    SILENT_DISK,
  ];
}

/** The signs that a given directory has less than its machine does. */
function describeCopy({ directory, record }: RecordedSource, { unreadable }: RecoveryPlan): string[] {
  const remedy = 'delete the copy, and copy the directory again';
  const isPartial = [...record.addresses.keys()].some((id) => unreadable.has(id));
  return [
    ...(isPartial ? [`${directory} has a store that cannot be read. If the copying was interrupted, ${remedy}.`] : []),
    ...(hasControlFile(directory)
      ? [
          `The stores of ${directory} were killed, or it was copied while they ran. Such a copy can lack writes that ` +
            `are not listed here. So unless they were killed, ${remedy}.`,
        ]
      : []),
  ];
}
