/**
 * Goal: a store leaves a scan with many large values to the SQL server, and the result is the same. Method: count the
 * requests that the coprocessor of an in-memory store completes.
 */
import { TransactionClient } from '#cluster/client/transactions/transaction-client';
import type { Coprocessor } from '#cluster/transactions/coprocessor';
import { transactionCalls } from '#cluster/transactions/transaction-service';
import { EMPTY_BYTES } from '#kit/bytes';
import { memoryOptions } from '#sql/memory/memory-options';
import { SqlNode } from '#sql/sql-node';
import { TestSession, memoryParts } from '#sql/testing/memory-sql';

import { sqlCoprocessor } from './coprocessor';

const many = (text: string): string => new Array<string>(70).fill(text).join();

test.each([
  ['small values', `SELECT COUNT(*) FROM t WHERE CONCAT(${many('REPEAT(s, 100)')}) <> ''`, 1],
  ['large operands', `SELECT COUNT(*) FROM t WHERE CONCAT(${many('REPEAT(s, 1000000)')}) IS NULL`, 0],
  ['large aggregates', `SELECT COALESCE(${many('COUNT(REPEAT(s, 1000000))')}) FROM t`, 0],
  ['large constants', `SELECT COUNT(*) FROM t WHERE s NOT IN (${many("REPEAT('b', 20000)")})`, 0],
  ['large groups', 'SELECT MIN(n) FROM (SELECT MAX(REPEAT(s, 200000)) > "" n FROM many GROUP BY id) d', 2],
])('a scan with %s has the right result', async (_, sql, expectedRequests) => {
  const real = sqlCoprocessor(EMPTY_BYTES);
  let completed = 0;
  const coprocessor: Coprocessor = {
    ...real,
    async compute(computation) {
      const result = await real.compute({ ...computation, runtime: undefined });
      completed++;
      return result;
    },
  };
  const { runtime, now, log } = await memoryParts();
  const client = new TransactionClient(await memoryOptions(transactionCalls, runtime, now, coprocessor));
  const session = new TestSession(new SqlNode({ client, runtime, now, log }));
  await session.run('CREATE TABLE t (id INT, s TEXT)');
  await session.run("INSERT INTO t VALUES (1, 'a')");
  await session.run('CREATE TABLE many (id INT AUTO_INCREMENT PRIMARY KEY, s TEXT)');
  await session.run(`INSERT INTO many (s) VALUES ${many("('a')")}`);
  expect(await session.run(sql)).toBe('1');
  expect(completed).toBe(expectedRequests);
});
