/**
 * Clients book a slot if `SELECT … FOR UPDATE` finds it free, on two SQL servers and under faults. No unique key helps
 * them, and each booking is another row. No snapshot may have a slot that is booked twice.
 */
import type { Draws } from '#grader/parts/scenarios/draws';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { TextRows } from '#harness/scenario/sql/sql-server';
import { purpose } from '#harness/simulation/choices/choices';
import { alwaysUnsafe } from '#harness/verdict/cause';

import { type SqlInvariantRun, runSqlInvariant } from './sql-invariant-run';

const STATEMENTS = purpose('production: bookings');

const CONFLICT = 'two transactions found a slot free, and one of them failed';
export const BOOKING_COVERAGE = [CONFLICT];

const SLOTS = [1, 2, 3];

const SETUP = ['CREATE TABLE bookings (id INT PRIMARY KEY AUTO_INCREMENT, slot INT, KEY (slot))'];

/** The ways to look for the bookings of a slot: in the index, backwards in the index, in all rows, and in a join. */
const SEARCHES: readonly ((slot: number) => string)[] = [
  (slot) => `bookings WHERE slot = ${slot}`,
  (slot) => `bookings WHERE slot = ${slot} ORDER BY id DESC`,
  (slot) => `bookings WHERE slot + 0 = ${slot}`,
  (slot) => `(SELECT ${slot} AS wanted) AS one JOIN bookings ON slot = wanted`,
];

const search = (way: (typeof SEARCHES)[number], slot: number): string =>
  `SET @found = (SELECT id FROM ${way(slot)} LIMIT 1 FOR UPDATE)`;
const insert = (slot: number): string => `INSERT INTO bookings (slot) SELECT ${slot} FROM DUAL WHERE @found IS NULL`;
const move = (from: number, to: number): string =>
  `UPDATE bookings SET slot = ${to} WHERE slot = ${from} AND @found IS NULL`;

export function runBookings(context: ScenarioContext): Promise<void> {
  return runSqlInvariant(context, {
    purpose: STATEMENTS,
    setup: SETUP,
    races: (run) => runRaces(context, run),
    write: drawWrite,
    audit: ['SELECT slot FROM bookings'],
    check: checkSnapshot,
  });
}

async function runRaces(context: ScenarioContext, run: SqlInvariantRun): Promise<void> {
  for (const way of SEARCHES) {
    // With equal pauses, each commit meets the locks of the other one. Otherwise, the second meets the first's rows.
    for (const pauseMs of [100, 150]) {
      await run.run(['DELETE FROM bookings', 'INSERT INTO bookings (slot) VALUES (2)']);
      const transactions = [insert(1), move(2, 1)].map((write) => [search(way, 1), write]);
      const ends = await run.race(transactions, [pauseMs, 100]);
      if (ends.some(({ error }) => error?.code === 1213)) context.cover(CONFLICT);
      await run.checkInvariant();
    }
  }
}

function drawWrite(draws: Draws): readonly string[] {
  const [slot, other] = [draws.oneOf(SLOTS), draws.oneOf(SLOTS)];
  if (draws.oneIn(3)) return [`DELETE FROM bookings WHERE slot = ${slot}`];
  const isolation = draws.oneOf(['REPEATABLE READ', 'READ COMMITTED']);
  const booking = [search(draws.oneOf(SEARCHES), slot), draws.oneIn(3) ? move(other, slot) : insert(slot)];
  return [`SET TRANSACTION ISOLATION LEVEL ${isolation}`, 'BEGIN', ...booking, 'COMMIT'];
}

function checkSnapshot([rows = []]: readonly TextRows[]): void {
  const slots = rows.map(([slot]) => slot);
  const twice = slots.find((slot, i) => slots.indexOf(slot) < i);
  check(
    twice === undefined,
    'locking reads',
    () => `A snapshot has two bookings of slot ${twice}, although each was made after FOR UPDATE had found none.`,
    alwaysUnsafe,
  );
}
