/** Runs an operation of `DATA_OPERATIONS` on raw data, as a command of its own: `npx typekv kv get greeting`. */
import { problemsOf, withProblems } from '#cluster/client/connection-problem';
import { OutcomeUnknown } from '#cluster/client/transactions/transaction-errors';
import type { CallTimes, ClusterClient } from '#server/connect/cluster-client';
import type { ClusterPlace } from '#server/connect/find-cluster';
import { RawData } from '#server/connect/raw-data';
import { MAX_MESSAGE_BYTES } from '#server/grpc/limits';
import { ByteNotation } from '#operations/byte-notation';
import { clientHint, SEE_STATUS } from '#operations/cluster/code-hints';
import { printData } from '#operations/data-output';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { printError } from '#cli/print';
import { waitFor } from '#cli/progress/waits';
import { concatBytes } from '#kit/bytes';
import { Unavailable } from '#kit/unavailable';

import { type DataOperation, type OperationResult, formatRows } from './data-operations';
import type { KvFlags } from './flags';

export interface RawCommand {
  readonly name: string;
  readonly operation: DataOperation;
  readonly words: readonly string[];
}

/** If the last word that the operation needs is missing, it is read from standard input. */
export async function runRawCommand(
  cluster: ClusterClient,
  { name, operation, words }: RawCommand,
  flags: KvFlags,
  times: CallTimes,
): Promise<ExitCode> {
  const { cf, limit, prefix = '', hex = false } = flags;
  const { isWrite = false } = operation;
  const notation = new ByteNotation(hex);
  const bytes = words.map((word) => notation.parse(word));
  if (bytes.length < operation.wordsMin) bytes.push(await readInput());
  if (bytes.reduce((sum, { length }) => sum + length, 0) > MAX_MESSAGE_BYTES)
    return complain(
      `${name} failed: the key and the value have more than ${MAX_MESSAGE_BYTES} bytes together. It was not applied.`,
    );
  try {
    const data = new RawData(cluster.keys(times), cf);
    const result = await announced(operation.run(data, bytes, { limit, prefix: notation.parse(prefix) }));
    return await printResult(result, words, notation);
  } catch (error) {
    if (error instanceof OutcomeUnknown)
      return complainOfSilence(
        flags,
        withProblems(`${name} ended without an answer`, problemsOf(error)) +
          ': a store received it, and it is not known whether it was applied. ' +
          'It may be applied later. Read the key with get before you try again.',
      );
    if (!(error instanceof Unavailable)) throw error;
    const reason = withProblems(isWrite ? 'no store accepted it in time' : 'no answer in time', problemsOf(error));
    return complainOfSilence(flags, `${name} failed: ${reason}. ${isWrite ? 'It was not applied. ' : ''}${SEE_STATUS}`);
  }
}

/** Reads all bytes of standard input, unchanged. If the value is too large, it stops as soon as this is certain. */
async function readInput(): Promise<Uint8Array> {
  if (process.stdin.isTTY) printError('Type the value. Press Ctrl-D at the beginning of a line to end it.');
  const pieces: Uint8Array[] = [];
  let bytes = 0;
  for await (const piece of process.stdin as AsyncIterable<Uint8Array>) {
    pieces.push(piece);
    bytes += piece.length;
    if (bytes > MAX_MESSAGE_BYTES) break;
  }
  return concatBytes(...pieces);
}

async function printResult(
  result: OperationResult,
  [key]: readonly string[],
  notation: ByteNotation,
): Promise<ExitCode> {
  if (result.kind === 'written') process.stdout.write('OK\n');
  else if (result.kind === 'entries')
    for await (const rows of eachAnnounced(formatRows(result.entries, notation))) await printData(rows);
  else if (result.value !== undefined) await printData(`${notation.show(result.value)}\n`);
  else return complain(`Key ${JSON.stringify(key)} does not exist.`);
  return EXIT.pass;
}

/** Announces the wait for each chunk of an output. The time in which its reader is busy does not count. */
export function eachAnnounced(chunks: AsyncIterator<string>): AsyncIterable<string> {
  return { [Symbol.asyncIterator]: () => ({ next: () => announced(chunks.next()) }) };
}

/** Says that the command waits, if `--timeout` is long. The request gives up by itself. */
export function announced<Result>(request: Promise<Result>, what = 'a majority of the stores'): Promise<Result> {
  return waitFor(request, () => ({ what }), { say: printError, patienceMs: Infinity });
}

/** Like `complain`, if the cluster has not answered. The cause can be the code that it runs. */
export function complainOfSilence(place: ClusterPlace, message: string): ExitCode {
  return complain([message, ...clientHint(place)].join('\n'));
}

export function complain(message: string): ExitCode {
  printError(message);
  return EXIT.failed;
}
