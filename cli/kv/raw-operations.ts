import type { KvClient } from '#cluster/client/kv-client';
import { ResponseTooLarge } from '#cluster/client/request-refused';
import type { CallResult } from '#cluster/client/store-connection';
import { MAX_MESSAGE_BYTES } from '#server/grpc/limits';
import { isOutputUseful, outputWritten } from '#server/store-process/process-output';
import { waitFor } from '#server/system/waiting';
import { ByteNotation } from '#cli/byte-notation';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { printError } from '#cli/print';
import { concatBytes } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import { intersection, rangeOfPrefix } from '#kit/store/key-range';

import type { KvFlags } from './flags';

/** The operation as the table of `kv` describes it. A write without an answer may have been applied. */
export interface RequestKind {
  readonly name: string;
  readonly isWrite: boolean;
}

export async function put(
  client: KvClient,
  [word, text]: readonly string[],
  { cf, hex = false }: KvFlags,
  kind: RequestKind,
): Promise<ExitCode> {
  const notation = new ByteNotation(hex);
  const key = notation.parse(word!);
  const value = text === undefined ? await fromInput() : notation.parse(text);
  if (key.length + value.length > MAX_MESSAGE_BYTES)
    return complain(
      `put failed: the key and the value have more than ${MAX_MESSAGE_BYTES} bytes together. It was not applied.`,
    );
  return show(await announced(client.put({ cf, key, value })), kind, () => 'OK\n');
}

/** Reads all bytes of standard input, unchanged. If the value is too large, it stops as soon as this is certain. */
async function fromInput(): Promise<Uint8Array> {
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

export async function get(
  client: KvClient,
  [key]: readonly string[],
  { cf, hex = false }: KvFlags,
  kind: RequestKind,
): Promise<ExitCode> {
  const notation = new ByteNotation(hex);
  const result = await announced(client.get({ cf, key: notation.parse(key!) }));
  if (result.kind === 'answered' && result.response === undefined)
    return complain(`Key ${JSON.stringify(key)} does not exist.`);
  return show(result, kind, (value) => `${notation.show(value!)}\n`);
}

export async function remove(
  client: KvClient,
  [key]: readonly string[],
  { cf, hex = false }: KvFlags,
  kind: RequestKind,
): Promise<ExitCode> {
  const result = await announced(client.delete({ cf, key: new ByteNotation(hex).parse(key!) }));
  return show(result, kind, () => 'OK\n');
}

/** Says that the command waits, if `--timeout` is long. The request gives up by itself. */
export function announced<Result>(request: Promise<Result>, what = 'a majority of the stores'): Promise<Result> {
  return waitFor(request, () => ({ what }), { say: printError, patienceMs: Infinity });
}

/** The maximum number of entries in one request of a scan. A store reads them into its memory. */
const SCAN_ENTRIES = 1_000;

export async function scan(
  client: KvClient,
  [start = '', end]: readonly string[],
  { cf, limit, prefix = '', hex = false }: KvFlags,
  kind: RequestKind,
): Promise<ExitCode> {
  const notation = new ByteNotation(hex);
  const row = ({ key, value }: KeyValue): string => `${notation.showInRow(key)}\t${notation.showInRow(value)}\n`;
  const typed = { start: notation.parse(start), ...(end !== undefined && { end: notation.parse(end) }) };
  const range = intersection(typed, rangeOfPrefix(notation.parse(prefix)));
  const endKey = range.end && { endKey: range.end };
  let [startKey, left, entriesMax] = [range.start!, limit, SCAN_ENTRIES];
  while (left > 0 && isOutputUseful()) {
    const asked = Math.min(left, entriesMax);
    const result = await unlessTooLarge(announced(client.scan({ cf, startKey, ...endKey, limit: asked })), asked);
    if (result === undefined) {
      entriesMax = Math.ceil(asked / 2);
      continue;
    }
    const code = show(result, kind, (entries) => entries.map(row).join(''));
    if (result.kind !== 'answered' || result.response.length < asked) return code;
    await outputWritten();
    left -= asked;
    startKey = concatBytes(result.response.at(-1)!.key, Uint8Array.of(0));
  }
  return EXIT.pass;
}

/** The result of a scan, or `undefined` if the entries do not fit into one response. A single entry always fits. */
async function unlessTooLarge<Result>(scanned: Promise<Result>, entries: number): Promise<Result | undefined> {
  try {
    return await scanned;
  } catch (error) {
    if (error instanceof ResponseTooLarge && entries > 1) return undefined;
    throw error;
  }
}

function show<Response>(
  result: CallResult<Response>,
  { name: what, isWrite }: RequestKind,
  print: (response: Response) => string,
): ExitCode {
  if (result.kind === 'answered') {
    process.stdout.write(print(result.response));
    return EXIT.pass;
  }
  if (result.kind === 'refused')
    return complain(
      `${what} failed: no store accepted it in time. It was not applied. Check whether a majority of the stores runs.`,
    );
  return complain(
    isWrite
      ? `${what} ended without an answer: a store received it, and it is not known whether it was applied. ` +
          'It may be applied later. Read the key with get before you try again.'
      : `${what} failed: no answer in time. Check whether a majority of the stores runs.`,
  );
}

export function complain(message: string): ExitCode {
  printError(message);
  return EXIT.failed;
}
