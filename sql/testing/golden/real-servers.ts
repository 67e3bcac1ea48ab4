/** Starts MariaDB or MySQL, so that their answers can be recorded or compared with those of TypeKV. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { freePorts } from '#server/supervisor/free-ports';
import { SqlClient } from '#sql/protocol/sql-client';

export interface RealServer {
  readonly name: string;
  /** The name that this server has for TypeKV's default collation. */
  readonly collation: string;
  readonly program: string;
  /** The command that creates the data directory, and lets root in without a password. */
  readonly install: readonly [program: string, option: string];
  readonly source: string;
  /** The settings that only this server needs to have TypeKV's defaults, or to be fast. */
  readonly settings: readonly string[];
}

export const MARIADB: RealServer = {
  name: 'MariaDB',
  collation: 'utf8mb4_uca1400_nopad_ai_ci',
  program: 'mariadbd',
  install: ['mariadb-install-db', '--auth-root-authentication-method=normal'],
  source: "Debian's package mariadb-server",
  settings: ['--innodb-log-file-size=8M', '--debug-no-sync'],
};

export const MYSQL: RealServer = {
  name: 'MySQL',
  collation: 'utf8mb4_0900_ai_ci',
  program: 'mysqld',
  install: ['mysqld', '--initialize-insecure'],
  source: "conda-forge's package mysql-server 8.4",
  settings: [
    '--sql-mode=STRICT_TRANS_TABLES,ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION,TIME_TRUNCATE_FRACTIONAL',
    '--innodb-redo-log-capacity=8M',
    '--innodb-flush-method=nosync',
    '--skip-log-bin',
    // The X Protocol would listen on all addresses.
    '--loose-mysqlx=OFF',
  ],
};

const SETTINGS = ['--character-set-server=utf8mb4', '--default-time-zone=+00:00', '--innodb-flush-log-at-trx-commit=0'];

const START_MS_MAX = 30_000;

/** Runs `work` with a new server on loopback, whose data are in a temporary directory. */
export async function withRealServer<Result>(
  real: RealServer,
  work: (port: number) => Promise<Result>,
): Promise<Result> {
  const directory = mkdtempSync(join(tmpdir(), `typekv-${real.program}-`));
  try {
    const options = [
      '--no-defaults',
      `--datadir=${join(directory, 'data')}`,
      `--user=${userInfo().username}`,
      `--collation-server=${real.collation}`,
      ...SETTINGS,
      ...real.settings,
    ];
    install(real, options);
    const port = await freePorts(1);
    const address = [`--port=${port}`, '--bind-address=127.0.0.1', `--socket=${join(directory, 'socket')}`];
    const server = spawn(real.program, [...options, ...address], { stdio: 'ignore', env: ENVIRONMENT });
    const ended = once(server, 'close');
    try {
      await untilAnswering(real, port);
      return await work(port);
    } finally {
      server.kill('SIGKILL');
      await ended;
    }
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Debian installs the server in a folder that only root has in its path. */
const ENVIRONMENT = { ...process.env, PATH: `${process.env['PATH']}:/usr/sbin` };

function install({ name, source, install: [program, option] }: RealServer, options: readonly string[]): void {
  try {
    execFileSync(program, [...options, option], { stdio: 'pipe', env: ENVIRONMENT });
  } catch (cause) {
    throw new Error(`${name} cannot be set up. Is ${program} from ${source} the first one in PATH?`, { cause });
  }
}

async function untilAnswering({ name }: RealServer, port: number): Promise<void> {
  for (const deadline = performance.now() + START_MS_MAX; performance.now() < deadline; await sleep(100)) {
    const client = await SqlClient.connect(port).catch(() => undefined);
    if (client !== undefined) return client.close();
  }
  throw new Error(`${name} does not answer after ${START_MS_MAX / 1_000} s`);
}
