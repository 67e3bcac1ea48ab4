import { checkAnswers, parseH2load } from './h2load';

const OUTPUT = `finished in 1.00s, 1000.00 req/s, 140.63KB/s
requests: 1000 total, 1064 started, 1000 done, 1000 succeeded, 0 failed, 0 errored, 0 timeout
status codes: 1000 2xx, 0 3xx, 0 4xx, 0 5xx
traffic: 140.63KB (144000) total, 9.77KB (10000) headers (space savings 91.20%), 104.49KB (107000) data
`;
const REPORT = { perSecond: 1_000, answered: 1_000, failed: 0, dataBytes: 107_000 };

test('the report has the rate, the numbers of calls and the bytes of the bodies', () => {
  expect(parseH2load(OUTPUT)).toEqual(REPORT);
  expect(() => parseH2load('starting benchmark...')).toThrow('has no line');
});

test('answers count if they have the size of a successful one, also with a part of those in flight', () => {
  expect(() => checkAnswers(REPORT, [102, 102], 1)).not.toThrow();
  expect(() => checkAnswers({ ...REPORT, dataBytes: 107_107 }, [102, 102], 1)).not.toThrow();
  expect(() => checkAnswers({ ...REPORT, dataBytes: 107_500 }, [102, 103], 1)).not.toThrow();
});

test.each([
  ['one answer has no message', { dataBytes: 107_000 - 107 }],
  ['answers have long errors', { dataBytes: 108_000 }],
  ['a stream has failed', { failed: 1 }],
  ['nothing was answered', { answered: 0, dataBytes: 0 }],
])('a window does not count if %s', (_, change) => {
  expect(() => checkAnswers({ ...REPORT, ...change }, [102, 102], 1)).toThrow('failed');
});
