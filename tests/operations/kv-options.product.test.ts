/** Goal: each option that an operation of `kv` accepts has its effect. Method: commands against a real cluster. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { OPERATIONS } from '#operations/commands/kv';
import { EXIT } from '#cli/exit-codes';
import { freePorts } from '#server/supervisor/free-ports';

import { callTypekv } from '../cli/testing/call-typekv';
import { type Ended, ended, runTypekv, startTypekv } from '../cli/testing/run-typekv';

const directory = mkdtempSync(join(tmpdir(), 'typekv-kv-options-'));
const [emptyExport, file] = [join(directory, 'empty.jsonl'), join(directory, 'export.jsonl')];

/** Only an operation that reads standard input needs a process. */
function kv(words: readonly string[], input?: string): Promise<Ended> {
  if (input === undefined) return callTypekv('kv', '--directory', directory, ...words);
  const child = startTypekv('kv', '--directory', directory, ...words);
  child.stdin!.on('error', () => undefined).end(input);
  return ended(child);
}

beforeAll(async () => {
  const start = `cluster --detach --stores 1 --solution reference --base-port ${await freePorts(1)}`;
  const { status, stderr } = await runTypekv(...start.split(' '), '--directory', directory);
  if (status !== EXIT.pass) throw new Error(`The cluster has not started: ${stderr}`);
  writeFileSync(emptyExport, '{"typekv":2}\n{"entries":0}\n');
  await kv(['shell'], ['x1', 'x2', 'y'].map((key) => `put ${key} 1\nraw put ${key} 2\n`).join(''));
});

afterAll(async () => {
  await runTypekv('cluster', 'stop', '--directory', directory);
  rmSync(directory, { recursive: true });
});

/** The arguments of each operation. No key is hexadecimal, and none of the operations changes the data. */
const ARGUMENTS: Readonly<Record<string, readonly string[]>> = {
  put: ['y', '2'],
  get: ['y'],
  delete: ['z'],
  scan: [],
  txn: ['scan'],
  shell: [],
  export: [],
  import: [emptyExport],
};

/** For each option, a value that changes the output of every operation that reads it. */
const VALUES = { cf: ['nonesuch'], hex: [], limit: ['1'], prefix: ['x'], skip: ['9'] } as const;

test.each(Object.entries(OPERATIONS))('each option that %s lists changes its output', async (name, { options }) => {
  const output = async (...more: string[]): Promise<string> => {
    const { stdout, stderr } = await kv([name, ...ARGUMENTS[name]!, ...more], name === 'shell' ? 'scan\n' : undefined);
    return (stdout + stderr).replaceAll(/"(?:timestamp|crc)":"\w+"/g, '');
  };
  const plain = await output();
  for (const option of options)
    expect([option, await output(`--${option}`, ...VALUES[option])]).not.toEqual([option, plain]);
});

test('txn and shell store bytes with --hex', async () => {
  await kv(['txn', '--hex', 'put 00ff 0102']);
  await kv(['shell', '--hex'], 'put 01ff 03\n');
  const { stdout } = await kv(['txn', 'get 0x00ff', 'get 0x01ff', 'get 00ff']);
  expect(stdout).toBe('0x00ff\t0x0102\n0x01ff\t0x03\n00ff does not exist\n');
});

test('an export with --prefix has only these keys, continues only with this prefix, and can be imported', async () => {
  await kv(['export', '--prefix', 'x', file]);
  const whole = readFileSync(file, 'utf8');
  expect([...whole.matchAll(/"key":"(\w+)"/g)].map(([, key]) => key)).toEqual(['x1', 'x2', 'x1', 'x2']);
  writeFileSync(file, `${whole.split('\n').slice(0, 2).join('\n')}\n`);
  expect((await kv(['export', file])).stderr).toContain('it was begun with another --prefix');
  expect((await kv(['export', '--hex', '--prefix', '78', file])).stderr).toContain('it was begun without --hex');
  await kv(['export', '--prefix', 'x', file]);
  expect(readFileSync(file, 'utf8')).toBe(whole);
  expect((await kv(['import', file])).stdout).toBe('Imported 4 entries.\n');
});

test.each([
  ['another cluster', '0123456789abcdef', 'it was begun with another cluster'],
  ['0.10.0', undefined, 'does not name its cluster'],
])('an unfinished export of %s is not continued', async (_, cluster, message) => {
  const [first] = (await kv(['export'])).stdout.split('\n');
  const unfinished = `${JSON.stringify({ ...(JSON.parse(first!) as object), cluster })}\n`;
  writeFileSync(file, unfinished);
  expect(await kv(['export', file])).toMatchObject({ status: EXIT.usage, stderr: expect.stringContaining(message) });
  expect(readFileSync(file, 'utf8')).toBe(unfinished);
});
