import { isatty } from 'node:tty';

import { type Command, Option } from 'commander';

import { Unreachable } from '#cluster/client/connection-problem';
import { RequestRefused } from '#cluster/client/request-refused';
import type { CallTimes, ClusterClient } from '#server/connect/cluster-client';
import { type ClusterPlace, NotRunning } from '#server/connect/find-cluster';
import { wrap } from '#harness/report/text/wrap';
import { UsageError } from '#grader/usage-error';
import type { Action } from '#cli/commands';
import type { ExitCode } from '#cli/exit-codes';
import { type OptionRules, always } from '#cli/option-rules';
import { PLACE_RULES, addPlaceOptions, connectCommand } from '#operations/cluster-place';
import { DATA_OPERATIONS, type DataOperation, type OperationSyntax } from '#operations/kv/data-operations';
import type { KvFlags } from '#operations/kv/flags';
import { complain, runRawCommand } from '#operations/kv/raw-operations';
import { exportEntries, importEntries, shell, transaction } from '#operations/kv/other-operations';
import { integer, positiveInteger } from '#cli/options';
import { showRunning } from '#cli/progress/progress';

const TIMEOUT_SECONDS = 5;
const QUICK_MS = 250;

export function define(command: Command): Action {
  addPlaceOptions(command)
    .argument('[words...]', 'an operation and its arguments: npx typekv kv lists them')
    .addOption(
      new Option('--ca <file>', 'the certificate of the authority, if connections are encrypted').env('TYPEKV_CA'),
    )
    .addOption(new Option('--token-file <file>', 'a file with the token of the cluster').env('TYPEKV_TOKEN_FILE'))
    .option('--cf <name>', 'the column family: default, lock or write', 'default')
    .option(
      '--limit <n>',
      'maximum number of entries that a scan prints, in txn and shell too (default: all)',
      positiveInteger,
    )
    .option('--prefix <key>', 'scan, export: only keys that begin with this text. Such an export has no SQL tables')
    .option(
      '--skip <n>',
      'import: the number of lines that are written already; an import that stops prints it',
      integer,
      0,
    )
    .option(
      '--timeout <n>',
      `seconds for connecting, and for a request with its retries (default: ${TIMEOUT_SECONDS}; export, import: 60)`,
      positiveInteger,
    )
    .option(
      '--hex',
      'keys and values are hexadecimal (0x00ff), in the input and in the output, except for a value that ' +
        'put reads from standard input',
    );
  return kv;
}

export const optionRules: OptionRules<KvFlags> = {
  ...PLACE_RULES,
  ...always('timeout'),
  // The shell keeps its history in the directory.
  directory: (flags, words) => words[0] !== 'shell' && PLACE_RULES.directory(flags, words),
  // Transactions keep their values in the default column family.
  cf: ({ cf }, words) => !(cf === 'default' && ['txn', 'shell'].includes(words[0] ?? '')) && listedRule('cf', words),
  skip: ({ skip }, words) => skip !== 0 && listedRule('skip', words),
  hex: (_, words) => listedRule('hex', words),
  limit: (_, words) => listedRule('limit', words),
  prefix: (_, words) => listedRule('prefix', words),
};

/** The options that only some operations use. */
type OperationOption = Exclude<keyof KvFlags, keyof ClusterPlace | 'timeout'>;

/** What the first word after `kv` selects. */
interface Operation extends OperationSyntax {
  /** The options that it uses. It refuses the others. */
  readonly options: readonly OperationOption[];
  /** With this number of words, it reads standard input. */
  readonly readsInputAt?: number;
  run(cluster: ClusterClient, words: readonly string[], flags: KvFlags, times: Required<CallTimes>): Promise<ExitCode>;
}

/** An operation on data as a command of its own. It works on raw (non-transactional) data. */
function rawCommand(name: string, operation: DataOperation): Operation {
  return {
    ...operation,
    options: operation.takesScanOptions === true ? ['cf', 'hex', 'limit', 'prefix'] : ['cf', 'hex'],
    run: (cluster, words, flags, times) => runRawCommand(cluster, { name, operation, words }, flags, times),
  };
}

const { put, ...others } = DATA_OPERATIONS;

export const OPERATIONS: Readonly<Record<string, Operation>> = {
  // Only the command can read the value from standard input. The shell reads its lines from there.
  put: {
    ...rawCommand('put', put),
    words: '<key> [value]',
    wordsMin: 1,
    readsInputAt: 1,
    help: `${put.help}; without a value, read it from standard input`,
  },
  ...Object.fromEntries(Object.entries(others).map(([name, operation]) => [name, rawCommand(name, operation)])),
  txn: {
    words: '[operation...]',
    wordsMin: 0,
    wordsMax: Infinity,
    help: 'one transaction: "get a" "put b 1"; without operations, read them from standard input',
    options: ['hex', 'limit'],
    readsInputAt: 0,
    run: transaction,
  },
  shell: {
    words: '',
    wordsMin: 0,
    wordsMax: 0,
    help: 'type operations and transactions',
    options: ['hex', 'limit'],
    readsInputAt: 0,
    run: shell,
  },
  export: {
    words: '[file]',
    wordsMin: 0,
    wordsMax: 1,
    help: 'write all data to a file, or continue such a file',
    options: ['hex', 'prefix'],
    run: exportEntries,
  },
  import: {
    words: '[file]',
    wordsMin: 0,
    wordsMax: 1,
    help: 'write the entries of an export into the cluster',
    isWrite: true,
    options: ['skip'],
    readsInputAt: 0,
    run: importEntries,
  },
};

export const operations = Object.fromEntries(
  Object.entries(OPERATIONS).map(([name, { words, help }]) => [`${name} ${words}`.trim(), help]),
);

function findOperation(name = ''): Operation | undefined {
  return Object.hasOwn(OPERATIONS, name) ? OPERATIONS[name] : undefined;
}

/** Refuses an option that the operation does not list. An unknown operation gets its own message later. */
function listedRule(option: OperationOption, [name]: readonly string[]): string | false {
  if (findOperation(name)?.options.includes(option) !== false) return false;
  const users = Object.keys(OPERATIONS).filter((user) => OPERATIONS[user]!.options.includes(option));
  return `on kv ${name}. It is an option of ${users.join(', ')}`;
}

/** Sends requests to the cluster. Returns `failed` if an operation failed or its outcome is unknown. */
async function kv(words: readonly string[], flags: KvFlags): Promise<ExitCode> {
  const [name = '', ...rest] = words;
  const operation = findOperation(name);
  if (operation === undefined)
    throw new UsageError(`${name === '' ? '' : `Unknown operation '${name}'.\n\n`}${usage()}`);
  if (rest.length < operation.wordsMin || rest.length > operation.wordsMax)
    throw new UsageError(`Usage: npx typekv kv ${name} ${operation.words}`);
  // Most operations end sooner than the thread of the status line would start. The line must not disturb typing.
  if (operation.readsInputAt !== rest.length || !isatty(0))
    setTimeout(() => showRunning(`kv ${name}`), QUICK_MS).unref();
  const times = timesOf(operation, flags);
  let cluster: ClusterClient | undefined;
  try {
    cluster = await connectCommand(flags, times.timeoutMs);
    return await operation.run(cluster, rest, flags, times);
  } catch (error) {
    if (error instanceof RequestRefused) return complain(`Refused, and nothing was changed: ${error.message}.`);
    if (error instanceof UsageError && isFailedRequest(error.cause)) return complain(error.message);
    throw error;
  } finally {
    cluster?.close();
  }
}

/** A cluster that cannot be reached fails the request. A missing cluster or file is a mistake of the command line. */
function isFailedRequest(cause: unknown): boolean {
  return cause instanceof NotRunning ? !cause.isMissing : cause instanceof Unreachable;
}

/**
 * The timeouts of an operation. A write is never retried, so its one attempt gets the whole timeout. A read gives up
 * each attempt sooner, and retries at another store.
 */
function timesOf({ isWrite = false }: Operation, { timeout = TIMEOUT_SECONDS }: KvFlags): Required<CallTimes> {
  const timeoutMs = timeout * 1_000;
  return { timeoutMs, tryTimeoutMs: isWrite ? timeoutMs : Math.max(READ_TRY_MS_MIN, timeoutMs / READ_TRIES) };
}

/**
 * The timeout of a read is divided among this many attempts. So a longer timeout also gives a large read more time per
 * attempt.
 */
const READ_TRIES = 4;
const READ_TRY_MS_MIN = 1_000;

function usage(): string {
  const lines = Object.entries(OPERATIONS).flatMap(([name, { words, help }]) =>
    wrap(help, 55).map((line, i) => `  ${(i === 0 ? `${name} ${words}` : '').padEnd(22)} ${line}`),
  );
  return `Usage: npx typekv kv OPERATION\n${lines.join('\n')}\nOptions: npx typekv kv --help`;
}
