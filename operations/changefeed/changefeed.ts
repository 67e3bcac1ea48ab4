import type { PositionTooOld } from '#cluster/changes/change-reader';
import { COPY_ORIGIN, ClusterTarget, clusterName } from '#cluster/changes/cluster-target';
import type { AddressProblem } from '#cluster/client/connection-problem';
import { NotOffered, RequestRefused } from '#cluster/client/request-refused';
import { NoTransactions } from '#cluster/client/transactions/transaction-errors';
import { EDITION } from '#grader/catalogue/course';
import type { ClusterClient } from '#server/connect/cluster-client';
import type { ClusterPlace } from '#server/connect/find-cluster';
import { GaveUp, type Pending } from '#server/system/waiting';
import { TRANSACTION_PREFIX } from '#cluster/keys/key-ranges';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { ByteNotation } from '#operations/byte-notation';
import { connectCommand } from '#operations/cluster-place';
import { SEE_STATUS, isSilence } from '#operations/cluster/code-hints';
import { printError, printErrorUnwrapped } from '#cli/print';
import { waitUntil } from '#cli/progress/waits';
import { findParts, loadModules } from '#operations/solution-code';
import { hasReferenceOf } from '#grader/edition';
import { pagePaths } from '#grader/output/page-path';
import { UsageError } from '#grader/usage-error';
import { EMPTY_BYTES, concatBytes, toHex } from '#kit/bytes';
import type { KeyRange } from '#kit/engine';
import { rangeOfPrefix } from '#kit/store/key-range';

import { copier } from './copier';
import { type Feed, follow } from './follow';
import { KeyLines } from './key-lines';
import { onlyIfComplete } from './left-out';
import { PositionFile } from './position-file';
import { printer } from './printer';
import { openTable } from './table-rows';

export interface ChangefeedFlags extends ClusterPlace {
  readonly from?: bigint;
  readonly position?: string;
  readonly prefix?: string;
  readonly table?: string;
  readonly skipCopies?: boolean;
  readonly resolved?: boolean;
  readonly once?: boolean;
  readonly copyTo?: string;
  readonly hex?: boolean;
  readonly solution: string;
}

/** A feed that stalls names the problems of this period, in milliseconds. It covers a request with its retries. */
const RECENT_MS = 10_000;

const COPY_AGAIN =
  'Begin again with an empty cluster, an export and an import. Read: ' +
  `${pagePaths('docs/cluster-operation.md#copy-a-cluster', EDITION)}`;

/** Prints the changes of a cluster, or copies them into another one, until the process is told to stop. */
export async function changefeed(flags: ChangefeedFlags): Promise<ExitCode> {
  const clients: ClusterClient[] = [];
  const open = async (place: ClusterPlace): Promise<ClusterClient> => {
    const client = await connectCommand(place);
    clients.push(client);
    return client;
  };
  try {
    const source = await open(flags);
    return await (flags.copyTo === undefined ? print(source, flags) : copy(source, await open(placeOf(flags)), flags));
  } catch (error) {
    if (error instanceof GaveUp) {
      printError(error.message);
      return EXIT.failed;
    }
    // A feed that has seen its table replaced is about to end, so it does not wait for its last requests.
    if (isSilence(error as Error)) {
      printError(`The feed cannot continue: ${(error as Error).message}. ${SEE_STATUS}`);
      return EXIT.failed;
    }
    if (error instanceof NoTransactions) throw new UsageError(`A change feed needs transactions: ${error.message}.`);
    // Compare the error's name: the change feed reader is loaded with its own copy of the class `PositionTooOld`, so
    // `instanceof` would fail.
    if (!(error instanceof RequestRefused) && (error as Error).name !== 'PositionTooOld') throw error;
    const { message } = error as Error;
    printError(`The feed cannot continue: ${message}.`);
    const { safePoint } = error as Partial<PositionTooOld>;
    if (safePoint !== undefined)
      printError(flags.copyTo === undefined ? `To leave them out, begin with --from ${safePoint}.` : COPY_AGAIN);
    if (error instanceof NotOffered)
      printError(
        'The stores run a solution without lab6c. Start the cluster again ' +
          `${hasReferenceOf(['lab6c']) ? 'with --assume lab6c, or ' : ''}when you have written it.`,
      );
    return EXIT.failed;
  } finally {
    for (const client of clients) client.close();
  }
}

/** How to connect to the target of `--copy-to`. It uses the same certificates and token as the source cluster. */
function placeOf({ copyTo = '', ca, tokenFile }: ChangefeedFlags): ClusterPlace {
  const isAddress = /:\d+$/.test(copyTo);
  return { directory: copyTo, ca, tokenFile, ...(isAddress && { address: copyTo }) };
}

async function print(source: ClusterClient, flags: ChangefeedFlags): Promise<ExitCode> {
  const present = await untilAnswered(() => now(source), flags);
  const { table: name, solution, position } = flags;
  const table = name === undefined ? undefined : await untilAnswered(() => openTable(source, name, solution), flags);
  const keys = table === undefined ? { prefix: toHex(prefixOf(flags)) } : { table: table.name };
  const file =
    position === undefined ? undefined : new PositionFile(position, { cluster: source.identity.current, ...keys });
  const from = laterOf(file?.read(), flags.from) ?? present;
  const feed = await feedOf(source, { range: table?.range ?? rangeOf(flags), from, flags });
  const lines = table ?? new KeyLines(flags.hex === true);
  return follow(feed, printer({ lines, file, showsResolved: flags.resolved === true }));
}

async function copy(source: ClusterClient, other: ClusterClient, flags: ChangefeedFlags): Promise<ExitCode> {
  const sourceName = await untilAnswered(() => clusterName(source.transactions({ keyPrefix: EMPTY_BYTES })), flags);
  const target = new ClusterTarget(
    other.transactions({ keyPrefix: EMPTY_BYTES, origin: COPY_ORIGIN, usesOnePhaseCommit: true }),
    `${sourceName}/${flags.prefix ?? ''}`,
  );
  const position = await untilAnswered(() => target.position(), flags, 'the other cluster');
  const from = laterOf(position, flags.from) ?? 0n;
  const feed = await feedOf(source, { range: rangeOf(flags), from, flags: { ...flags, skipCopies: true } });
  const sink = copier(target, flags.solution);
  return follow(feed, flags.prefix === undefined ? onlyIfComplete(source, sink) : sink);
}

/**
 * Repeats a request of the feed's start while the cluster does not answer it. The request must be safe to repeat.
 * @throws GaveUp only with `--once`. An endless feed outlasts every outage
 */
function untilAnswered<Result>(
  request: () => Promise<Result>,
  { once }: ChangefeedFlags,
  cluster = 'the cluster',
): Promise<Result> {
  const look = async (): Promise<Pending | { readonly result: Result }> => {
    try {
      return { result: await request() };
    } catch (error) {
      if (!isSilence(error as Error)) throw error;
      return { what: `${cluster} to answer`, reason: (error as Error).message };
    }
  };
  return waitUntil(look, { say: printError, patienceMs: once === true ? undefined : Infinity, advice: SEE_STATUS });
}

/** Where a feed resumes: at its saved position, or at `from` if the user wants to skip changes. */
function laterOf(position: bigint | undefined, from: bigint | undefined): bigint | undefined {
  return position === undefined || (from !== undefined && from > position) ? from : position;
}

function prefixOf({ prefix = '', hex = false }: ChangefeedFlags): Uint8Array {
  return new ByteNotation(hex).parse(prefix);
}

function rangeOf(flags: ChangefeedFlags): KeyRange {
  return rangeOfPrefix(concatBytes(TRANSACTION_PREFIX, prefixOf(flags)));
}

interface FeedOptions {
  readonly range: KeyRange;
  readonly from: bigint;
  readonly flags: ChangefeedFlags;
}

async function feedOf(source: ClusterClient, { range, from, flags }: FeedOptions): Promise<Feed> {
  const { folders } = findParts(flags.solution, ['lab6c'], 'A change feed');
  const present = await untilAnswered(() => now(source), flags);
  if (from > present)
    throw new UsageError(
      `The position ${from} is ahead of this cluster, whose timestamp is ${present}, so the feed would skip changes. ` +
        'It may belong to another cluster. Begin without the saved position, or with an earlier --from.',
    );
  const { load } = loadModules(folders, ['cluster'], printErrorUnwrapped);
  const { ChangeReader } = load('#cluster/changes/change-reader');
  const options = source.changes({ range, from, skipsCopies: flags.skipCopies === true });
  const reader = new ChangeReader(options);
  const problems = (): AddressProblem[] => options.requests.problems.since(options.runtime.now() - RECENT_MS);
  return { next: () => reader.next(), problems, from, present, until: flags.once === true ? present : undefined };
}

function now({ scheduler }: ClusterClient): Promise<bigint> {
  if (scheduler === undefined) throw new NoTransactions();
  return scheduler.client.timestamp();
}
