import { type Stats, createReadStream, fstatSync, statSync } from 'node:fs';
import { text } from 'node:stream/consumers';

import { EXIT, type ExitCode } from '#cli/exit-codes';
import { print, printError } from '#cli/print';
import { NoTransactions, NotCommitted, OutcomeUnknown } from '#cluster/client/transactions/transaction-errors';
import type { CallTimes, ClusterClient } from '#server/connect/cluster-client';
import { quantity } from '#kit/quantity';
import { Unavailable } from '#kit/unavailable';

import { exportData } from './export';
import type { KvFlags } from './flags';
import { type ImportInput, importData } from './import';
import { announced, complain } from './raw-operations';
import { Shell } from './shell';
import { runLines } from './txn';

/**
 * The minimum timeout of an export or import. It is long enough to outlast a leader election and the requests that wait
 * for it.
 */
const LONG_MS = 60_000;

function patient(times: Required<CallTimes>): Required<CallTimes> {
  return { tryTimeoutMs: Math.max(times.tryTimeoutMs, LONG_MS / 6), timeoutMs: Math.max(times.timeoutMs, LONG_MS) };
}

export async function transaction(
  cluster: ClusterClient,
  words: readonly string[],
  { limit }: KvFlags,
  times: CallTimes,
): Promise<ExitCode> {
  const { timeoutMs = 0 } = times;
  return explained(async () => {
    const client = cluster.transactions({ ...times, lockWaitMs: timeoutMs, usesOnePhaseCommit: true });
    if (words.length === 0 && process.stdin.isTTY) printError('Type one operation per line. Press Ctrl-D to end.');
    const lines = words.length > 0 ? words : (await text(process.stdin)).split(/\r?\n/);
    process.stdout.write(await announced(runLines(client, lines, { limit, timeoutMs }), 'the transaction to end'));
    return EXIT.pass;
  });
}

export function shell(
  cluster: ClusterClient,
  _: readonly string[],
  { directory, limit }: KvFlags,
  { timeoutMs = 0 }: CallTimes,
): Promise<ExitCode> {
  return new Shell(cluster, { directory, limit, timeoutMs }).run();
}

export function exportEntries(
  cluster: ClusterClient,
  [file]: readonly string[],
  _: KvFlags,
  times: Required<CallTimes>,
): Promise<ExitCode> {
  return explained(async () => {
    const entries = await exportData(cluster, patient(times), file);
    if (file !== undefined) print(`Exported ${quantity(entries, 'entry', 'entries')} to ${file}.`);
    return EXIT.pass;
  });
}

export async function importEntries(
  cluster: ClusterClient,
  [file]: readonly string[],
  { skip }: KvFlags,
  times: Required<CallTimes>,
): Promise<ExitCode> {
  const { lines, entries, hasWritten, error } = await importData(cluster, patient(times), inputOf(file), skip);
  if (error === undefined) {
    print(`Imported ${quantity(entries, 'entry', 'entries')}.`);
    return EXIT.pass;
  }
  printError(
    hasWritten
      ? `The import stopped: ${error.message}. Everything up to line ${lines} is written. ` +
          `To continue there, add --skip ${lines}.`
      : `Nothing was imported: ${error.message}.`,
  );
  return EXIT.failed;
}

/** @param file `undefined` for standard input, which the shell may have connected to a file */
function inputOf(file: string | undefined): ImportInput {
  if (file !== undefined) return { read: () => createReadStream(file), isRepeatable: isFile(() => statSync(file)) };
  if (!isFile(() => fstatSync(0))) return { read: () => process.stdin, isRepeatable: false };
  return { read: () => createReadStream('', { fd: 0, start: 0, autoClose: false }), isRepeatable: true };
}

function isFile(status: () => Stats): boolean {
  try {
    return status().isFile();
  } catch {
    // Reading the input reports the error.
    return false;
  }
}

/** Runs `work`, and prints an explanation if the transaction or export fails. */
async function explained(work: () => Promise<ExitCode>): Promise<ExitCode> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof NotCommitted) return complain(`Nothing was written: ${error.message}. You may retry.`);
    if (error instanceof OutcomeUnknown)
      return complain(`It is not known whether the transaction was committed. Read its keys before you try again.`);
    if (error instanceof NoTransactions)
      return complain(`${error.message}. Use the operations put, get, delete and scan.`);
    if (error instanceof Unavailable) return complain(`Not done: ${error.message}.`);
    throw error;
  }
}
