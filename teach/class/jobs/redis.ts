import { gunzipSync, gzipSync } from 'node:zlib';

import { Redis } from 'ioredis';

import { readLastState } from '#grader/remembered/last-state';
import { typekvState } from '#grader/remembered/files-state';
import { PROJECT_ROOT } from '#grader/root';
import { UsageError } from '#grader/usage-error';
import { assert } from '#kit/assert';
import { decodeText } from '#kit/decode-text';

/**
 * Connects to Redis or Valkey. A connection that is lost later is made again.
 *
 * @throws UsageError if there is no server
 */
export async function connectToRedis(url: string): Promise<Redis> {
  if (!/^rediss?:\/\/./.test(url))
    throw new UsageError('--queue: expected the address of a Redis or Valkey server, such as redis://localhost:6379.');
  const redis = new Redis(url, { lazyConnect: true, maxRetriesPerRequest: null });
  let problem = '';
  redis.on('error', (error: Error) => (problem = error.message));
  try {
    await redis.connect();
    return redis;
  } catch (error) {
    redis.disconnect();
    // Do not print the address: it may contain a password.
    throw new UsageError(`--queue: there is no connection to the server (${problem || (error as Error).message}).`);
  }
}

/** The name of the queue. Each TypeKV version has its own queue, because versions could grade differently. */
export function queueName(): string {
  const state = typekvState(PROJECT_ROOT, readLastState());
  assert(state !== undefined, 'the files of TypeKV cannot be read');
  return `typekv-${state.hash.slice(0, 16)}`;
}

/**
 * The Redis key of a job's results. The results are not stored in the job itself, because the job is copied into each
 * queue event.
 */
export function resultsKey(queue: string, jobId: string): string {
  return `${queue}:results:${jobId}`;
}

export function pack(value: unknown): Buffer {
  return gzipSync(JSON.stringify(value));
}

export function unpackValue(bytes: Uint8Array): unknown {
  return JSON.parse(decodeText(gunzipSync(bytes)));
}
