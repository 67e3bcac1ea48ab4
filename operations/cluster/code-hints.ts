/** A bug that throws nothing looks like trouble with the machine. These sentences point to the code instead. */
import { NotCommitted, OutcomeUnknown } from '#cluster/client/transactions/transaction-errors';
import { CLUSTER_LABS, hasReferenceOf } from '#grader/edition';
import { shellCommand } from '#grader/shell-command';
import { Unavailable } from '#kit/unavailable';
import { readClusterFile } from '#server/directory/cluster-file';
import { hasControlFile } from '#server/directory/control-file';
import type { ClusterPlace } from '#server/connect/find-cluster';
import { ClusterError } from '#server/system/cluster-error';

import { clusterCommand } from './describe-diagnosis';

export const SEE_STATUS = 'To see which stores run, use: npx typekv cluster status';

const PRODUCTION_HINT = 'If labs 1 to 4 pass, run: npx typekv grade production';

/** @param solution the value of `--solution`; `undefined` for the reference, which gets no hint */
export function codeHint(solution: string | undefined): string[] {
  if (solution === undefined) return [];
  return [gradeHint(solution), PRODUCTION_HINT + solutionOption(solution)];
}

/** The first sentences of `codeHint`. They are enough for a server that runs only lab1. */
export function gradeHint(solution: string): string {
  const command = `npx typekv grade${solutionOption(solution)}`;
  return `The cause may be a bug in your code (${solution}). To find it, run: ${command}`;
}

function solutionOption(solution: string): string {
  return solution === 'labs' ? '' : ` --solution ${shellCommand([solution])}`;
}

/** Names the command that starts the cluster of a directory, with the code that it has run last. */
export function startHint(directory: string): string {
  const record = readClusterFile(directory);
  const isReference = record === undefined ? hasReferenceOf(CLUSTER_LABS) : record.solution === undefined;
  const solution = isReference ? 'reference' : (record?.solution ?? 'labs');
  const command = clusterCommand(directory, ['--detach']) + solutionOption(solution);
  return `To start ${record === undefined ? 'one' : 'it'}, run: ${command}`;
}

export function damageHint(directory: string): string {
  return (
    `Wrong code may have damaged the data in ${directory}, and correct code cannot repair them. ` +
    'If the tests pass and the cluster still fails, start from nothing with another --directory.'
  );
}

/** Whether a client's error may mean that the cluster has not answered. */
export function isSilence(error: Error): boolean {
  return error instanceof Unavailable || error instanceof OutcomeUnknown || error instanceof NotCommitted;
}

/** The hint for a client that reaches no store. A store in an endless loop accepts no connection. */
export function unreachableHint(place: ClusterPlace): string[] {
  return place.address === undefined && hasControlFile(place.directory) ? clientHint(place) : [];
}

/** The hint for a client that gets no answer. Only the directory of a cluster says which code it runs. */
export function clientHint({ directory, address }: ClusterPlace): string[] {
  if (address !== undefined)
    return [
      'If the cluster runs your own code, the cause may be a bug in it. To find it, run: npx typekv grade',
      PRODUCTION_HINT,
    ];
  try {
    return codeHint(readClusterFile(directory)?.solution);
  } catch (error) {
    if (error instanceof ClusterError) return [];
    throw error;
  }
}
