/**
 * A sample of the random comparison that needs no MariaDB: the hashes of MariaDB's answers for a few seeds. After a
 * change of the generator, `npm run record:random` writes them again.
 */
import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { SqlClient } from '#sql/protocol/sql-client';
import { MARIADB, withRealServer } from '#sql/testing/golden/real-servers';

import { answerTo, reset, stepsOf } from './random-run';

export const RECORDED_RUNS = join(__dirname, 'recorded-runs.json');
/** The seed 2 has a join whose rows MariaDB misses. MySQL finds the same rows as TypeKV. */
export const SEEDS = [1, 3, 4, 5, 6, 7, 8, 9];

/** The hash of all statements of a seed and of their answers. */
export async function hashOfRun(port: number, seed: number): Promise<string> {
  const client = await SqlClient.connect(port);
  try {
    await reset(client, 'recorded', MARIADB.collation);
    const hash = createHash('sha256');
    const steps = stepsOf(seed);
    for (let next = steps.next(); next.done !== true;) {
      const answer = await answerTo(client, next.value);
      hash.update(`${next.value.sql}\n${answer}\n`);
      next = steps.next(answer);
    }
    return hash.digest('hex').slice(0, 16);
  } finally {
    client.close();
  }
}

async function record(port: number): Promise<void> {
  const hashes: Record<number, string> = {};
  for (const seed of SEEDS) hashes[seed] = await hashOfRun(port, seed);
  writeFileSync(RECORDED_RUNS, `${JSON.stringify(hashes, undefined, 2)}\n`);
}

if (require.main === module) void withRealServer(MARIADB, record);
