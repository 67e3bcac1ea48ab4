/** Helpers for tests of a system that does not tell who connects. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { bytesOf } from '#kit/bytes';
import { GrpcRawClient } from '#server/grpc/client/grpc-raw-client';
import { callCluster } from '#server/supervisor/control-client';
import { SqlClient } from '#sql/protocol/sql-client';
import { CheckoutProgram } from '#tools/release/checkout-program';

/** A folder in which the commands run on such a system. */
export class UnknownUsers {
  readonly folder = mkdtempSync(join(tmpdir(), 'typekv-unknown-users-'));
  readonly typekv = new CheckoutProgram(PROJECT_ROOT, this.folder);

  constructor() {
    const preload = JSON.stringify(join(__dirname, 'without-socket-table.js'));
    process.env = { ...process.env, NODE_OPTIONS: `--require ${preload}` };
  }

  /** @param directories those in which a cluster may run */
  async remove(...directories: string[]): Promise<void> {
    await this.typekv.stop();
    for (const directory of directories) await callCluster(join(this.folder, directory), 'POST', '/stop');
    rmSync(this.folder, { recursive: true });
  }
}

/** @returns `answered`, or the message of the error */
export async function tryGet(port: number, token?: string): Promise<string> {
  const client = new GrpcRawClient(`127.0.0.1:${port}`, undefined, token === undefined ? undefined : { token });
  return outcome(client.get({ key: bytesOf('key') }).finally(() => client.close()));
}

/** @returns `answered`, or the message of the error */
export function tryLogin(port: number, password?: string): Promise<string> {
  return outcome(SqlClient.connect(port, { password }).then((client) => client.close()));
}

function outcome(attempt: Promise<unknown>): Promise<string> {
  return attempt.then(
    () => 'answered',
    (error: Error) => error.message,
  );
}
