/**
 * Goal: each statement gets an answer or a named error, no number is infinite or NaN, and the next statement works.
 * Method: a new server per seed gets statements with extreme values, as text or prepared with binary parameters. It
 * also gets a golden script or the statements of the random comparison. Some of all these are mutated.
 */
import { join } from 'node:path';

import type { RandomIntegers } from '#harness/checkers/linearizability/testing/random-integers';
import { fuzz, mutatedBytes } from '#harness/testing/fuzz';
import { SqlClient, SqlServerError } from '#sql/protocol/sql-client';
import { withMemoryServer } from '#sql/testing/golden/memory-server';
import { MARIADB } from '#sql/testing/golden/real-servers';
import { SCRIPTS, readScript, scriptNames } from '#sql/testing/golden/script';
import { Random } from '#sql/testing/random/random';
import { reset, stepsOf } from '#sql/testing/random/random-run';

import { extremeParameters } from './extreme-parameters';
import { EXTREME_VALUES, ExtremeStatements } from './extreme-statements';

const SEEDS = 4;
const EXTREME_STATEMENTS_PER_SEED = 100;
const NOT_A_VALUE = /NaN|Infinity|undefined|\[object /;
/** These statements are meant to wait, to end the connection, or to limit the time of the next statement. */
const AVOIDED = /SLEEP|KILL|RELEASE\s*$|wait_timeout|max_\w+_time/i;
const TOKEN = /'(?:[^'\\]|\\.)*'|[\w.@]+|\S/g;

function mutatedTokens(random: RandomIntegers, sql: Buffer, others: readonly Buffer[]): Buffer {
  const tokensOf = (bytes: Buffer): string[] => bytes.toString('latin1').match(TOKEN) ?? [''];
  const tokens = tokensOf(sql);
  const literals = [...tokens.keys()].filter((i) => /^['\d]/.test(tokens[i]!));
  if (literals.length > 0 && random.chance(70))
    tokens[random.pick(literals)] = Buffer.from(random.pick(EXTREME_VALUES)).toString('latin1');
  else {
    const [at, length] = [random.below(tokens.length), 1 + random.below(4)];
    const repeated = `${tokens.slice(at, at + length).join(' ')} `.repeat(random.pick([0, 2, 300]));
    tokens.splice(at, length, random.chance(50) ? repeated : random.pick(tokensOf(random.pick(others))));
  }
  return Buffer.from(tokens.join(' '), 'latin1');
}

class FuzzedSession {
  inputs = 0;
  private readonly sent: Buffer[] = [];

  constructor(
    private readonly client: SqlClient,
    private readonly random: RandomIntegers,
  ) {}

  /** @returns whether the statement has succeeded */
  query(sql: Buffer): Promise<boolean> {
    this.sent.push(sql);
    return this.check(sql, '', async () => (await this.client.queryRaw(sql)).rows);
  }

  async queryMutated(sql: Buffer): Promise<void> {
    const { random, sent } = this;
    await this.query(random.chance(85) ? mutatedTokens(random, sql, [sql, ...sent]) : mutatedBytes(random, sql));
  }

  async execute(sql: string, choices: Random): Promise<void> {
    const { client, random } = this;
    const valid = extremeParameters(choices, sql.split('?').length - 1);
    const parameters = random.chance(15) ? mutatedBytes(random, valid) : valid;
    await this.check(Buffer.from(sql), ` with ${parameters.toString('hex')}`, async () => {
      const id = await client.prepare(sql);
      if (random.chance(10)) await client.sendPiece(id, random.below(3), mutatedBytes(random, Buffer.from('é1')));
      return client.executeRaw(id, parameters);
    });
  }

  private async check(sql: Buffer, more: string, run: () => Promise<readonly (readonly unknown[])[]>) {
    const text = sql.toString();
    if (AVOIDED.test(text) || NOT_A_VALUE.test(text)) return false;
    this.inputs++;
    try {
      const answer = await run().catch((error: unknown) => {
        if (error instanceof SqlServerError && !error.message.startsWith('Internal error')) return undefined;
        throw error;
      });
      expect(answer?.join() ?? '').not.toMatch(NOT_A_VALUE);
      expect((await this.client.query('SELECT 1 LIMIT 1')).rows).toEqual([['1']]);
      return answer !== undefined;
    } catch (cause) {
      throw new Error(`${text}${more}\n${String(cause)}`, { cause });
    }
  }
}

async function sendExtremes(session: FuzzedSession, random: RandomIntegers): Promise<void> {
  const choices = new Random(random.below(2 ** 31));
  const statements = new ExtremeStatements(choices);
  for (const sql of statements.setUp()) await session.query(Buffer.from(sql));
  for (let i = 0; i < EXTREME_STATEMENTS_PER_SEED; i++) {
    if (random.chance(30)) await session.execute(statements.next(true), choices);
    else if (random.chance(10)) await session.queryMutated(Buffer.from(statements.next(false)));
    else await session.query(Buffer.from(statements.next(false)));
  }
}

async function sendScript(session: FuzzedSession, random: RandomIntegers): Promise<void> {
  const statements = readScript(join(SCRIPTS, random.pick(scriptNames()))).flatMap((block) => block.statements);
  for (const { sql } of statements) {
    if (random.chance(70)) await session.queryMutated(sql);
    await session.query(sql);
  }
}

async function sendRandomRun(session: FuzzedSession, random: RandomIntegers): Promise<void> {
  const steps = stepsOf(random.below(2 ** 31));
  for (let step = steps.next(''); !step.done;) {
    const sql = Buffer.from(step.value.sql);
    const isDone = await session.query(sql);
    if (step.value.isProbe !== true) await session.queryMutated(sql);
    step = steps.next(isDone ? 'ok' : 'error ');
  }
}

test('no statement and no parameter causes an internal error, an infinite number or a dead connection', () =>
  fuzz('SQL statements', SEEDS, (random) =>
    withMemoryServer(async (port) => {
      const client = await SqlClient.connect(port);
      const session = new FuzzedSession(client, random);
      await reset(client, 'golden', MARIADB.collation);
      const send = random.chance(80) ? sendExtremes : random.pick([sendScript, sendScript, sendRandomRun]);
      await send(session, random);
      client.close();
      return session.inputs;
    }),
  ));
