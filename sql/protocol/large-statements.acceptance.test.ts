/** Goal: a large statement stays within the memory and the limits of a server. Method: a server with a small pool. */
import { memoryLimits } from '#sql/limits/server-memory';
import { Lexer } from '#sql/parser/lexer';
import { SqlServer } from '#sql/server';
import { SqlSession } from '#sql/session/session';
import { memoryData } from '#sql/testing/memory-sql';

import { SqlClient } from './sql-client';

const MIB = 1024 * 1024;
const rows = (count: number): string => `INSERT INTO t VALUES (1)${',(1)'.repeat(count - 1)}`;

let server: SqlServer;
let client: SqlClient;

beforeAll(async () => {
  server = new SqlServer({ ...(await memoryData()), limits: { ...memoryLimits(), rows: 4 * MIB } });
  client = await SqlClient.connect(await server.start({ host: '127.0.0.1', port: 0 }));
  await client.query('CREATE TABLE t (a INT)');
});

afterEach(() => jest.restoreAllMocks());

afterAll(async () => {
  client.close();
  await server.stop();
});

test.each([
  ['text', `SELECT 1 /* ${' '.repeat(3 * MIB)} */`],
  ['tree', rows(20_000)],
])('a statement whose %s does not fit is refused, and frees its memory', async (_, sql) => {
  await expect(client.query(sql)).rejects.toMatchObject({ code: 1038 });
  await client.query(`SELECT 1 /* ${' '.repeat(1.9 * MIB)} */`);
});

test('KILL ends a statement while it is parsed', async () => {
  const { startParsing } = SqlSession.prototype;
  jest.spyOn(SqlSession.prototype, 'startParsing').mockImplementation(function (this: SqlSession) {
    setImmediate(() => this.kill('query'));
    return startParsing.call(this);
  });
  const tokens = jest.spyOn(Lexer.prototype, 'tokens');
  await expect(client.query(`SELECT 1 /* ${' '.repeat(MIB)} */`)).rejects.toMatchObject({ code: 1317 });
  expect(tokens).not.toHaveBeenCalled();
});
