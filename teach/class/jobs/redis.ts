import { gunzipSync, gzipSync } from 'node:zlib';

import { typekvFingerprint } from '#grader/result-cache/fingerprint';
import { assert } from '#kit/assert';

/**
 * The name of a queue. Each TypeKV version has its own queues, because versions could grade differently.
 *
 * @param requiresSandbox whether it is the queue from which only workers with a sandbox take jobs
 */
export function queueName(requiresSandbox = false): string {
  const state = typekvFingerprint();
  assert(state !== undefined, 'the files of TypeKV cannot be read');
  return `typekv-${state.hash.slice(0, 16)}${requiresSandbox ? '-sandbox' : ''}`;
}

/** The reason with which a worker fails a job whose data the server has evicted. */
export const DATA_LOST = 'the data of the job is lost';

/**
 * The Redis key of a job's results. They are not the job's return value, because BullMQ copies that into its stream of
 * events.
 */
export function resultsKey(queue: string, jobId: string): string {
  return `${queue}:results:${jobId}`;
}

/** The Redis key that the workers of a queue write every second. Not every server lets us list its clients. */
export function heartbeatKey(queue: string): string {
  return `${queue}:heartbeat`;
}

export function pack(value: unknown): Buffer {
  return gzipSync(JSON.stringify(value));
}

export function unpackValue(bytes: Uint8Array): unknown {
  return JSON.parse(gunzipSync(bytes).toString());
}
