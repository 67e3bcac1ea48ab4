import { join } from 'node:path';

import { type Command, Option } from 'commander';

import type { Action } from '#cli/commands';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { type OptionRules, always } from '#cli/option-rules';
import { solutionOption } from '#cli/options';
import { print, printError, printUnwrapped } from '#cli/print';
import { warnAboutEncodings } from '#cli/warn-about-encodings';
import type { RawNode } from '#cluster/raw-node';
import { EDITION } from '#grader/catalogue/course';
import { PROJECT_ROOT } from '#grader/root';
import { findSolution } from '#grader/run/plan/solution';
import { UsageError } from '#grader/usage-error';
import { ModuleLoader } from '#harness/workers/loader/module-loader';
import type { Engine } from '#kit/engine';
import { MemEngine } from '#kit/engines/mem-engine';
import { gradeHint } from '#operations/cluster/code-hints';
import { ENGINE_KINDS, type EngineKind, findEngine, loadEngine } from '#operations/engine/engine-code';
import { allowOtherUsersOption, temporarySecretFolder } from '#operations/other-users';
import { ensureLocalToken } from '#server/directory/local-token';
import { isLoopback, readToken } from '#server/directory/security-files';
import { parseListenAddress } from '#server/grpc/listen-address';
import { keepDataPrivate } from '#server/engines/private-data';
import { startServer } from '#server/grpc/serve/serve';
import { withRemedy } from '#server/leveldb/level-error';
import { failureOf } from '#server/store-process/store-messages';
import { ClusterError } from '#server/system/cluster-error';
import { USER_GATE } from '#server/system/user-gate';
import { problemKind } from '#server/supervisor/start-failures';

interface ServeFlags {
  readonly engine: 'mem' | EngineKind;
  readonly dir: string;
  readonly listen: string;
  readonly allowOtherUsers?: boolean;
  readonly solution: string;
}

export function define(command: Command): Action {
  command
    .addOption(
      new Option('--engine <level|lab7a|mem>', 'on disk in LevelDB, on disk in the engine of lab7a, or only in memory')
        .choices([...ENGINE_KINDS, 'mem'])
        .default('level'),
    )
    .option('--dir <dir>', 'where the data are stored; it is created if it does not exist', '.serve')
    .option('--listen <host:port>', 'address to listen on; port 0 selects any free port', '127.0.0.1:20160')
    .addOption(allowOtherUsersOption())
    .addOption(solutionOption('labs'));
  return serve;
}

export const optionRules: OptionRules<ServeFlags> = {
  ...always('engine', 'listen', 'allowOtherUsers', 'solution'),
  dir: ({ engine }) => engine === 'mem' && 'with --engine mem, which keeps the data in memory',
};

/** Serves lab1 over gRPC until the process is told to stop, or its data are damaged. */
async function serve(flags: ServeFlags): Promise<ExitCode> {
  const { listen, allowOtherUsers = false } = flags;
  if (!allowOtherUsers) requireLoopback(listen);
  let damaged!: (error: Error) => void;
  const damage = new Promise<Error>((resolve) => (damaged = resolve));
  const node = makeNode(flags, makeEngine(flags, damaged));
  if (flags.engine !== 'mem') keepDataPrivate(flags.dir);
  try {
    await node.start();
  } catch (error) {
    const { code, message, name, stack = message } = failureOf(error);
    if (code === 'DiskError') throw new UsageError(`--dir ${flags.dir}: ${withRemedy(message)}`);
    if (flags.solution === 'reference' || problemKind({ code, message, name, stack }) !== 'crashed') throw error;
    for (const line of [`The server cannot start: ${stack}`, gradeHint(flags.solution)]) printError(line);
    return EXIT.failed;
  }
  const login = (await USER_GATE.needsToken(flags)) ? prepareToken(flags) : undefined;
  const security = login && { token: login.token };
  const server = await startServer({ listen, allowOtherUsers, security, handlers: node }).catch((error: Error) => {
    throw new UsageError(`--listen ${listen}: ${error.message}`);
  });
  const where = flags.engine === 'mem' ? 'in memory, lost when the server stops' : `on disk in ${flags.dir}`;
  print(
    `TypeKV serves raw requests on ${server.address} (service tinykvpb.TinyKv; data ${where}). Press Ctrl-C to stop.`,
  );
  if (login !== undefined)
    printUnwrapped(`Each call needs the metadata "authorization: Bearer TOKEN", with the token in ${login.file}`);
  const signal = new Promise<string>((resolve) => process.once('SIGINT', resolve).once('SIGTERM', resolve));
  const reason = await Promise.race([signal, damage]);
  await server.stop();
  await node.stop();
  if (typeof reason !== 'string') {
    printError(`The server has stopped: ${reason.message}. Restore the folder from a backup, or use another --dir.`);
    return EXIT.failed;
  }
  print('Stopped.');
  return EXIT.pass;
}

function prepareToken({ engine, dir }: ServeFlags): { readonly file: string; readonly token: string } {
  try {
    const file = ensureLocalToken(engine === 'mem' ? temporarySecretFolder() : dir);
    return { file, token: readToken(file) };
  } catch (error) {
    throw error instanceof ClusterError ? new UsageError(error.message) : error;
  }
}

/** `serve` has no TLS to protect a token, and no system can tell it the user of a connection from another machine. */
function requireLoopback(listen: string): void {
  let host: string;
  try {
    ({ host } = parseListenAddress(listen));
  } catch (error) {
    throw new UsageError(`--listen ${listen}: ${(error as Error).message}`);
  }
  if (isLoopback(host)) return;
  throw new UsageError(
    `--listen ${listen}: other machines can reach this address, and serve has no TLS. Listen on 127.0.0.1, ` +
      'or add --allow-other-users to let everybody who reaches the port read and write the data.',
  );
}

function makeNode(flags: ServeFlags, engine: Engine): RawNode {
  const lab1 = join(findSolution(flags.solution, EDITION).folder, 'lab1');
  warnAboutEncodings({ lab1 });
  const loader = new ModuleLoader({
    root: PROJECT_ROOT,
    parts: new Map([['lab1', lab1]]),
    requireShared: require,
  });
  const scope = loader.instance({
    forbidden: () => undefined,
    output: printUnwrapped,
  });
  return new (scope.load('#cluster/raw-node').RawNode)(engine);
}

function makeEngine({ engine, dir, solution }: ServeFlags, damaged: (error: Error) => void): Engine {
  if (engine === 'mem') return new MemEngine();
  return loadEngine(findEngine({ engine, solution }), printUnwrapped).make({ directory: dir, damaged });
}
