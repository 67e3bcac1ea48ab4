import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createConnection } from 'node:net';
import { tmpdir } from 'node:os';

import { needing } from '#harness/testing/missing-programs';
import { freePorts } from '#server/supervisor/free-ports';

/** jest's `test` and `describe`, for tests that need `redis-server`. */
export function withRedis(): ReturnType<typeof needing> {
  return needing('redis-server (Debian: redis-server)', spawnSync('redis-server', ['--version']).status === 0);
}

/** A Redis server for one test, without persistence. */
export class RedisServer {
  private constructor(
    readonly url: string,
    private readonly server: ChildProcess,
  ) {}

  /** @param url the address of an earlier server, to start again without data */
  static async start(url?: string): Promise<RedisServer> {
    const port = url === undefined ? await freePorts(1) : Number(new URL(url).port);
    const settings = { port: String(port), bind: '127.0.0.1', save: '', appendonly: 'no', dir: tmpdir() };
    const words = Object.entries(settings).flatMap(([name, value]) => [`--${name}`, value]);
    const server = spawn('redis-server', words, { stdio: 'ignore' });
    while (!(await accepts(port))) await new Promise((resolve) => setTimeout(resolve, 50));
    return new RedisServer(`redis://127.0.0.1:${port}`, server);
  }

  /** Runs a command, and returns the reply as text. */
  command(...words: string[]): string {
    return spawnSync('redis-cli', ['-u', this.url, ...words], { encoding: 'utf8' }).stdout.trim();
  }

  stop(): void {
    this.server.kill('SIGKILL');
  }

  /** Stops the server, and starts another one at the same address. */
  async restart(): Promise<RedisServer> {
    this.stop();
    await once(this.server, 'exit');
    return RedisServer.start(this.url);
  }
}

function accepts(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createConnection({ port, host: '127.0.0.1' });
    socket.on('connect', () => resolve(true)).on('error', () => resolve(false));
    socket.on('connect', () => socket.destroy());
  });
}
