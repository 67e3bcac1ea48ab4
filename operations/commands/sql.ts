import { type Command, Option } from 'commander';

import { formatListenAddress, tryToListen } from '#server/grpc/listen-address';
import { ProcessRuntime } from '#server/system/process-runtime';
import { THIS_SYSTEM } from '#server/system/system';
import { tuneForServing } from '#server/system/tune-v8';
import { USER_GATE } from '#server/system/user-gate';
import { GaveUp } from '#server/system/waiting';
import { isLoopback } from '#server/directory/security-files';
import { shellCommand } from '#grader/shell-command';
import { UsageError } from '#grader/usage-error';
import { VERSION } from '#grader/version';
import { SqlError } from '#kit/sql/errors';
import { Unavailable } from '#kit/unavailable';
import { untilNoOldServer } from '#sql/catalogue/old-servers';
import type { Action } from '#cli/commands';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { type OptionRule, type OptionRules, always } from '#cli/option-rules';
import { PLACE_RULES, addPlaceOptions } from '#operations/cluster-place';
import { allowOtherUsersOption, WITH_TOKEN } from '#operations/other-users';
import { clientHint, SEE_STATUS } from '#operations/cluster/code-hints';
import { port, workingSolutionOption } from '#cli/options';
import { print, printError, printErrorUnwrapped, printUnwrapped } from '#cli/print';
import { type SqlFlags, openCluster, openMemory } from '#operations/sql/open-data';
import { localLogin, protectionOf } from '#operations/sql/protection';
import { loadSqlCode } from '#operations/sql/sql-code';
import { waitFor } from '#cli/progress/waits';

export function define(command: Command): Action {
  addPlaceOptions(command)
    .addOption(new Option('--port <n>', 'the port for clients').argParser(port).default(4000))
    .option(
      '--listen <host>',
      'the address for clients; from other machines, they need TLS and a password',
      '127.0.0.1',
    )
    .addOption(
      new Option('--ca <file>', 'the certificate of the authority that signs those of the cluster').env('TYPEKV_CA'),
    )
    .option(
      '--cert <file>',
      'the certificate of this server. Clients then need TLS, even on loopback (default: none on loopback, ' +
        'otherwise that of the cluster)',
    )
    .option('--key <file>', 'the private key of --cert')
    .addOption(
      new Option(
        '--token-file <file>',
        'a file with the token of the cluster, which is the password of all users, even on loopback',
      ).env('TYPEKV_TOKEN_FILE'),
    )
    .addOption(allowOtherUsersOption())
    .option('--memory', 'use no cluster: keep the data in memory, and lose them when the server stops')
    .addOption(workingSolutionOption('lab6b', 'whose lab6 to run, and whose lab4 with --memory'));
  return serve;
}

export const optionRules: OptionRules<SqlFlags> = {
  directory: withCluster(PLACE_RULES.directory),
  address: withCluster(PLACE_RULES.address),
  // The token is the password, even if the cluster has no TLS.
  ...always('ca', 'tokenFile', 'port', 'listen', 'memory', 'solution'),
  allowOtherUsers: ({ tokenFile }) => tokenFile !== undefined && WITH_TOKEN,
  cert: ({ key }) => key === undefined && 'without --key',
  key: ({ cert }) => cert === undefined && 'without --cert',
};

function withCluster(rule: OptionRule<SqlFlags>): OptionRule<SqlFlags> {
  return (flags, words) => (flags.memory === true ? 'with --memory, which uses no cluster' : rule(flags, words));
}

/** How long a stop waits for the cluster, in milliseconds. */
const STOP_MS = 10_000;

/** Serves MySQL clients until the process is told to stop. */
async function serve(flags: SqlFlags): Promise<ExitCode> {
  tuneForServing();
  const code = loadSqlCode(flags.solution, printErrorUnwrapped);
  const listen = { host: flags.listen, port: flags.port };
  const address = formatListenAddress(listen);
  await tryToListen(listen).catch((error: Error) => {
    throw new UsageError(error.message);
  });
  const runtime = new ProcessRuntime((error) => printError(`sql: ${String(error)}`));
  const data = await (flags.memory === true ? openMemory(flags.solution, runtime, code) : openCluster(flags));
  const { password: token, identity } = protectionOf(flags, data.security);
  if (token !== undefined && flags.allowOtherUsers === true) {
    data.close();
    // The token comes from the cluster's directory, so the option's rule could not know it.
    throw new UsageError(`--allow-other-users has no effect ${WITH_TOKEN}.`);
  }
  const needsLogin = token === undefined && (await USER_GATE.needsToken(flags));
  const login = needsLogin
    ? localLogin(data.security, flags.address === undefined ? flags.directory : undefined)
    : undefined;
  const password = token ?? login?.password;
  const checksUsers = password === undefined && flags.allowOtherUsers !== true;
  const server = new code.SqlServer({
    ...data,
    runtime,
    release: VERSION,
    now: Date.now,
    log: printErrorUnwrapped,
    connectionsMax: () => THIS_SYSTEM.connectionsMax(),
    ...(checksUsers && { checkPeer: (socket) => USER_GATE.check(socket) }),
    ...(isLoopback(flags.listen) && { canPeerReceive: (socket) => USER_GATE.canPeerReceive(socket) }),
    ...(password && { password }),
    ...(identity && { identity }),
  });
  const starting = { what: 'the cluster to send the schema' };
  const advice = [SEE_STATUS, ...clientHint(flags)].join('\n');
  const started = untilNoOldServer({ client: data.client, runtime }).then(() => server.start(listen));
  await waitFor(started, () => starting, { say: printError, advice }).catch((error: Error) => {
    if (error instanceof GaveUp) throw new UsageError(error.message);
    if (error instanceof Unavailable) throw new UsageError(`The server cannot start: ${error.message}. ${advice}`);
    throw error instanceof SqlError ? new UsageError(`${error.message}.`) : error;
  });
  print(`TypeKV serves SQL on ${address}: ${data.description}.`);
  const fromReference = [...(data.fromReference ?? []), ...code.fromReference];
  if (fromReference.length > 0)
    print(`Your solution has no ${fromReference.join(', ')} yet: this code is the reference's.`);
  // The clients accept this option only as their first one.
  const first = login === undefined ? '' : ` ${shellCommand([`--defaults-extra-file=${login.file}`])}`;
  const last = `${token === undefined ? '' : ' -p'}${identity === undefined ? '' : ' --ssl'}`;
  if (login !== undefined)
    printUnwrapped(`This system does not tell who connects, so clients need the password in ${login.file}`);
  printUnwrapped(
    `Connect with: mariadb${first} -h ${flags.listen} -P ${flags.port} -u root${last}. Press Ctrl-C to stop.`,
  );
  await new Promise((resolve) => process.once('SIGINT', resolve).once('SIGTERM', resolve));
  const stopping = { what: "the cluster to take back this server's lease of the schema" };
  const options = { say: printError, patienceMs: STOP_MS, advice: 'Another SQL server will end the lease.' };
  await waitFor(server.stop(), () => stopping, options).catch((error: Error) => printError(error.message));
  data.close();
  print('Stopped.');
  return EXIT.pass;
}
