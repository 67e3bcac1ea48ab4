/**
 * Goal: a statement with protected reads ends without an error although others keep writing its tables.
 * Method: sessions in autocommit mode, in virtual time, with a store at a distance.
 */
import { twoServers } from './testing/two-servers';

test('many sessions of two servers each get the next number', async () => {
  const { first, second, pass } = await twoServers();
  const { run } = first.connect();
  await run('CREATE TABLE invoices (id INT PRIMARY KEY AUTO_INCREMENT, n INT, KEY (n))');
  first.link.distanceMs = second.link.distanceMs = 10;
  const started = Array.from({ length: 40 }, (_, i) =>
    (i % 2 === 0 ? first : second)
      .connect()
      .start('INSERT INTO invoices (n) SELECT COALESCE(MAX(n), 0) + 1 FROM invoices'),
  );
  while (started.some(({ outcome }) => outcome === undefined)) await pass(1_000);
  expect(new Set(started.map(({ outcome }) => outcome))).toEqual(new Set(['1']));
  expect(await run('SELECT COUNT(DISTINCT n), MAX(n) FROM invoices')).toBe('40 40');
});

test('a copy ends although other sessions of its server write the source without a pause', async () => {
  const { first, pass } = await twoServers();
  await first.connect().run('INSERT INTO t VALUES (2, 0), (3, 0)');
  first.link.distanceMs = 10;
  const writers = [1, 2, 3].map((id) => {
    const { start } = first.connect();
    const write = () => start(`UPDATE t SET v = v + 1 WHERE id = ${id}`);
    return { write, last: write() };
  });
  const copy = first.connect().start('REPLACE INTO u SELECT * FROM t');
  const outcomes = new Set<string>();
  while (copy.outcome === undefined) {
    await pass(5);
    for (const writer of writers) {
      if (writer.last.outcome === undefined) continue;
      outcomes.add(writer.last.outcome);
      writer.last = writer.write();
    }
  }
  expect([copy.outcome, ...outcomes]).toEqual(['4', '1']);
});
