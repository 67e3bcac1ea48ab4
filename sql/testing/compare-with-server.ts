/**
 * Sends the same random statements to TypeKV and to MariaDB or MySQL, and prints a short reproduction of each
 * difference:
 *
 *     npm run compare:sql -- [--server mariadb|mysql] [--statements 2000] [--seed 1] [--no-shrink]
 *                            [--port TYPEKV] [--server-port PORT]
 *
 * Without a port, the program starts that server itself, and TypeKV keeps its data in memory. A running server must be
 * on this machine, and let root in without a password. The program creates and drops a database `random_PID`.
 *
 * TypeKV mostly follows MariaDB if the two servers differ. So a difference from MySQL is a fault only if the printed
 * script has a third answer in MariaDB, or uses something that only MySQL has.
 */
import { parseArgs } from 'node:util';

import { SqlClient } from '#sql/protocol/sql-client';

import { withMemoryServer } from './golden/memory-server';
import { MARIADB, MYSQL, type RealServer, withRealServer } from './golden/real-servers';
import { type Step, answerTo, isError, reset, stepsOf } from './random/random-run';

const DATABASE = `random_${process.pid}`;
const PROGRESS_STATEMENTS = 500;

const SERVERS: ReadonlyMap<string, RealServer> = new Map([
  ['mariadb', MARIADB],
  ['mysql', MYSQL],
]);

interface Clients {
  readonly own: SqlClient;
  readonly other: SqlClient;
  readonly server: RealServer;
}

async function resetBoth({ own, other, server }: Clients): Promise<void> {
  await Promise.all([own, other].map((client) => reset(client, DATABASE, server.collation)));
}

async function answersTo({ own, other, server }: Clients, step: Step): Promise<[own: string, other: string]> {
  const expected = await answerTo(other, step);
  if (server === MARIADB) return [await answerTo(own, step), expected];
  if (step.kind !== 'definition' || !isError(expected))
    return [valuesIn(await answerTo(own, step)), valuesIn(expected)];
  // Many generated definitions are valid only in MariaDB. Skip them, but end the transaction as they would.
  for (const client of [own, other]) await client.query('COMMIT');
  return [valuesIn(expected), valuesIn(expected)];
}

/** TypeKV has the error codes and the result types of MariaDB, so these are not compared with MySQL's. */
function valuesIn(answer: string): string {
  return isError(answer) ? 'error (any code)' : answer.replace(/^.*\n/, '');
}

/** Removes the statements without which the answers to the last one stay the same. */
async function shrink(clients: Clients, history: readonly Step[], last: Step, answers: string[]): Promise<Step[]> {
  let needed = [...history];
  for (let size = Math.ceil(needed.length / 2); size >= 1; size = Math.floor(size / 2))
    for (let end = needed.length; end > 0; end -= size) {
      const fewer = needed.toSpliced(Math.max(0, end - size), Math.min(size, end));
      await resetBoth(clients);
      for (const step of fewer) await answersTo(clients, step);
      if (printDifference(await answersTo(clients, last), clients) === printDifference(answers, clients))
        needed = fewer;
    }
  return needed;
}

/** The first lines that only one of the answers has. */
function printDifference(answers: readonly string[], { server }: Clients): string {
  const [own, other] = answers.map((answer) => answer.split('\n')) as [string[], string[]];
  const first = own.findIndex((line, i) => line !== other[i]);
  const shown = (lines: string[], others: string[]): string => {
    const only = lines.filter((line) => !others.includes(line));
    return (only.length > 0 ? only : lines.slice(first < 0 ? own.length : first)).slice(0, 2).join(' ¶ ');
  };
  return [
    `-- TypeKV  (${own.length} lines): ${shown(own, other)}`,
    `-- ${server.name.padEnd(7)} (${other.length} lines): ${shown(other, own)}`,
  ].join('\n');
}

class Comparison {
  statements = 0;
  withUsing = 0;
  failed = 0;
  probes = 0;
  differences = 0;

  constructor(
    private readonly clients: Clients,
    private readonly shrinks: boolean,
  ) {}

  /** A run ends at its first difference, because the servers may have different data from then on. */
  async run(seed: number): Promise<void> {
    await resetBoth(this.clients);
    const history: Step[] = [];
    const steps = stepsOf(seed);
    for (let next = steps.next(); next.done !== true;) {
      const step = next.value;
      const [own, other] = await answersTo(this.clients, step);
      this[step.isProbe ? 'probes' : 'statements']++;
      if (step.sql.includes('USING (')) this.withUsing++;
      if (isError(other)) this.failed++;
      if (!step.isProbe && this.statements % PROGRESS_STATEMENTS === 0) console.error(this.summary());
      if (own !== other) return this.report(seed, history, step, [own, other]);
      if (step.kind !== 'query') history.push(step);
      next = steps.next(other);
    }
  }

  summary(): string {
    return (
      `-- ${this.statements} statements (${this.withUsing} with USING, ` +
      `${this.failed} failed in ${this.clients.server.name}), ` +
      `${this.probes} reads of whole tables: ${this.differences} differences`
    );
  }

  private async report(seed: number, history: readonly Step[], step: Step, answers: string[]): Promise<void> {
    this.differences++;
    const needed = this.shrinks ? await shrink(this.clients, history, step, answers) : history;
    const script = [...needed, step].map(({ sql }) => `${sql};`);
    console.log([`-- seed ${seed}`, ...script, printDifference(answers, this.clients), ''].join('\n'));
  }
}

function numberOf(name: string, text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new Error(`--${name} needs a whole number, not '${text}'`);
  return Number(text);
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      statements: { type: 'string', default: '2000' },
      seed: { type: 'string', default: '1' },
      port: { type: 'string' },
      server: { type: 'string', default: 'mariadb' },
      'server-port': { type: 'string' },
      'no-shrink': { type: 'boolean', default: false },
    },
  });
  const [statements, firstSeed] = [numberOf('statements', values.statements), numberOf('seed', values.seed)];
  const server = SERVERS.get(values.server);
  if (server === undefined) throw new Error(`--server needs mariadb or mysql, not '${values.server}'`);
  const withOther: typeof withMemoryServer = (work) => withRealServer(server, work);
  const withServer = (
    name: 'port' | 'server-port',
    start: typeof withMemoryServer,
    work: (port: number) => Promise<void>,
  ) => (values[name] === undefined ? start(work) : work(numberOf(name, values[name])));
  await withServer('port', withMemoryServer, (ownPort) =>
    withServer('server-port', withOther, async (otherPort) => {
      const clients = [await SqlClient.connect(ownPort), await SqlClient.connect(otherPort)] as const;
      const comparison = new Comparison({ own: clients[0], other: clients[1], server }, !values['no-shrink']);
      try {
        for (let seed = firstSeed; comparison.statements < statements; seed++) await comparison.run(seed);
        for (const client of clients) await client.query(`DROP DATABASE IF EXISTS ${DATABASE}`);
      } finally {
        for (const client of clients) client.close();
      }
      console.log(comparison.summary());
      if (comparison.differences > 0) process.exitCode = 1;
    }),
  );
}

void main();
