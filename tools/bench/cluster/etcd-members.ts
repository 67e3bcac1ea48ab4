import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { ENVIRONMENT } from '#tools/bench/programs';

import { EtcdDatabase } from './etcd-database';

/** The ports that a member listens on: one for clients, one for the other members. */
export const PORTS_PER_MEMBER = 2;

/** Members of etcd as processes on this machine, with etcd's defaults: each write is synced by a majority. */
export class EtcdMembers {
  private readonly processes: ChildProcess[];
  private readonly ended: Promise<unknown>[];
  private readonly members: readonly EtcdDatabase[];

  constructor(directory: string, members: number, basePort: number) {
    const ids = Array.from({ length: members }, (_, i) => i);
    const address = (id: number, port: number): string => `127.0.0.1:${basePort + id * PORTS_PER_MEMBER + port}`;
    const cluster = ids.map((id) => `member-${id}=http://${address(id, 1)}`).join(',');
    this.processes = ids.map((id) => {
      const [clients, peers] = [`http://${address(id, 0)}`, `http://${address(id, 1)}`];
      const flags = {
        name: `member-${id}`,
        'data-dir': join(directory, `etcd-${id}`),
        'listen-client-urls': clients,
        'advertise-client-urls': clients,
        'listen-peer-urls': peers,
        'initial-advertise-peer-urls': peers,
        'initial-cluster': cluster,
      };
      const words = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
      return spawn('etcd', words, { stdio: 'ignore', env: ENVIRONMENT });
    });
    // Unlike stores, etcd does not exit with its parent, so kill it on exit.
    process.on('exit', this.kill);
    // A process that cannot be started emits only `error`, so that counts as its end, too.
    this.ended = this.processes.map(
      (member) => new Promise((resolve) => member.on('exit', resolve).on('error', resolve)),
    );
    this.members = ids.map((id) => new EtcdDatabase(address(id, 0)));
  }

  /**
   * A client of the leading member, which is the only member that the benchmark calls.
   * @throws Error if a member has exited
   */
  async leader(): Promise<EtcdDatabase> {
    let hasEnded = false;
    void Promise.race(this.ended).then(() => (hasEnded = true));
    while (!hasEnded) {
      for (const member of this.members) if (await member.leads()) return member;
      await sleep(100);
    }
    throw new Error('a member of etcd has ended. Does etcd start on this machine?');
  }

  /** Completes when all processes have ended. */
  async stop(): Promise<void> {
    for (const member of this.members) member.close();
    this.kill();
    await Promise.all(this.ended);
    process.off('exit', this.kill);
  }

  /** Kills all members. A clean shutdown is unnecessary, because their data is deleted. */
  private readonly kill = (): void => {
    for (const member of this.processes) member.kill('SIGKILL');
  };
}
