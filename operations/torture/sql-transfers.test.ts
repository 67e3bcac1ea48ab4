import { Findings } from './findings';
import { type SqlTables, SqlTransfers } from './sql-transfers';

const accountsWith = (...first: number[]): number[][] => Array.from({ length: 16 }, (_, id) => [id, first[id] ?? 100]);
const AFTER = accountsWith(95, 105);
const TRANSFER = [1, 0, 1, 5];

/** Transfer 1 was acknowledged, transfer 2 was refused, and the outcome of transfer 3 is unknown. */
function findingsOf(tables: Partial<SqlTables>): string[] {
  const findings = new Findings(() => undefined);
  const sql = new SqlTransfers({ port: 0 }, Math.random, findings, (request) => request());
  sql.outcomes.set(1, 'committed').set(2, 'conflict').set(3, 'unknown');
  const { accounts = AFTER, indexed = accounts, transfers = [TRANSFER] } = tables;
  sql.compare('SQL', { accounts, indexed, transfers }, sql.acknowledged());
  return findings.messages;
}

test('a transfer with an unknown outcome may be applied or not', () => {
  expect(findingsOf({ indexed: [...AFTER].reverse() })).toEqual([]);
  expect(findingsOf({ accounts: accountsWith(), transfers: [TRANSFER, [3, 1, 0, 5]] })).toEqual([]);
});

test.each<[string, Partial<SqlTables>, RegExp]>([
  ['a wrong sum', { accounts: accountsWith(95) }, /sum 1595/],
  ['an old index', { indexed: accountsWith() }, /its index has 0=100/],
  ['a lost transfer', { accounts: accountsWith(), transfers: [] }, /1 was acknowledged, and is lost/],
  ['a refused transfer', { accounts: accountsWith(), transfers: [TRANSFER, [2, 1, 0, 5]] }, /2 was refused/],
  ['a transfer that has changed no balance', { accounts: accountsWith() }, /the transfers lead to 0=95/],
])('%s is found', (_, tables, finding) => {
  expect(findingsOf(tables)[0]).toMatch(finding);
});
