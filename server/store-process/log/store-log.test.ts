/** Goal: people and programs can read a log, whatever text is in it, and it does not fill the disk. */
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { type LogFormat, type LogLevel, StoreLog } from './store-log';

let folder: string;
let file: string;
beforeEach(() => (file = join((folder = mkdtempSync(join(tmpdir(), 'typekv-log-'))), 'store-1.log')));
afterEach(() => rmSync(folder, { recursive: true }));

const logOf = (format: LogFormat, level: LogLevel = 'info', bytesMax?: number): StoreLog =>
  new StoreLog({ file, format, level }, { store: 1 }, bytesMax);
const lines = (): string[] => readFileSync(file, 'utf8').split('\n').slice(0, -1);

test('an event is one line for people, with its time, level and fields', () => {
  logOf('text').write('warn', 'snapshot failed', {
    region: 7,
    reason: 'no answer in time',
    bytes: undefined,
    stores: [1, 2],
  });
  expect(lines()).toEqual([
    expect.stringMatching(
      /^\d{4}-\S+Z warn {2}snapshot failed store=1 region=7 reason="no answer in time" stores=1,2$/,
    ),
  ]);
});

test('an event is one JSON object for programs', () => {
  logOf('json').write('info', 'became leader', { region: 7, term: 3 });
  expect(JSON.parse(lines()[0]!)).toEqual({
    time: expect.any(String),
    level: 'info',
    event: 'became leader',
    store: 1,
    region: 7,
    term: 3,
  });
});

test('events below the level are left out', () => {
  const log = logOf('text', 'warn');
  for (const level of ['error', 'warn', 'info', 'debug'] as const) log.write(level, level);
  expect(lines().map((line) => line.split(' ')[1])).toEqual(['error', 'warn']);
});

test.each(['text', 'json'] as const)(
  'as %s, the text of a user is no new line and no command for the terminal',
  (format) => {
    logOf(format).write('info', 'replica received', { range: '"a\x1b[2J\u009b"\nerror forged' });
    expect(lines()).toHaveLength(1);
    expect(lines()[0]).not.toMatch(/\p{Cc}/u);
  },
);

test('a log and the one before it stay below their size; only the user can read them', () => {
  const log = logOf('text', 'info', 1_000);
  for (let i = 0; i < 100; i++) log.write('info', 'event', { i });
  expect(lines().at(-1)).toMatch(/i=99$/);
  for (const name of [file, `${file}.1`])
    expect(statSync(name)).toMatchObject({ size: expect.any(Number), mode: 0o100600 });
  expect(Math.max(statSync(file).size, statSync(`${file}.1`).size)).toBeLessThanOrEqual(1_000);
  expect(existsSync(`${file}.2`)).toBe(false);
  logOf('text', 'info', 1_000).write('info', 'after a restart');
  expect(statSync(file).size).toBeLessThanOrEqual(1_000);
});

test('a log that cannot be written stops nothing', () => {
  const log = new StoreLog({ file: join(folder, 'missing', 'x.log'), format: 'text', level: 'info' }, {});
  expect(() => log.write('info', 'event')).not.toThrow();
});
