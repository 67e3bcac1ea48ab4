import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { freePorts } from '#server/supervisor/free-ports';
import { SqlClient } from '#sql/protocol/sql-client';

/** The settings in which MariaDB's defaults differ from TypeKV's, and those that make it fast. */
const SETTINGS = [
  '--character-set-server=utf8mb4',
  '--collation-server=utf8mb4_uca1400_nopad_ai_ci',
  '--default-time-zone=+00:00',
  '--innodb-flush-log-at-trx-commit=0',
  '--innodb-log-file-size=8M',
  '--debug-no-sync',
];

const START_MS_MAX = 30_000;

/** Runs `work` with a new MariaDB server on loopback, whose data are in a temporary directory. */
export async function withMariaDb<Result>(work: (port: number) => Promise<Result>): Promise<Result> {
  const directory = mkdtempSync(join(tmpdir(), 'typekv-mariadb-'));
  try {
    const common = ['--no-defaults', `--datadir=${join(directory, 'data')}`, `--user=${userInfo().username}`];
    install([...common, ...SETTINGS]);
    const port = await freePorts(1);
    const address = [`--port=${port}`, '--bind-address=127.0.0.1', `--socket=${join(directory, 'socket')}`];
    const server = spawn('mariadbd', [...common, ...SETTINGS, ...address], { stdio: 'ignore', env: ENVIRONMENT });
    const ended = once(server, 'close');
    try {
      await untilAnswering(port);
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

function install(options: readonly string[]): void {
  const words = [...options, '--auth-root-authentication-method=normal'];
  try {
    execFileSync('mariadb-install-db', words, { stdio: 'pipe', env: ENVIRONMENT });
  } catch (cause) {
    throw new Error("MariaDB cannot be set up. Is Debian's package mariadb-server installed?", { cause });
  }
}

async function untilAnswering(port: number): Promise<void> {
  for (const deadline = performance.now() + START_MS_MAX; performance.now() < deadline; await sleep(100)) {
    const client = await SqlClient.connect(port).catch(() => undefined);
    if (client !== undefined) return client.close();
  }
  throw new Error(`MariaDB does not answer after ${START_MS_MAX / 1_000} s`);
}
