import { tryToListen } from '#server/grpc/listen-address';

/** The range of ports to search. It is below the ephemeral ports, so that no outgoing connection takes one of them. */
const FIRST = 21_000;
const LAST = 31_000;

/**
 * The distance between the ports at which processes with consecutive ids begin to search, as the workers of a test run
 * have. A port that is free now may be promised to a server of the other process, which has not started yet.
 */
const SPACING = 211;

/** Finds `count` consecutive free ports and returns the first one. */
export async function freePorts(count: number): Promise<number> {
  const blocks = Math.floor((LAST - FIRST) / count);
  const start = Math.floor(((process.pid * SPACING) % (LAST - FIRST)) / count);
  for (let i = 0; i < blocks; i++) {
    const first = FIRST + ((start + i) % blocks) * count;
    if (await areFree(first, count)) return first;
  }
  throw new Error(
    `there are no ${count} consecutive free ports from ${FIRST} to ${LAST}: stop programs that listen there`,
  );
}

async function areFree(first: number, count: number): Promise<boolean> {
  const tries = Array.from({ length: count }, (_, i) => tryToListen({ host: '127.0.0.1', port: first + i }));
  return (await Promise.allSettled(tries)).every(({ status }) => status === 'fulfilled');
}
