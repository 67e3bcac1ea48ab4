/** The advice that the start, `--detach`, `status` and the status page give about a cluster in trouble. */
import { readClusterFile } from '#server/directory/cluster-file';
import type { ClusterFile } from '#server/directory/cluster-record';
import { type ClusterStatus, isComplete } from '#server/supervisor/cluster-status';
import { diagnose, type Diagnosis } from '#server/supervisor/diagnosis';
import { situationOf } from '#server/supervisor/situation';

import { codeHint, damageHint } from './code-hints';
import { describeDiagnosis, type Reader } from './describe-diagnosis';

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
  if (record === undefined) return [];
  const diagnosis = diagnose(situationOf(status, record));
  return [
    ...describeDiagnosis(diagnosis, { directory, record, stores, isRunning, code }),
    ...(isDisturbed ? [] : hintsAboutCode(status, record, diagnosis)),
  ];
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

function hintsAboutCode(status: ClusterStatus, record: ClusterFile, { verdict }: Diagnosis): string[] {
  const kinds = status.stores.map(({ problem }) => problem?.kind);
  const hasCrashed = kinds.includes('crashed');
  const isStuck =
    kinds.includes('stuck') || status.stores.some(({ process, answers }) => process !== null && answers === false);
  const hasLeaders = isComplete(status.regions) && (status.scheduler !== null || record.scheduler === undefined);
  const runsHere = status.stores.some(({ id, process }) => process !== null && record.addresses.has(id));
  if (!hasCrashed && !isStuck && (hasLeaders || verdict !== 'whole' || !runsHere)) return [];
  // Earlier releases have not recorded whose code wrote the data, so a crash is reason enough to suspect them.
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
