/** The advice that the start, `--detach`, `status` and the status page give about a cluster in trouble. */
import { quantity } from '#kit/quantity';
import { readClusterFile } from '#server/directory/cluster-file';
import type { ClusterFile } from '#server/directory/cluster-record';
import { type ClusterStatus, isAvailable } from '#server/supervisor/cluster-status';
import { diagnose, type Diagnosis } from '#server/supervisor/diagnosis';
import { healthOf } from '#server/supervisor/health';
import { situationOf } from '#server/supervisor/situation';

import { codeHint, damageHint } from './code-hints';
import { describeDiagnosis, nameStores, type Reader } from './describe-diagnosis';

export interface AdviceOptions {
  /** Default: the file in the directory of the status. */
  readonly record?: ClusterFile | undefined;
  /** See `Reader`. Default: true. */
  readonly isRunning?: boolean;
  /** Whether something else explains a silent store or a missing leader. Default: false. */
  readonly isDisturbed?: boolean;
  readonly code?: Reader['code'];
}

/** The lines that say what to do; none if all is well. */
export function adviceFor(status: ClusterStatus, options: AdviceOptions = {}): string[] {
  const { directory, stores } = status;
  const { record = readClusterFile(directory), isRunning = true, isDisturbed = false, code } = options;
  if (record === undefined || status.isStopping) return [];
  const diagnosis = diagnose(situationOf(status, record));
  const isUnavailable = healthOf(status).verdict === 'unavailable';
  return [
    ...describeContradiction(status),
    ...describeDiagnosis(diagnosis, { directory, record, stores, isRunning, isUnavailable, code }),
    ...(isDisturbed || stores.some(({ isStarting }) => isStarting) ? [] : hintsAboutCode(status, record, diagnosis)),
  ];
}

/**
 * While its witnesses were away, an older copy can have helped to elect a leader that lacks their writes. The replicas
 * then contradict each other, even if all of them seem to be up. No change of members can correct that.
 */
function describeContradiction(status: ClusterStatus): string[] {
  const witnesses = absentWitnesses(status);
  if (witnesses.length === 0) return [];
  const names = nameStores(witnesses);
  return [
    `If the copy has run since it was restored, without ${names}, ` +
      'then the other stores may lack acknowledged writes, and the replicas may contradict each other.',
    'In that case, stop all machines now, and run npx typekv cluster recover on one of them:',
    `- on the machine of ${names}, to save the writes from before the restore;`,
    '- or on the machine of another store, to save the writes since then.',
    'If that machine lacks some regions, add directories of the same side with --with, but none of the other side.',
    'Only if the copy has not run:',
  ];
}

function absentWitnesses({ stores }: ClusterStatus): number[] {
  return [...new Set(stores.flatMap(({ problem }) => problem?.missedBy ?? []))];
}

/** Whether waiting is of no use, because the missing stores are lost. */
export function isBroken(status: ClusterStatus): boolean {
  const record = readClusterFile(status.directory);
  return record !== undefined && diagnose(situationOf(status, record)).verdict === 'broken';
}

/** The reasons why stores of this machine do not run. */
export function reasonsOf({ stores }: ClusterStatus): string[] {
  return stores.flatMap(({ problem }) => problem?.message ?? []);
}

/** The stores that run, but cannot be reached from this machine. */
export function describeUnreachable({ stores }: ClusterStatus): string[] {
  return stores.flatMap(({ id, address, heardBy }) =>
    heardBy === undefined
      ? []
      : [
          `store ${id} cannot be reached from this machine, but it runs.`,
          `It was just heard by ${nameStores(heardBy)}. Check the network to ${address}.`,
        ],
  );
}

/** The stores with stalled replicas. A store that is down, starting or paused has its own message. */
export function describeStalled(status: ClusterStatus): string[] {
  const { stores, regions, schedulerStalled = [] } = status;
  const conditions = healthOf(status).stores;
  const lines = stores.flatMap(({ id }) => {
    const count = regions.filter(({ stalled = [] }) => stalled.includes(id)).length;
    const groups = [
      ...(count > 0 ? [quantity(count, 'region')] : []),
      ...(schedulerStalled.includes(id) ? ['the scheduler'] : []),
    ];
    if (groups.length === 0 || !['stalled', 'unreachable', 'leaving'].includes(conditions[id]!)) return [];
    return [`Store ${id} makes no progress in ${groups.join(' and ')}.`];
  });
  if (lines.length === 0 || absentWitnesses(status).length > 0) return lines;
  return [
    ...lines,
    'Such a replica is behind its leader, or cut off from it.',
    'Check the network between the stores, their disks, and their logs.',
  ];
}

function hintsAboutCode(status: ClusterStatus, record: ClusterFile, { verdict }: Diagnosis): string[] {
  const kinds = status.stores.map(({ problem }) => problem?.kind);
  const hasCrashed = kinds.includes('crashed');
  const isStuck =
    kinds.includes('stuck') ||
    status.stores.some(({ process, answers, isPaused }) => process !== null && answers === false && !isPaused);
  const hasScheduler = status.scheduler !== null || record.scheduler === undefined;
  // A cut network or a paused store explains a missing leader better than the code does.
  const isStoreUnreachable = status.stores.some(({ heardBy, isPaused }) => heardBy !== undefined || isPaused);
  const hasLeaders = isStoreUnreachable || (isAvailable(status.regions) && hasScheduler);
  const runsHere = status.stores.some(({ id, process }) => process !== null && record.addresses.has(id));
  if (!hasCrashed && !isStuck && (hasLeaders || verdict !== 'whole' || !runsHere)) return [];
  // The `cluster.json` of an earlier release does not say whose code wrote the data, so a crash is reason enough.
  const mayBeDamaged = hasCrashed || (record.ranOwnCode === true && !hasLeaders);
  return [...codeHint(record.solution), ...(mayBeDamaged ? [damageHint(status.directory)] : [])];
}

/** Prints advice, but not the same twice in a row. */
export class Adviser {
  private last = '';

  constructor(
    private readonly say: (line: string) => void,
    private readonly options: AdviceOptions = {},
  ) {}

  advise(status: ClusterStatus, { isRunning = true } = {}): void {
    const lines = adviceFor(status, { ...this.options, isRunning });
    if (lines.join('\n') !== this.last) for (const line of lines) this.say(line);
    this.last = lines.join('\n');
  }
}
