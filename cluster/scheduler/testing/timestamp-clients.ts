import type { SchedulerClient } from '#kit/scheduler-client';

export function expectAscending(timestamps: readonly bigint[]): void {
  const wrong = timestamps.findIndex((timestamp, i) => i > 0 && timestamp <= timestamps[i - 1]!);
  expect(timestamps.slice(Math.max(0, wrong - 1), wrong + 1)).toEqual([]);
}

/**
 * Runs `clients` concurrent loops, each of which requests `each` timestamps in sequence.
 * @returns the timestamps that each loop received
 */
export function requestAll(
  client: Pick<SchedulerClient, 'timestamp'>,
  clients: number,
  each: number,
): Promise<bigint[][]> {
  let greatestSeen = 0n;
  const run = async (): Promise<bigint[]> => {
    const found: bigint[] = [];
    for (let i = 0; i < each; i++) {
      const seenBefore = greatestSeen;
      const timestamp = await client.timestamp();
      if (timestamp <= seenBefore) throw new Error(`${timestamp} was requested after ${seenBefore} had arrived`);
      if (timestamp > greatestSeen) greatestSeen = timestamp;
      found.push(timestamp);
    }
    return found;
  };
  return Promise.all(Array.from({ length: clients }, run));
}
