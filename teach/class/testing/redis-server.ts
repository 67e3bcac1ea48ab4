import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { createConnection } from 'node:net';
import { tmpdir } from 'node:os';

import { freePorts } from '#server/supervisor/free-ports';

/** Whether Debian's `redis-server` is installed. */
export function hasRedis(): boolean {
  const isInstalled = spawnSync('redis-server', ['--version']).status === 0;
  // Print the reason, because jest does not show why a test was skipped.
  if (!isInstalled) process.stderr.write('Skipped the tests of the shared queue: install redis-server (Debian).\n');
  return isInstalled;
}

/** A Redis server for one test, without persistence. */
export class RedisServer {
  private constructor(
    readonly url: string,
    private readonly server: ChildProcess,
  ) {}

  static async start(): Promise<RedisServer> {
    const port = await freePorts(1);
    const settings = { port: String(port), bind: '127.0.0.1', save: '', appendonly: 'no', dir: tmpdir() };
    const words = Object.entries(settings).flatMap(([name, value]) => [`--${name}`, value]);
    const server = spawn('redis-server', words, { stdio: 'ignore' });
    while (!(await accepts(port))) await new Promise((resolve) => setTimeout(resolve, 50));
    return new RedisServer(`redis://127.0.0.1:${port}`, server);
  }

  stop(): void {
    this.server.kill('SIGKILL');
  }
}

function accepts(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createConnection({ port, host: '127.0.0.1' });
    socket.on('connect', () => resolve(true)).on('error', () => resolve(false));
    socket.on('connect', () => socket.destroy());
  });
}
