import type { ReportEvent } from '#harness/report/report-data';

import { transmissionsOf } from './messages';

test('each copy of a message ends at its arrival or at its drop', () => {
  const event = (at: number, kind: string, message: number, more = {}): ReportEvent =>
    ({ at, actor: kind === 'send' ? 'store 1' : 'store 2', kind, data: { message, ...more } }) as ReportEvent;
  const { transmissions } = transmissionsOf([
    ...[1, 2, 3].map((message) => event(0, 'send', message, { to: 'store 2', type: 'append' })),
    event(1, 'receive', 1),
    ...[2, 3].map((message) => event(2, 'drop', message, { why: 'receiver down' })),
    // A duplicate of the first message.
    event(3, 'drop', 1, { why: 'receiver down' }),
  ]);
  expect(transmissions.map(({ message, end }) => `${message.number} ${end}`)).toEqual([
    '1 received',
    '1 dropped',
    '2 dropped',
    '3 dropped',
  ]);
});
