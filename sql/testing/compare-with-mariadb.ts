/**
 * Sends the same random queries to two servers, and prints those with different answers:
 *
 *     node -C reference -r ./harness/typescript/register.js sql/testing/compare-with-mariadb.ts OWN_PORT MARIADB_PORT
 *     [QUERIES] [FIRST_SEED]
 *
 * Both servers must be on this machine, and let root in without a password. MariaDB needs the collation of TypeKV:
 * start it with `--character-set-server=utf8mb4 --collation-server=utf8mb4_nopad_bin
 * --default-time-zone=+00:00`. Its database `test` is used.
 */
import { randomQuery } from './random/random-query';
import { randomTables } from './random/recorded-queries';
import { haveSameRows } from './random/same-rows';
import { type Answer, AnswerError, SqlClient } from '#sql/protocol/sql-client';

const QUERIES_PER_SEED = 100;

async function answerOf(client: SqlClient, sql: string): Promise<Answer | AnswerError> {
  try {
    return await client.query(sql);
  } catch (error) {
    if (error instanceof AnswerError) return error;
    throw error;
  }
}

function isSame(own: Answer | AnswerError, other: Answer | AnswerError, sql: string): boolean {
  if (own instanceof AnswerError || other instanceof AnswerError)
    return own instanceof AnswerError && other instanceof AnswerError && own.code === other.code;
  return haveSameRows(own.rows, other.rows, sql.includes('ORDER BY'));
}

function shown(answer: Answer | AnswerError): string {
  return answer instanceof AnswerError ? `${answer.code} ${answer.message}` : JSON.stringify(answer.rows).slice(0, 400);
}

async function main([ownPort, otherPort, queries = '1000', firstSeed = '1']: readonly string[]): Promise<void> {
  const [own, other] = [
    await SqlClient.connect(Number(ownPort), { database: 'test' }),
    await SqlClient.connect(Number(otherPort), { database: 'test' }),
  ];
  for (const client of [own, other]) await client.query('SET NAMES utf8mb4 COLLATE utf8mb4_nopad_bin');
  // A fresh MariaDB installation creates the database `test` with another collation.
  await other.query('ALTER DATABASE test COLLATE utf8mb4_nopad_bin');
  let [different, compared, refused] = [0, 0, 0];
  for (let seed = Number(firstSeed); compared < Number(queries); seed++) {
    const { random, tables } = randomTables(seed);
    for (const sql of tables.flatMap(({ statements }) => statements))
      for (const client of [own, other]) await client.query(sql);
    for (let i = 0; i < QUERIES_PER_SEED && compared < Number(queries); i++) {
      const sql = randomQuery(random, tables);
      const answers = await Promise.all([answerOf(own, sql), answerOf(other, sql)]);
      compared++;
      if (answers[1] instanceof AnswerError) refused++;
      if (compared % 1_000 === 0)
        console.log(`${compared} queries, ${different} with different answers; MariaDB refused ${refused}`);
      if (isSame(...answers, sql)) continue;
      different++;
      console.log(`seed ${seed}: ${sql}\n  TypeKV:  ${shown(answers[0])}\n  MariaDB: ${shown(answers[1])}`);
    }
  }
  own.close();
  other.close();
}

if (require.main === module) void main(process.argv.slice(2));
