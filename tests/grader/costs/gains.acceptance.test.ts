/** Goal: each part of labs 5 and 6 shows what it gains, in one or two lines that are measured on the solution. */
import { EDITION } from '#grader/catalogue/course';
import { printCostsOfPart } from '#grader/output/print-costs';

import { type Change, measurer } from './changed-solutions';

const measure = measurer();

async function printGains(part: string, change: Change = ['lab1/raw-api']): Promise<string[]> {
  const { gains } = await measure(part, change);
  return printCostsOfPart({ part, gains }, EDITION, 80);
}

test('the reference shows these lines at 80 columns', async () => {
  const lines = [];
  for (const { name, lab } of EDITION.parts)
    if (['lab5', 'lab6'].includes(lab)) lines.push(...(await printGains(name)));
  expect(lines).toEqual([
    'lab5a, elections when a node returns 5 times: yours 0, without PreVote 5',
    'lab5b, messages for 20 reads at once: yours 8, through the log 80',
    'lab5b, round trips for a read during a lease: yours 0, through the log 1',
    'lab5c, entries to replace 2 of 3 voters: yours 2, with single changes 4',
    'lab5c, writes blocked if a node fails as one joins: yours 0, without learners 10',
    'lab5d, syncs for 1,000 commands of 16 clients: yours 378, naive 4,120',
    'lab5d, milliseconds for 1,000 commands of 16 clients: yours 448, naive 9,800',
    "lab6a, bytes of a row with 6 short values: yours 72, the reference's 72",
    "lab6a, bytes of a row with a 1 kB image: yours 1,020, the reference's 1,020",
    "lab6b, transactions to backfill 2,000 rows: yours 11, the reference's 11",
    'lab6c, records read for 10 commits: yours 10, with a scan for each 1,090',
  ]);
});

test("a gain is that of the solution, and not the reference's", async () => {
  const smallBatches: Change = ['lab6b/backfill-index', 'Math.min(BATCH_ROWS_MAX, limit * 2)', '64'];
  expect(await printGains('lab6b', smallBatches)).toEqual([
    "lab6b, transactions to backfill 2,000 rows: yours 33, the reference's 11",
  ]);
});
