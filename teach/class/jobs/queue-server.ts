import { Redis } from 'ioredis';

import { UsageError } from '#grader/usage-error';

/** A connection on which a reply is missing for this long is replaced. BullMQ's workers block for at most 10 s. */
const SILENCE_MS_MAX = 20_000;
const CLOSE_MS_MAX = 3_000;
const PROBE_KEY = 'typekv-probe';

/** What to do about an error of Redis, by the error's first word. */
const ADVICE: readonly (readonly [RegExp, string])[] = [
  [/\bOOM\b/, 'is full: raise its maxmemory'],
  [/\bREADONLY\b/, 'is a read-only replica: use the address of the primary'],
  [
    /\b(?:WRONGPASS|NOAUTH)\b/,
    'refuses the login: check the user in --queue, and the password in --queue-password-file',
  ],
];

/**
 * The Redis or Valkey server of a shared queue. The connection is made again if it is lost. Until then, commands fail
 * instead of waiting, so that the caller can say what it waits for.
 */
export class QueueServer {
  readonly redis: Redis;
  private connectionError: Error | undefined;

  private constructor(url: string) {
    this.redis = new Redis(url, { lazyConnect: true, maxRetriesPerRequest: 0, socketTimeout: SILENCE_MS_MAX });
    this.redis.on('error', (error: Error) => (this.connectionError = error));
  }

  /** @throws UsageError if there is no server at this address, or if it cannot be used */
  static async connect(url: string): Promise<QueueServer> {
    const server = new QueueServer(url);
    try {
      await server.redis.connect();
      // ioredis reports an unknown database only as an event, and continues with database 0.
      if (server.connectionError !== undefined) throw server.connectionError;
      await server.probe();
    } catch (error) {
      // A full server may have room again soon.
      if (isFull(error)) return server;
      const problem = server.describe(error);
      server.redis.disconnect();
      throw new UsageError(`--queue: ${problem}`);
    }
    return server;
  }

  /** Rejects unless the server accepts a write. The keys that it writes expire after 10 s. */
  async probe(keys: readonly string[] = [PROBE_KEY]): Promise<void> {
    for (const key of keys) await this.redis.set(key, '', 'EX', 10);
  }

  /** Another connection, whose commands wait while the server is away, as BullMQ's workers require. */
  waitingConnection(): Redis {
    const redis = this.redis.duplicate({ lazyConnect: false, maxRetriesPerRequest: null });
    // The first connection reports the same errors.
    return redis.on('error', () => undefined);
  }

  /** Describes the error of a command in a sentence. It never contains the address or the password. */
  describe(error: unknown): string {
    const isConnected = this.redis.status === 'ready';
    const cause = (isConnected ? error : (this.connectionError ?? error)) as NodeJS.ErrnoException;
    if (cause.name === 'MaxRetriesPerRequestError') return "The queue's server has closed the connection.";
    const { password } = this.redis.options;
    // Redis repeats the arguments of an unknown command. Errors of scripts end with the script's hash.
    const message = (cause.message || (cause.code ?? 'no reason')).replace(/(?:, with args| script:).*|\.$/s, '');
    const advice = ADVICE.find(([pattern]) => pattern.test(message))?.[1];
    if (advice !== undefined) return `The queue's server ${advice}.`;
    const detail = password ? message.replaceAll(password, '***') : message;
    return `The queue's server ${isConnected ? 'refuses a command' : 'cannot be reached'} (${detail}).`;
  }

  /** Disconnects after the last commands, or after a short time if the server does not answer them. */
  async close(lastCommands: Promise<unknown>): Promise<void> {
    const timeout = new Promise((resolve) => setTimeout(resolve, CLOSE_MS_MAX).unref());
    await Promise.race([lastCommands.catch(() => undefined), timeout]);
    this.redis.disconnect();
  }
}

export function isFull(error: unknown): boolean {
  return /\bOOM\b/.test((error as Error).message);
}
