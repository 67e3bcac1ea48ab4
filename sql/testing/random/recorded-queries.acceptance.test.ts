import { SqlError } from '#kit/sql/errors';
import { memoryNode, TestSession } from '#sql/testing/memory-sql';

import { randomTables, readRecorded } from './recorded-queries';
import { haveSameRows } from './same-rows';

test.each(readRecorded())('random queries of seed $seed give the same rows as MariaDB', async ({ seed, queries }) => {
  const session = new TestSession(await memoryNode());
  for (const sql of randomTables(seed).tables.flatMap(({ statements }) => statements)) await session.run(sql);
  for (const { sql, rows, error } of queries) {
    const found = await session.rows(sql).catch((reason: unknown) => reason as SqlError);
    const isSame =
      found instanceof SqlError
        ? found.code === error
        : rows !== undefined && haveSameRows(found, rows, sql.includes('ORDER BY'));
    expect({ sql, isSame, found: isSame ? undefined : found }).toEqual({ sql, isSame: true, found: undefined });
  }
});
