import type { ReportEvent } from '#harness/report/report-data';

import { unsyncedCalls } from './unsynced-calls';

const event = (kind: string, data: object): ReportEvent => ({ at: 0, actor: 'store 1', kind, data }) as ReportEvent;
const begin = (number: number, call: string, names = {}): ReportEvent => event('file', { number, call, ...names });
const end = (number: number): ReportEvent => event('file done', { number });
const whole = (number: number, call: string, names = {}): ReportEvent[] => [begin(number, call, names), end(number)];
const A = { name: 'a' };

test.each<[string, ReportEvent[], number[]]>([
  [
    'a sync covers writes, but not the name',
    [...whole(1, 'create', A), ...whole(2, 'write', A), ...whole(3, 'sync', A)],
    [1],
  ],
  [
    'a sync of the directory covers no write',
    [...whole(1, 'create', A), ...whole(2, 'write', A), ...whole(3, 'syncDirectory')],
    [2],
  ],
  ['a sync covers no write that ends after it began', [begin(1, 'write', A), begin(2, 'sync', A), end(1), end(2)], [1]],
  [
    'a renamed file is synced by its new name',
    [...whole(1, 'write', A), ...whole(2, 'rename', { ...A, to: 'b' }), ...whole(3, 'sync', { name: 'b' })],
    [2],
  ],
  [
    'a durable removal ends the doubt',
    [...whole(1, 'write', A), ...whole(2, 'remove', A), ...whole(3, 'syncDirectory')],
    [],
  ],
  ['the end of a process syncs nothing', [...whole(1, 'write', A), event('crash', { keepsPower: true })], [1]],
  ['nothing is in doubt after a power failure', [...whole(1, 'write', A), event('crash', {})], []],
])('%s', (_, events, numbers) => {
  expect(unsyncedCalls(events).unsynced.map(({ number }) => number)).toEqual(numbers);
});
