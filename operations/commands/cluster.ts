import { type Command, Option } from 'commander';

import { ACTIONS, runAction } from '#operations/cluster/actions';
import { ClusterSession, type ClusterFlags } from '#operations/cluster/cluster-session';
import { DEFAULT_DIRECTORY } from '#operations/cluster/describe-diagnosis';
import { startDetached } from '#operations/cluster/detached';
import { needsCode } from '#operations/cluster/recover';
import { ENGINE_KINDS, engineOfCluster } from '#operations/engine/engine-code';
import { clusterIn, localTokenFor } from '#server/connect/find-cluster';
import { ClusterError } from '#server/system/cluster-error';
import { USER_GATE } from '#server/system/user-gate';
import { allowOtherUsersOption, WITH_TOKEN } from '#operations/other-users';
import { LOG_FORMATS, LOG_LEVELS } from '#server/store-process/log/store-log';
import { joinCluster } from '#server/supervisor/join-cluster';
import { RAFT_KINDS } from '#cluster/profiles';
import type { Action } from '#cli/commands';
import type { ExitCode } from '#cli/exit-codes';
import { type OptionRules, always, givenOptions, sameRule } from '#cli/option-rules';
import { assumeOption, byteSize, port, positiveInteger, repeatable, solutionOption } from '#cli/options';
import { UsageError } from '#grader/usage-error';

interface Flags extends ClusterFlags {
  readonly detach?: boolean;
  readonly json?: boolean;
  readonly with?: readonly string[];
  readonly yes?: boolean;
}

export function define(command: Command): Action {
  command
    .argument('[action]', `${ACTION_NAMES}. Without an action, start a cluster`)
    .argument('[store]', 'the id of a store; with join: the address of a store of the cluster')
    .addOption(
      new Option('--stores <n>', 'number of stores (default: as in the directory, or 3)').argParser(positiveInteger),
    )
    .option('--directory <dir>', 'where the data are stored; it is created if it does not exist', '.cluster')
    .addOption(
      new Option(
        '--base-port <n>',
        'port of store 1; the other stores use the following ports (default: as last time, or 20160)',
      ).argParser(port),
    )
    .addOption(solutionOption('labs'))
    .addOption(assumeOption())
    .addOption(
      new Option(
        '--engine <level|lab7a>',
        'LevelDB, or the engine of lab7a (default: as in the directory, or level)',
      ).choices(ENGINE_KINDS),
    )
    .addOption(
      new Option('--replicas <n>', 'number of replicas of each region (default: as last time, or 3)').argParser(
        positiveInteger,
      ),
    )
    .addOption(
      new Option(
        '--region-size <size>',
        'a larger region is split: 500KiB, 64MiB (default: as last time, or 96MiB)',
      ).argParser(byteSize),
    )
    .addOption(
      new Option(
        '--raft <kind>',
        'production, read-index: with pre-votes, ReadIndex, learners and joint changes; ' +
          'trust-clocks: also with leases, which are faster, but give stale reads and timestamps if a machine is ' +
          'suspended or the speeds of the clocks differ by over 1 %; ' +
          'basic: the Raft of the paper (default: production, as far as the solution has it)',
      ).choices(RAFT_KINDS),
    )
    .addOption(
      new Option(
        '--status-port <n>',
        'port of the status page and the metrics, which other users may then read (default: any free port)',
      ).argParser(port),
    )
    .option('--listen <address>', 'where store 1 listens: host or host:port (default: as last time, or 127.0.0.1)')
    .option('--advertise <address>', 'where other machines reach store 1, if it is another address')
    .option('--ca <file>', 'the certificate of the authority that signs those of the stores (default: as last time)')
    .option('--cert <file>', 'the certificate of the stores of this machine (default: as last time)')
    .option('--key <file>', 'the private key of --cert')
    .option('--token-file <file>', 'a file with the token that stores and clients share (default: as last time)')
    .addOption(allowOtherUsersOption())
    .addOption(
      new Option('--log-level <level>', 'the least important events in the logs of the stores')
        .choices(LOG_LEVELS)
        .default('info'),
    )
    .addOption(
      new Option('--log-format <format>', 'text for people, JSON for programs').choices(LOG_FORMATS).default('text'),
    )
    .option('--detach', 'run in the background; return when the cluster is up')
    .option('--json', 'with status: print JSON')
    .option(
      '--yes',
      'with recover: accept the risks without a question. Without a terminal, the answer is otherwise no',
    )
    .addOption(
      repeatable<readonly string[]>(
        '--with <dir>',
        "with recover: a copy of another machine's directory",
        (directory, before = []) => [...before, directory],
      ),
    );
  return (action: string | undefined, store: string | undefined, flags: Flags) => run(command, action, store, flags);
}

export const optionRules: OptionRules<Omit<Flags, 'sharedTokenFile'>> = {
  ...always('directory'),
  ...sameRule(['engine', 'regionSize', 'raft', 'statusPort', 'logLevel', 'logFormat', 'detach'], onlyAtStart),
  ...sameRule(['listen', 'advertise', 'ca', 'cert', 'key', 'tokenFile'], onlyAtStart),
  ...sameRule(['solution', 'assume'], onlyWithCode),
  ...sameRule(['stores', 'replicas'], onlyWithoutJoin),
  basePort: basePortRule,
  allowOtherUsers: (flags, words) => onlyAtStart(flags, words) || (hasTls(flags) && WITH_TOKEN),
  json: (_, [name]) => name !== 'status' && 'without the action status',
  ...sameRule(['with', 'yes'], (_: Flags, [name]) => name !== 'recover' && 'without the action recover'),
};

export const operations = {
  'join <address>': 'start a store that joins a cluster on other machines',
  ...Object.fromEntries(
    Object.entries(ACTIONS).map(([name, { takesStore, help }]) => [takesStore === true ? `${name} <id>` : name, help]),
  ),
};

const ACTION_NAMES = ['join', ...Object.keys(ACTIONS)].join(', ');

function findAction(name = ''): (typeof ACTIONS)[string] | undefined {
  return Object.hasOwn(ACTIONS, name) ? ACTIONS[name] : undefined;
}

/** The rule for the options with which stores start. */
function onlyAtStart(_: Flags, [name]: readonly string[]): string | false {
  return findAction(name) !== undefined && `on cluster ${name}. It is an option for the start of a cluster`;
}

/** The rule for the options that select the code. */
function onlyWithCode(flags: Flags, words: readonly string[]): string | false {
  return !(words[0] === 'recover' && needsCode(flags)) && onlyAtStart(flags, words);
}

/** The rule for the cluster-wide options. */
function onlyWithoutJoin(flags: Flags, words: readonly string[]): string | false {
  return words[0] === 'join'
    ? 'on cluster join. A joining store gets the value from the cluster'
    : onlyAtStart(flags, words);
}

function basePortRule(flags: Flags, words: readonly string[]): string | false {
  const [, listenPort] = /:(\d+)$/.exec(flags.listen ?? '') ?? [];
  const isReplaced = listenPort !== undefined && Number(listenPort) !== flags.basePort;
  return onlyAtStart(flags, words) || (isReplaced && `with --listen ${flags.listen}, which has a port`);
}

/** Whether the stores will have TLS, by the command line or as in the last start. */
function hasTls({ ca, cert, key, directory }: Flags): boolean {
  return (ca ?? cert ?? key ?? clusterIn(directory)?.network?.security) !== undefined;
}

/**
 * Without TLS, `--token-file` names the token that the directories of a cluster share. For a single directory that
 * needs none, the flags stay as they are, so that the start asks for the missing files of TLS.
 */
async function withSharedToken(flags: Flags, at?: string): Promise<Flags> {
  if (hasTls(flags)) return flags;
  const { tokenFile, ...others } = flags;
  if (at !== undefined)
    return { ...others, sharedTokenFile: localTokenFor(at, { directory: DEFAULT_DIRECTORY, tokenFile }) };
  const isUsed = clusterIn(flags.directory)?.network?.others.size || (await USER_GATE.needsToken(flags));
  return isUsed ? { ...others, sharedTokenFile: tokenFile } : flags;
}

async function run(
  command: Command,
  name: string | undefined,
  store: string | undefined,
  flags: Flags,
): Promise<ExitCode> {
  if (name === undefined) {
    if (flags.detach) return startDetached(flags.directory, detachedWords(command));
    return new ClusterSession(await withSharedToken(flags)).run();
  }
  if (name === 'join') return join(command, store, flags);
  const action = findAction(name);
  if (action === undefined) throw new UsageError(`Unknown action '${name}'. Available actions: ${ACTION_NAMES}.`);
  const isId = store !== undefined && /^[1-9]\d{0,8}$/.test(store);
  if (action.takesStore ? !isId : store !== undefined)
    throw new UsageError(`Usage: npx typekv cluster ${name}${action.takesStore ? ' <store>, for example 2' : ''}`);
  return runAction(action, flags, Number(store));
}

/** Starts a store that joins a cluster on other machines. */
async function join(command: Command, at: string | undefined, flags: Flags): Promise<ExitCode> {
  if (at === undefined)
    throw new UsageError('Usage: npx typekv cluster join <address of a store>, for example 10.0.0.1:20160');
  // Refuse an unusable engine before the cluster hears of the new store.
  engineOfCluster(flags.directory, flags);
  if (flags.detach) return startDetached(flags.directory, detachedWords(command));
  let joining: Flags;
  try {
    joining = await withSharedToken(flags, at);
    await joinCluster(at, {
      ...joining,
      security: joining,
      ...(flags.regionSize !== undefined && { regionMaxBytes: flags.regionSize }),
    });
  } catch (error) {
    throw error instanceof ClusterError ? new UsageError(error.message) : error;
  }
  return new ClusterSession(joining).run();
}

/** The command line of the process in the background: the user's, without `--detach`. */
function detachedWords(command: Command): string[] {
  const options = givenOptions(command).filter(({ long }) => long !== '--detach');
  const words = options.map((option) =>
    option.required ? `${option.long}=${command.getOptionValue(option.attributeName())}` : option.long!,
  );
  return [...command.args, ...words];
}
