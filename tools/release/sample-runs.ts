/**
 * Runs the commands that write results or data, always with the same input. The recorder runs this with a release, and
 * a test with the current code.
 */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { parse } from 'csv-parse/sync';

import { EXIT } from '#cli/exit-codes';
import type { ClusterStatus } from '#server/supervisor/cluster-status';
import { freePorts } from '#server/supervisor/free-ports';
import { type Pending, waitUntil } from '#server/system/waiting';
import { SqlClient } from '#sql/protocol/sql-client';

import type { CheckoutProgram } from './checkout-program';
import { type Names, readJson } from './names';

const FAILING_TEST = 'acknowledged-survives-crash';

/** Copies the reference into `solution`, and injects a bug: lab1 does not sync its writes. */
export function writeFailingSolution(root: string, solution: string): void {
  cpSync(join(root, 'reference'), solution, { recursive: true, filter: (file) => !file.endsWith('.test.ts') });
  const file = join(solution, 'lab1', 'standalone-storage.ts');
  writeFileSync(file, readFileSync(file, 'utf8').replaceAll('{ sync: true }', '{ sync: false }'));
}

/**
 * Grades a failing solution in several ways. The replay file is in `folder/reports`.
 * @returns the fields of the results
 */
export async function sampleGrades(typekv: CheckoutProgram, folder: string): Promise<Names> {
  const at = (name: string): string => join(folder, name);
  const solution = ['--solution', at('ada'), '--workers', '1'];
  writeFailingSolution(typekv.root, at('ada'));
  const formats = ['json', 'gradescope', 'junit'].flatMap((format) => [`--${format}`, at(format)]);
  const test = ['--test', FAILING_TEST];
  await typekv.run(['grade', 'lab1', ...test, ...solution, ...formats, '--report', at('reports')], EXIT.failed);
  await typekv.run(['soak', '--part', 'lab1', ...solution, '--json', at('soak')], EXIT.failed);
  const options = [...test, '--workers', '1', '--allow-no-sandbox', '--confirm', 'ada=0'];
  await typekv.run(['class', at('ada'), '--parts', 'lab1', ...options, '--out', at('class')]);
  return {
    'grade --json': jsonFields(readJson(at('json'))),
    'grade --gradescope': jsonFields(readJson(at('gradescope'))),
    'grade --junit': xmlFields(readFileSync(at('junit'), 'utf8')),
    'soak --json': jsonFields(readJson(at('soak'))),
    'class.json': jsonFields(readJson(at('class/class.json'))),
    'times.json': jsonFields(readJson(at('class/times.json'))),
    'class.csv': parse(readFileSync(at('class/class.csv'), 'utf8'))[0]!,
  };
}

/**
 * Fills a cluster in `folder/data` and stops it. Its export is `folder/export.jsonl`. A test in `tests/releases/`
 * expects exactly these data of every release.
 * @returns the fields of the results
 */
export async function sampleCluster(typekv: CheckoutProgram, folder: string): Promise<Names> {
  const directory = ['--directory', join(folder, 'data')];
  const kv = (...words: string[]): Promise<string> => typekv.run(['kv', ...words, ...directory, '--timeout', '60']);
  const lines = async (...words: string[]): Promise<string[]> =>
    jsonFields((await typekv.run([...words, ...directory])).match(/.+/g)!.map((line): unknown => JSON.parse(line)));
  const status = async (): Promise<ClusterStatus> =>
    JSON.parse(await typekv.run(['cluster', 'status', '--json', ...directory])) as ClusterStatus;
  const basePort = await freePorts(4);
  const sqlPort = basePort + 3;
  try {
    const settings = ['--base-port', String(basePort), '--region-size', '4KiB'];
    await typekv.start(['cluster', '--solution', 'reference', ...settings, ...directory], 'Up: store');
    for (const words of RAW_WRITES) await kv(...words);
    for (const operations of TRANSACTIONS) await kv('txn', ...operations);
    await typekv.start(['sql', '--port', String(sqlPort), ...directory], 'Press Ctrl-C');
    const client = await SqlClient.connect(sqlPort);
    for (const statement of STATEMENTS) await client.query(statement);
    client.close();
    await kv('export', join(folder, 'export.jsonl'));
    await untilSplit(status);
    const feed = ['changefeed', '--from', '0', '--once', '--resolved'];
    return {
      'kv export': await lines('kv', 'export', '--timeout', '60'),
      changefeed: await lines(...feed),
      'changefeed --table': await lines(...feed, '--table', 'test.orders'),
      'cluster status --json': jsonFields(await status()),
    };
  } finally {
    await typekv.stop();
  }
}

/** Regions split in the background, and the tests of the stored data expect more than four. */
function untilSplit(status: () => Promise<ClusterStatus>): Promise<undefined> {
  const look = async (): Promise<Pending | { result: undefined }> =>
    (await status()).regions.length > 4 ? { result: undefined } : { what: 'the regions to split' };
  return waitUntil(look, { patienceMs: 120_000 });
}

const RAW_WRITES = [
  ...[1, 2, 3, 4, 5, 6, 7, 8, 9].map((i) => ['put', `key-${i}`, `value-${i}`]),
  ['put', 'key-2', 'changed'],
  ['delete', 'key-3'],
  ['delete', 'key-8'],
];

const TRANSACTIONS = [
  Array.from({ length: 40 }, (_, i) => `put account-${i + 10} ${'100'.padStart(200, '0')}`),
  ['put account-10 70', 'put account-49 130'],
  ['delete account-20'],
];

const STATEMENTS = [
  `CREATE TABLE orders (
    id INT AUTO_INCREMENT PRIMARY KEY, customer VARCHAR(40) NOT NULL, total DECIMAL(10, 2), placed DATETIME,
    code VARBINARY(8), state VARCHAR(8) DEFAULT 'open', KEY (customer), UNIQUE (code))`,
  `INSERT INTO orders (customer, total, placed, code, state) VALUES
    ('Zoë', 19.90, '2026-01-02 03:04:05', X'89504E47', 'paid'), ('ada', 0.01, NULL, NULL, 'open'),
    ('Ada', -5, '2026-12-31 23:59:59', X'00', 'open'), ('deleted', 1, NULL, NULL, 'open')`,
  'DELETE FROM orders WHERE id = 4',
];

/** The paths of all fields, such as `parts.tests.id`. Arrays take no step. */
export function jsonFields(value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return [];
  const paths = Array.isArray(value)
    ? value.flatMap(jsonFields)
    : Object.entries(value).flatMap(([key, inner]) => [key, ...jsonFields(inner).map((path) => `${key}.${path}`)]);
  return [...new Set(paths)].sort();
}

/** The attributes of all elements, such as `testcase.name`. */
function xmlFields(xml: string): string[] {
  const paths = [...xml.matchAll(/<(\w+)([^>]*)>/g)].flatMap(([, element, attributes]) =>
    [...attributes!.matchAll(/(\w+)="[^"]*"/g)].map(([, attribute]) => `${element}.${attribute}`),
  );
  return [...new Set(paths)].sort();
}
