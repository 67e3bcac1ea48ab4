import { type ChildProcess, spawn } from 'node:child_process';
import {
  appendFileSync,
  closeSync,
  createReadStream,
  existsSync,
  fchmodSync,
  openSync,
  readFileSync,
  statSync,
} from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

import { EXIT, type ExitCode } from '#cli/exit-codes';
import { print, printError } from '#cli/print';
import { waitUntil } from '#cli/progress/waits';
import { PROJECT_ROOT } from '#grader/root';
import { shellCommand } from '#grader/shell-command';
import { UsageError } from '#grader/usage-error';
import { withRemedy } from '#server/leveldb/level-error';
import type { ClusterStatus } from '#server/supervisor/cluster-status';
import { callCluster } from '#server/supervisor/control-client';
import { replaceFile } from '#server/system/files';
import { makePrivateFolder } from '#server/system/private-files';
import { NO_WINDOW } from '#server/system/system';
import { GaveUp, type Pending } from '#server/system/waiting';

import { Adviser, isBroken, reasonsOf } from './advice';
import { pendingStart } from './cluster-waits';

/** The file in the cluster's directory that gets the output of a cluster in the background. */
const OUTPUT = 'output.txt';
/** A larger output file is rotated at the next start. One old file is kept. */
const OUTPUT_BYTES_MAX = 10 * 1024 * 1024;

const POLL_MS = 100;

/**
 * Starts a cluster in the background. Completes when the cluster answers requests. If it exits instead, its output is
 * printed here. If it makes no progress, it is left running: other machines may need its stores for a majority.
 *
 * @param rest the command line after `cluster`
 */
export async function startDetached(directory: string, rest: readonly string[]): Promise<ExitCode> {
  const file = join(directory, OUTPUT);
  const output = openOutput(directory, file);
  const begin = statSync(file).size;
  const words = [join(PROJECT_ROOT, 'typekv'), 'cluster', ...rest];
  const cluster = spawn(process.execPath, [...process.execArgv, ...words], {
    detached: true,
    stdio: ['ignore', output, output],
    ...NO_WINDOW,
  });
  closeSync(output);
  const ended = new Promise<number>((resolve) => cluster.on('close', (code) => resolve(code ?? EXIT.internalError)));
  const status = await Promise.race([ended, untilUp(directory, cluster, begin)]).catch((error: unknown) => {
    if (!(error instanceof GaveUp)) throw error;
    printError(error.message);
  });
  if (status === undefined) return EXIT.failed;
  if (typeof status === 'number') {
    const printed = readFileSync(file).subarray(begin);
    // On a full disk, the process could not write why it has ended. This write then throws the reason.
    if (printed.at(-1) !== '\n'.charCodeAt(0)) appendLineEnd(file);
    process.stderr.write(printed);
    return status as ExitCode;
  }
  cluster.unref();
  for (const { id, address, process: pid } of status.stores)
    if (pid !== null) print(`store ${id}  ${address}  process ${pid}`);
  print(`Up, in the background. Its output goes to ${file}.\n`);
  const option = directory === '.cluster' ? '' : ` --directory ${shellCommand([directory])}`;
  print(
    `  npx typekv cluster open${option}\n  npx typekv cluster status${option}\n` +
      `  npx typekv cluster stop${option}\n`,
  );
  return EXIT.pass;
}

function appendLineEnd(file: string): void {
  try {
    appendFileSync(file, '\n');
  } catch (error) {
    throw new UsageError(withRemedy(`${file} cannot be written to: ${(error as Error).message}`));
  }
}

/** Opens the output file, readable only by this user: it contains the address of the status page, with the token. */
function openOutput(directory: string, file: string): number {
  makePrivateFolder(directory);
  // Rotate the file, because a solution can print a lot.
  if (existsSync(file) && statSync(file).size > OUTPUT_BYTES_MAX) replaceFile(file, `${file}.1`);
  const output = openSync(file, 'a', 0o600);
  // An earlier version of TypeKV may have created the file with wider permissions.
  fchmodSync(output, 0o600);
  return output;
}

/**
 * Completes when every key is served.
 * @param begin the size of the output file before this start
 * @throws GaveUp
 */
function untilUp(directory: string, cluster: ChildProcess, begin: number): Promise<ClusterStatus> {
  const file = join(directory, OUTPUT);
  const advice =
    `The cluster continues to wait in the background, as process ${cluster.pid}. Its output is in ${file}. ` +
    `To stop it: npx typekv cluster stop --directory ${shellCommand([directory])}`;
  const adviser = new Adviser(printError);
  const reasons = new Set<string>();
  let own: ClusterStatus | undefined;
  const look = async (): Promise<Pending | { result: ClusterStatus }> => {
    const status = await callCluster<ClusterStatus>(directory, 'GET', '/status').catch(() => undefined);
    // The answer may come from another cluster that already runs in this directory. Then our process will exit.
    if (status !== undefined && status.process === cluster.pid) {
      own = status;
      const pending = await pendingStart(status);
      const news = reasonsOf(status).filter((reason) => !reasons.has(reason));
      for (const reason of news) printError(reason);
      for (const reason of news) reasons.add(reason);
      if (news.length > 0 || (pending === undefined && reasons.size > 0)) adviser.advise(status);
      if (pending !== undefined && reasons.size > 0 && isBroken(status))
        throw new GaveUp(`Some keys cannot be served. ${advice}`);
      return pending ?? { result: status };
    }
    // The supervisor watches the start of its stores itself, and prints a line at least twice per minute meanwhile.
    // The last line can have the progress of a migration.
    const printed = await text(createReadStream(file, { start: begin }));
    const reason = printed.trimEnd().split('\n').at(-1)?.replace(/\.$/, '') || undefined;
    return { what: `the stores to start (see ${file})`, reason, progress: printed.length };
  };
  const say = (line: string): void => {
    printError(line);
    if (own !== undefined) adviser.advise(own);
  };
  return waitUntil(look, { say, advice, intervalMs: POLL_MS });
}
