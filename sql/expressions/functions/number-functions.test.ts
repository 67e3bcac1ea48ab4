import { testSession } from '#sql/testing/memory-sql';

// The expected results in these tests are those that MariaDB 10.11 returns.
test.each(['CEIL(n)', 'FLOOR(n)', 'ROUND(n)', 'TRUNCATE(n, 0)', 'ABS(n)'])(
  '%s of an unsigned integer is unsigned',
  async (call) => {
    const session = await testSession(
      'CREATE TABLE t (n BIGINT UNSIGNED)',
      'INSERT INTO t VALUES (18446744073709551615)',
    );
    expect(await session.run(`SELECT ${call} - 1 FROM t`)).toBe('18446744073709551614');
    await expect(session.run(`SELECT 4 - ${call} FROM t`)).rejects.toMatchObject({ code: 1690 });
  },
);
