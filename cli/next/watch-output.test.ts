import { WatchOutput } from './watch-output';

/** The lines that a log gets in a round. The standard output of a test is a pipe. */
function logOfRound(first: readonly string[], final: readonly string[]): string[] {
  const write = jest.spyOn(process.stdout, 'write').mockReturnValue(true);
  try {
    const output = new WatchOutput();
    output.draw({ body: first, footer: ['Grading'], pages: 0 }, false);
    output.draw({ body: final, footer: ['Waiting'], pages: 0 }, true);
    return write.mock.calls.flatMap(([text]) => String(text).slice(0, -1).split('\n'));
  } finally {
    write.mockRestore();
  }
}

const FAILURE = ['FAILED lab1/delete', '  12 | engine.write(batch);', 'The key is still there.', ''];

test('a log gets a result only once', () => {
  expect(logOfRound(FAILURE, FAILURE)).toEqual([...FAILURE, 'Waiting']);
});

test('a log gets each added line in its order, even if it equals an earlier line', () => {
  const slip = ['An await is missing:', '  12 | engine.write(batch);', ''];
  const others = ['2 other tests fail.'];
  expect(logOfRound(FAILURE, [...slip, ...FAILURE, ...others])).toEqual([...FAILURE, ...slip, ...others, 'Waiting']);
});
