import SlowestFiles from './slowest-files';

test('of files that overlap in time, the ten slowest are listed, the slowest first', () => {
  const now = jest.spyOn(Date, 'now');
  const reporter = new SlowestFiles();
  const seconds = [3, 12, 1, 7, 5, 11, 2, 9, 4, 10, 6, 8];
  for (const [start, each] of seconds.entries()) {
    now.mockReturnValue(start * 1_000);
    reporter.onTestFileStart({ path: `${each}.test.ts` });
  }
  for (const [start, each] of seconds.entries()) {
    now.mockReturnValue((start + each) * 1_000);
    reporter.onTestFileResult({ path: `${each}.test.ts` });
  }
  const expected = [12, 11, 10, 9, 8, 7, 6, 5, 4, 3].map((each) => ({ path: `${each}.test.ts`, seconds: each }));
  expect(reporter.slowest()).toEqual(expected);
});
