/**
 * Sends the same random statements to TypeKV and to MariaDB, and prints a short reproduction of each difference:
 *
 *     npm run compare:sql -- [--statements 2000] [--seed 1] [--port TYPEKV] [--mariadb-port PORT] [--no-shrink]
 *
 * Without a port, the program starts that server itself, and TypeKV keeps its data in memory. A running server must be
 * on this machine, and let root in without a password. The program creates and drops a database `random_PID`.
 */
import { parseArgs } from 'node:util';

import { SqlClient } from '#sql/protocol/sql-client';

import { withMariaDb } from './golden/mariadb-server';
import { withMemoryServer } from './golden/memory-server';
import { type Step, answerTo, isError, reset, stepsOf } from './random/random-run';

const DATABASE = `random_${process.pid}`;
const PROGRESS_STATEMENTS = 500;

/** TypeKV and MariaDB. */
type Clients = readonly SqlClient[];

async function answersTo(clients: Clients, step: Step): Promise<[own: string, other: string]> {
  return (await Promise.all(clients.map((client) => answerTo(client, step)))) as [string, string];
}

/** Removes the statements without which the answers to the last one stay the same. */
async function shrink(clients: Clients, history: readonly Step[], last: Step, answers: string[]): Promise<Step[]> {
  let needed = [...history];
  for (let size = Math.ceil(needed.length / 2); size >= 1; size = Math.floor(size / 2))
    for (let end = needed.length; end > 0; end -= size) {
      const fewer = needed.toSpliced(Math.max(0, end - size), Math.min(size, end));
      await Promise.all(clients.map((client) => reset(client, DATABASE)));
      for (const step of fewer) await answersTo(clients, step);
      if (printDifference(await answersTo(clients, last)) === printDifference(answers)) needed = fewer;
    }
  return needed;
}

/** The first lines that only one of the answers has. */
function printDifference(answers: readonly string[]): string {
  const [own, other] = answers.map((answer) => answer.split('\n')) as [string[], string[]];
  const first = own.findIndex((line, i) => line !== other[i]);
  const shown = (lines: string[], others: string[]): string => {
    const only = lines.filter((line) => !others.includes(line));
    return (only.length > 0 ? only : lines.slice(first < 0 ? own.length : first)).slice(0, 2).join(' ¶ ');
  };
  return [
    `-- TypeKV  (${own.length} lines): ${shown(own, other)}`,
    `-- MariaDB (${other.length} lines): ${shown(other, own)}`,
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
    await Promise.all(this.clients.map((client) => reset(client, DATABASE)));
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
      `-- ${this.statements} statements (${this.withUsing} with USING, ${this.failed} failed in MariaDB), ` +
      `${this.probes} reads of whole tables: ${this.differences} differences`
    );
  }

  private async report(seed: number, history: readonly Step[], step: Step, answers: string[]): Promise<void> {
    this.differences++;
    const needed = this.shrinks ? await shrink(this.clients, history, step, answers) : history;
    const script = [...needed, step].map(({ sql }) => `${sql};`);
    console.log([`-- seed ${seed}`, ...script, printDifference(answers), ''].join('\n'));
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
      'mariadb-port': { type: 'string' },
      'no-shrink': { type: 'boolean', default: false },
    },
  });
  const [statements, firstSeed] = [numberOf('statements', values.statements), numberOf('seed', values.seed)];
  const withServer = (
    name: 'port' | 'mariadb-port',
    start: typeof withMariaDb,
    work: (port: number) => Promise<void>,
  ) => (values[name] === undefined ? start(work) : work(numberOf(name, values[name])));
  await withServer('port', withMemoryServer, (ownPort) =>
    withServer('mariadb-port', withMariaDb, async (otherPort) => {
      const clients = [await SqlClient.connect(ownPort), await SqlClient.connect(otherPort)];
      const comparison = new Comparison(clients, !values['no-shrink']);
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
