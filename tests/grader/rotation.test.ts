import { NIGHTS, chooseNight, sample } from './rotation';

const NOW = new Date('2024-02-26T02:17:00Z');

const numbers = (length: number): number[] => Array.from({ length }, (_, i) => i);

test.each([0, 1, NIGHTS - 1, NIGHTS, 68])('any seven days in a row run each of %i items exactly once', (count) => {
  const items = numbers(count);
  for (const first of numbers(NIGHTS)) {
    // The days cross the end of a month.
    const days = numbers(NIGHTS).map((i) => new Date(Date.UTC(2024, 1, 26 + first + i)));
    const run = days.flatMap((day) => sample(items, chooseNight(undefined, day)));
    expect(run.sort((left, right) => left - right)).toEqual(items);
  }
});

test('the number of a night selects the sample of that night on any other day', () => {
  const night = chooseNight(undefined, NOW);
  expect(chooseNight(String(night), new Date('2024-02-27T12:00:00Z'))).toBe(night);
});

test('the setting all selects every item', () => {
  expect(sample(numbers(20), chooseNight('all', NOW))).toEqual(numbers(20));
});

test.each(['0', '8', '1.5', 'monday'])('the setting %s is refused, because it would select nothing', (setting) => {
  expect(() => chooseNight(setting, NOW)).toThrow(`NIGHT=${setting}: expected a number from 1 to 7, or all.`);
});
