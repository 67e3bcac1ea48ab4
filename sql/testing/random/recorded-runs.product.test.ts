/** If a seed fails, `npm run compare:sql -- --seed SEED --statements 1` prints the difference. */
import { readFileSync } from 'node:fs';

import { decodeText } from '#kit/decode-text';
import { withMemoryServer } from '#sql/testing/golden/memory-server';

import { RECORDED_RUNS, SEEDS, hashOfRun } from './recorded-runs';

const recorded = JSON.parse(decodeText(readFileSync(RECORDED_RUNS))) as Record<number, string>;

test.each(SEEDS)('the random statements of seed %i get the answers of MariaDB', async (seed) => {
  expect(await withMemoryServer((port) => hashOfRun(port, seed))).toBe(recorded[seed]);
});
