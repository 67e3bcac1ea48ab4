import { TestSession, memoryNode } from '#sql/testing/memory-sql';

async function sessions(count: number): Promise<TestSession[]> {
  const node = await memoryNode();
  const all = Array.from({ length: count }, () => new TestSession(node));
  await all[0]!.run('CREATE TABLE p (id INT PRIMARY KEY, name TEXT)');
  await all[0]!.run('CREATE TABLE c (id INT PRIMARY KEY AUTO_INCREMENT, p INT, FOREIGN KEY (p) REFERENCES p (id))');
  await all[0]!.run("INSERT INTO p VALUES (1, 'a')");
  return all;
}

test('concurrent autocommit children of one parent all succeed, and their retries lose no ids', async () => {
  const all = await sessions(40);
  await Promise.all(all.map((session) => session.run('INSERT INTO c (p) VALUES (1)')));
  expect(await all[0]!.run('SELECT COUNT(*), MAX(id) FROM c')).toBe('40 40');
});

test.each([
  ['DELETE FROM p', 1213],
  ['UPDATE p SET id = 2', 1213],
  ["UPDATE p SET name = 'b'", undefined],
])('a new child conflicts with a write of its parent only if that takes the key: %s', async (statement, code) => {
  const [child, parent] = (await sessions(2)) as [TestSession, TestSession];
  await child.run('BEGIN');
  await child.run('INSERT INTO c (p) VALUES (1)');
  await parent.run(statement);
  const found = await child.run('COMMIT').then(
    () => undefined,
    (error: { code: number }) => error.code,
  );
  expect(found).toBe(code);
});
