import { KnownSpins } from './known-spins';

const frame = (name: string, file: string) => ({ name, file, line: 1, column: 1 });
const scan = frame('rawScan', '/labs/raw-api.ts');
const write = frame('write', '/labs/storage.ts');
const check = frame('check', '/labs/storage.ts');

test('the limit is short only after a loop was found, and only for the functions of this loop', () => {
  const spins = new KnownSpins((file) => file.startsWith('/labs/'));
  const whole = spins.limitSeconds;
  expect(spins.knows([write])).toBe(false);
  spins.add([frame('slice', 'node:buffer'), check, write]);
  expect(spins.limitSeconds).toBeLessThan(whole / 5);
  expect(
    [[check, write], [write], [scan], [scan, write], [frame('check', '/kit/storage.ts')], []].map((stack) =>
      spins.knows(stack),
    ),
  ).toEqual([true, true, false, false, false, false]);
});

test('after a loop that nobody could see, the limit is short for all code', () => {
  const spins = new KnownSpins(() => true);
  const whole = spins.limitSeconds;
  spins.addUnseen();
  expect(spins.limitSeconds).toBeLessThan(whole / 5);
});

test('after a built-in function that did not end, the limit is short for built-in functions only', () => {
  const spins = new KnownSpins(() => true);
  const whole = spins.limitSeconds;
  spins.add([]);
  expect([spins.limitSeconds < whole, spins.knows([]), spins.knows([write])]).toEqual([true, true, false]);
});
