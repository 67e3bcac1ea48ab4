import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, existsSync, fchmodSync, openSync, readFileSync, renameSync, statSync } from 'node:fs';
import { join } from 'node:path';

import type { ClusterStatus } from '#server/supervisor/cluster-status';
import { callCluster } from '#server/supervisor/control-client';
import { NO_WINDOW } from '#server/system/system';
import { makeFolder } from '#kit/engines/make-folder';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { print } from '#cli/print';
import { PROJECT_ROOT } from '#grader/root';

import type { ClusterFlags } from './cluster-session';

/** The file in the cluster's directory that gets the output of a cluster in the background. */
const OUTPUT = 'output.txt';
/** A larger output file is rotated at the next start. One old file is kept. */
const OUTPUT_BYTES_MAX = 10 * 1024 * 1024;

const POLL_MS = 100;

/**
 * Starts a cluster in the background. Completes when the cluster answers requests. If it exits instead, its output is
 * printed here.
 *
 * @param action the words before the options, for example `join ADDRESS`
 */
export async function startDetached(flags: ClusterFlags, action: readonly string[] = []): Promise<ExitCode> {
  const file = join(flags.directory, OUTPUT);
  const output = openOutput(flags.directory, file);
  const begin = statSync(file).size;
  const words = [join(PROJECT_ROOT, 'typekv'), 'cluster', ...action, ...wordsOf(flags)];
  const cluster = spawn(process.execPath, [...process.execArgv, ...words], {
    detached: true,
    stdio: ['ignore', output, output],
    ...NO_WINDOW,
  });
  closeSync(output);
  const ended = new Promise<number>((resolve) => cluster.on('close', (code) => resolve(code ?? EXIT.internalError)));
  const status = await Promise.race([ended, untilUp(flags.directory, cluster)]);
  if (typeof status === 'number') {
    process.stderr.write(readFileSync(file).subarray(begin));
    return status as ExitCode;
  }
  cluster.unref();
  for (const { id, address, process: pid } of status.stores)
    if (pid !== null) print(`store ${id}  ${address}  process ${pid}`);
  print(`Up, in the background. Its output goes to ${file}.\n`);
  const directory = flags.directory === '.cluster' ? '' : ` --directory ${flags.directory}`;
  print(
    `  npx typekv cluster open${directory}\n  npx typekv cluster status${directory}\n` +
      `  npx typekv cluster stop${directory}\n`,
  );
  return EXIT.pass;
}

/** Opens the output file, readable only by this user: it contains the address of the status page, with the token. */
function openOutput(directory: string, file: string): number {
  makeFolder(directory);
  // Rotate the file, because a solution can print a lot.
  if (existsSync(file) && statSync(file).size > OUTPUT_BYTES_MAX) renameSync(file, `${file}.1`);
  const output = openSync(file, 'a', 0o600);
  // An earlier version of TypeKV may have created the file with wider permissions.
  fchmodSync(output, 0o600);
  return output;
}

/** Converts the flags back to command-line options for the background process. */
function wordsOf({
  directory,
  solution,
  stores,
  basePort,
  replicas,
  regionSize,
  statusPort,
  tokenFile,
  ...flags
}: ClusterFlags): string[] {
  const { assume, listen, advertise, ca, cert, key, logLevel, logFormat, raft } = flags;
  const options = {
    ...{
      directory,
      solution,
      stores,
      'base-port': basePort,
      replicas,
      'region-size': regionSize,
      'status-port': statusPort,
    },
    ...{
      assume,
      listen,
      advertise,
      ca,
      cert,
      key,
      'token-file': tokenFile,
      'log-level': logLevel,
      'log-format': logFormat,
      raft,
    },
  };
  return Object.entries(options).flatMap(([name, value]) => (value === undefined ? [] : [`--${name}`, String(value)]));
}

/** Completes when every region has a leader. */
async function untilUp(directory: string, cluster: ChildProcess): Promise<ClusterStatus> {
  for (;;) {
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    // The status includes a process id. Check it below, because the answer may come from another cluster that already
    // runs in this directory. In that case, the process that we started will exit.
    const status = await callCluster<ClusterStatus & { readonly process: number }>(directory, 'GET', '/status').catch(
      () => undefined,
    );
    const isUp =
      status !== undefined && status.regions.length > 0 && status.regions.every(({ leader }) => leader !== null);
    if (isUp && status.process === cluster.pid) return status;
  }
}
