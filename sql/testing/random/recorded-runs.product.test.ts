/** If a seed fails, `npm run compare:sql -- --seed SEED --statements 1` prints the difference. */
import { readFileSync } from 'node:fs';

import { withMemoryServer } from '#sql/testing/golden/memory-server';

import { RECORDED_RUNS, SEEDS, hashOfRun } from './recorded-runs';

const recorded = JSON.parse(readFileSync(RECORDED_RUNS, 'utf8')) as Record<number, string>;

test.each(SEEDS)('the random statements of seed %i get the answers of MariaDB', async (seed) => {
  expect(await withMemoryServer((port) => hashOfRun(port, seed))).toBe(recorded[seed]);
});
