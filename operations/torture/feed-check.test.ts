import { FeedCheck } from './feed-check';
import { Findings } from './findings';
import { transactionKey } from './key-space';

const account = (number: number): string => transactionKey(number / 16, 'account');
const OPENED = Array.from({ length: 16 }, (_, number) => [account(number), '100 by open'] as const);
const TRANSFER = [
  [account(0), '90 by 1'],
  [account(1), '110 by 1'],
] as const;

const at = (timestamp: number, entries: readonly (readonly [string, string])[]): object[] =>
  entries.map(([key, value]) => ({ key, value, timestamp: String(timestamp) }));

/** The findings about a feed, for a cluster in which the accounts were opened and one transfer was made. */
function findingsOf(...lines: object[]): string[] {
  const findings = new Findings(() => undefined);
  const feed = new FeedCheck(findings);
  for (const line of [...at(10, OPENED), ...lines, { resolved: '99' }]) feed.read(JSON.stringify(line));
  feed.compare(new Map([...OPENED, ...TRANSFER]));
  return findings.messages;
}

test('a feed with all changes in their order passes', () => {
  expect(findingsOf({ resolved: '15' }, ...at(20, TRANSFER))).toEqual([]);
});

test.each<[string, object[], RegExp]>([
  ['lacks a transaction', [], /has "100 by open" for .*, not "90 by 1"/],
  ['has a change that nobody made', at(20, [...TRANSFER, ['x', '1']]), /has the key x/],
  ['tears a transaction', [...at(20, [TRANSFER[0]]), ...at(21, [TRANSFER[1]])], /sum 1590/],
  ['has a change before its resolved timestamp', [{ resolved: '20' }, ...at(20, TRANSFER)], /after a later/],
  ['goes back in time', at(5, TRANSFER), /after a later/],
])('a feed that %s is found', (_, lines, finding) => {
  expect(findingsOf(...lines)[0]).toMatch(finding);
});
