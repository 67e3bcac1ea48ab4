import { reportFault } from './report-fault';

test('the label of a stall does not say how long it lasts, because a report adds the time of its end', () => {
  const { label, toMicros } = reportFault({ kind: 'clog', from: 1, to: 'any', fromMs: 1, toMs: 2 });
  expect([label, toMicros]).toEqual(['stall: messages from store 1 to everybody are held back', 2000]);
});
