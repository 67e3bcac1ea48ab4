import { type Stats, createReadStream, fstatSync, statSync } from 'node:fs';
import { text } from 'node:stream/consumers';

import { ByteNotation } from '#operations/byte-notation';
import { clientHint, isSilence } from '#operations/cluster/code-hints';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { print, printError } from '#cli/print';
import { problemsOf, withProblems } from '#cluster/client/connection-problem';
import { NoTransactions, NotCommitted, OutcomeUnknown } from '#cluster/client/transactions/transaction-errors';
import type { CallTimes, ClusterClient } from '#server/connect/cluster-client';
import { UsageError } from '#grader/usage-error';
import { quantity } from '#kit/quantity';
import { Unavailable } from '#kit/unavailable';

import { exportData } from './export';
import type { KvFlags } from './flags';
import { type ImportInput, importData } from './import';
import { complain, complainOfSilence } from './raw-operations';
import { Shell } from './shell';
import { decodeStream } from './text-lines';
import { runLines } from './txn';

/**
 * The default timeouts of the requests of an export or import. They are long enough to outlast a leader election and
 * the requests that wait for it.
 */
const PATIENT = { tryTimeoutMs: 10_000, timeoutMs: 60_000 };

export async function transaction(
  cluster: ClusterClient,
  words: readonly string[],
  flags: KvFlags,
  times: CallTimes,
): Promise<ExitCode> {
  const { limit, hex } = flags;
  const { timeoutMs = 0 } = times;
  return explained(flags, async () => {
    const client = cluster.transactions({ ...times, lockWaitMs: timeoutMs, usesOnePhaseCommit: true });
    if (words.length === 0 && process.stdin.isTTY) printError('Type one operation per line. Press Ctrl-D to end.');
    const lines = words.length > 0 ? words : (await text(decodeStream(process.stdin))).split(/\r?\n/);
    await runLines(client, lines, { limit, hex, timeoutMs });
    return EXIT.pass;
  });
}

export function shell(
  cluster: ClusterClient,
  _: readonly string[],
  { directory, address, limit, hex }: KvFlags,
  { timeoutMs = 0 }: CallTimes,
): Promise<ExitCode> {
  return new Shell(cluster, { directory, address, limit, hex, timeoutMs }).run();
}

export function exportEntries(
  cluster: ClusterClient,
  [file]: readonly string[],
  flags: KvFlags,
  times: Required<CallTimes>,
): Promise<ExitCode> {
  const { prefix, hex = false, timeout } = flags;
  return explained(flags, async () => {
    const options = { file, hex, prefix: prefix ? new ByteNotation(hex).parse(prefix) : undefined };
    const entries = await exportData(cluster, timeout === undefined ? PATIENT : times, options);
    if (file !== undefined) print(`Exported ${quantity(entries, 'entry', 'entries')} to ${file}.`);
    return EXIT.pass;
  });
}

export async function importEntries(
  cluster: ClusterClient,
  [file]: readonly string[],
  flags: KvFlags,
  times: Required<CallTimes>,
): Promise<ExitCode> {
  const { skip, timeout } = flags;
  const limits = timeout === undefined ? PATIENT : times;
  const { lines, entries, hasWritten, error } = await importData(cluster, limits, inputOf(file), skip);
  if (error === undefined) {
    print(`Imported ${quantity(entries, 'entry', 'entries')}.`);
    return EXIT.pass;
  }
  printError(
    hasWritten
      ? `The import stopped: ${error.message}. Everything up to line ${lines} is written. ` +
          `To continue there, ${error instanceof UsageError ? 'correct the input, and ' : ''}add --skip ${lines}.`
      : `Nothing was imported: ${error.message}.`,
  );
  if (isSilence(error)) for (const line of clientHint(flags)) printError(line);
  return EXIT.failed;
}

/** @param file `undefined` for standard input, which the shell may have connected to a file */
function inputOf(file: string | undefined): ImportInput {
  if (file !== undefined) return { read: () => createReadStream(file), isRepeatable: isFile(() => statSync(file)) };
  if (!isFile(() => fstatSync(0)))
    return { read: () => process.stdin, isRepeatable: false, isTyped: process.stdin.isTTY };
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
async function explained(flags: KvFlags, work: () => Promise<ExitCode>): Promise<ExitCode> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof NotCommitted)
      return complainOfSilence(flags, `Nothing was written: ${error.message}. You may retry.`);
    if (error instanceof OutcomeUnknown)
      return complainOfSilence(
        flags,
        `${withProblems('It is not known whether the transaction was committed', problemsOf(error))}. ` +
          'Read its keys before you try again.',
      );
    if (error instanceof NoTransactions)
      return complain(`${error.message}. Use the operations put, get, delete and scan.`);
    if (error instanceof Unavailable) return complainOfSilence(flags, `Not done: ${error.message}.`);
    throw error;
  }
}
