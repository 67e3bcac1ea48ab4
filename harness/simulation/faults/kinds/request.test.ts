import { reportFault } from '#harness/report/report-fault';
import { clientAddress } from '#harness/simulation/address';

import { type RequestFault, withRequestFault } from './request';

const fault = (what: string, atMs: number): RequestFault => ({
  kind: 'request',
  sender: clientAddress(1),
  what,
  fromMs: atMs,
  toMs: atMs,
});

test('a report lists the faults of requests, and the repetitions of one as one window', () => {
  const happened = [fault('refused', 1), fault('lost', 2), fault('refused', 900), fault('refused', 5000)];
  const listed = happened.reduce(withRequestFault, []).map((each) => reportFault(each));
  expect(listed).toMatchObject([
    { label: 'refused', actors: ['client 1'], fromMicros: 1000, toMicros: 900_000 },
    { label: 'lost', fromMicros: 2000, toMicros: 2000 },
    { label: 'refused', fromMicros: 5_000_000 },
  ]);
});
