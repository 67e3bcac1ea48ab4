import { twoServers } from './testing/two-servers';

test('a statement that is repeated after a conflict assigns to its variables only once', async () => {
  const { first, second, pass } = await twoServers();
  const [own, other] = [first.connect(), second.connect()];
  await own.run('SET @n = 0');
  first.link.commitDelayMs = 100;
  const update = own.start('UPDATE t SET v = v + (@n := @n + 1)');
  await pass(50);
  await other.run('UPDATE t SET v = 20');
  await pass(5_000);
  expect(update.outcome).toBe('1');
  expect(await own.run('SELECT v, @n FROM t')).toBe('21 1');
});
