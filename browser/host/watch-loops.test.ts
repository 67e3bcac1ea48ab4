import { eventCounter, readStack, spinReporter, withRounds } from './watch-loops';

const CODE = `let sum = 0;
for (const a of [1, 2]) for (const b of [1, 2]) sum += a * b;
outer: while (true) {
  do sum++; while (sum < 12);
  for (;;) { if (sum > 0) break outer; }
}
if (sum > 0) for (const key in { x: 1 }) sum += key.length; else sum = 0;
sum`;

test('code with calls in its loops has the same result, and each round of each loop is a call', () => {
  let rounds = 0;
  const run = new Function('round', `return eval(${JSON.stringify(withRounds(CODE, 'round()'))})`) as (
    round: () => void,
  ) => number;
  expect(run(() => void rounds++)).toBe(13);
  expect(rounds).toBe(2 + 4 + 1 + 3 + 1 + 1);
});

test('lines stay on their lines', () => {
  const lines = withRounds(CODE, 'round()').split('\n');
  expect(lines.map((line) => line.replaceAll(/[{}]|round\(\);/g, ''))).toEqual(
    CODE.split('\n').map((line) => line.replaceAll(/[{}]/g, '')),
  );
});

test('a stack is read in the forms of all browsers', () => {
  const place = { file: '/labs/lab1/a.ts', line: 12, column: 5 };
  expect(readStack('Error\n    at Reader.next (/labs/lab1/a.ts:12:5)\n    at /labs/lab1/a.ts:12:5')).toEqual([
    { name: 'Reader.next', ...place },
    { name: '(anonymous)', ...place },
  ]);
  expect(readStack('next@/labs/lab1/a.ts:12:5\n@/labs/lab1/a.ts:12:5')).toEqual([
    { name: 'next', ...place },
    { name: '(anonymous)', ...place },
  ]);
});

describe('a run that does not yield for 30 s', () => {
  function watch({ hasEvents }: { readonly hasEvents: boolean }): { heartbeats: number; loops: number } {
    let nowMs = 0;
    jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
    jest.spyOn(globalThis, 'setInterval').mockImplementation(() => undefined as never);
    const reported = { heartbeats: 0, loops: 0 };
    const beats = eventCounter(1_000, () => reported.heartbeats++);
    const round = spinReporter(beats, () => reported.loops++);
    for (; nowMs <= 30_000; nowMs += 10) {
      if (hasEvents) beats[0]!++;
      round();
    }
    jest.restoreAllMocks();
    return reported;
  }

  test('sends a heartbeat per second, and is not an endless loop, if it has events', () => {
    expect(watch({ hasEvents: true })).toEqual({ heartbeats: 30, loops: 0 });
  });

  test('sends no heartbeat, and is an endless loop, if it has no events', () => {
    expect(watch({ hasEvents: false })).toEqual({ heartbeats: 0, loops: 1 });
  });
});
