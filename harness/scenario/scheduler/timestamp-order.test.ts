import { TimestampOrder } from './timestamp-order';

/**
 * Passes timestamps through the check, and returns the messages of the violations.
 * @param rounds groups of timestamps. Those of one group are requested concurrently, after the previous group has
 *   arrived
 */
async function violationsOf(...rounds: readonly (readonly bigint[])[]): Promise<string[]> {
  const messages: string[] = [];
  const order = new TimestampOrder({ fail: ({ failure }) => void messages.push(failure.message) });
  for (const round of rounds) await Promise.all(round.map((found) => order.checked(() => Promise.resolve(found))()));
  return messages;
}

test('timestamps of concurrent requests may arrive in any order', async () => {
  expect(await violationsOf([1n], [3n, 2n], [4n])).toEqual([]);
});

test('a timestamp must be greater than one that was received before its request', async () => {
  expect(await violationsOf([3n], [2n])).toEqual([expect.stringContaining('received before the request')]);
});

test('two requests must not get the same timestamp', async () => {
  expect(await violationsOf([2n, 2n])).toEqual([expect.stringContaining('allocated before')]);
});
