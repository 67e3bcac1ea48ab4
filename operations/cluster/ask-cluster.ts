import { readClusterFile } from '#server/directory/cluster-file';
import { callCluster } from '#server/supervisor/control-client';
import { isClusterStarting } from '#server/supervisor/start-mark';
import { printError } from '#cli/print';
import { asStep, showInTerminal } from '#cli/progress/progress';
import { UsageError } from '#grader/usage-error';

import { startHint } from './code-hints';

export interface ActionFlags {
  readonly directory: string;
  readonly json?: boolean;
}

/**
 * Calls the API of the cluster that runs in the directory.
 * @param what what the user waits for, if the request can take long
 * @throws UsageError if no cluster runs there; ClusterError if the cluster refuses the request
 */
export async function askCluster<Result>(
  { directory }: ActionFlags,
  method: 'GET' | 'POST',
  path: string,
  what?: string,
): Promise<Result> {
  const result = await asStep(() => {
    showInTerminal(`Waiting for ${what ?? 'the answer of the cluster'}`);
    return callCluster<Result>(directory, method, path, { what, say: printError });
  });
  if (result !== undefined) return result;
  if (isClusterStarting(directory))
    throw new UsageError(`The cluster in ${directory} is starting: its stores are not ready yet. Try again soon.`);
  if (readClusterFile(directory) !== undefined)
    throw new UsageError(`No cluster runs in ${directory}: it is stopped. ${startHint(directory)}`);
  throw new UsageError(
    `No cluster runs in ${directory}. Start one with npx typekv cluster, or name its directory with --directory.`,
  );
}
