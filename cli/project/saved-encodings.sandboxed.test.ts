/**
 * Goal: `update` and `init --from` never damage what a student has written, however the editor has saved it.
 * Method: write a function of a project in several encodings, let the command change the comments, and compare bytes.
 */
import fs, { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { Command } from 'commander';

import { define as defineInit } from '#cli/commands/init';
import { define as defineUpdate } from '#cli/commands/update';
import { print } from '#cli/print';
import { decodeText } from '#kit/decode-text';
import { treeFiles } from '#server/system/list-files';

import { addOwnPackage } from './own-package';

// Packing TypeKV takes long, and does not affect the student's files.
jest.mock('#cli/project/own-package', () => ({
  ...jest.requireActual<object>('#cli/project/own-package'),
  addOwnPackage: jest.fn(),
}));
jest.mock('#cli/print');
// The sandbox cannot load the formatter, which is an ES module. The layout of the stubs does not matter here.
jest.mock('oxfmt', () => ({ format: (_: string, code: string) => Promise.resolve({ code, errors: [] }) }));

const home = mkdtempSync(join(tmpdir(), 'typekv-encodings-'));
const [project, API] = [join(home, 'project'), 'labs/lab1/raw-api.ts'];
const start = process.cwd();

async function init(folder: string, flags: object): Promise<unknown> {
  return defineInit(new Command())(folder as never, { install: false, ...flags } as never);
}

async function update(guided: boolean): Promise<unknown> {
  return defineUpdate(new Command())(undefined as never, { guided, install: false } as never);
}

beforeAll(async () => {
  jest.mocked(addOwnPackage).mockResolvedValue('file:.typekv/typekv-1.tgz');
  await init(join(home, 'new'), { guided: false });
});
beforeEach(() => {
  cpSync(join(home, 'new'), project, { recursive: true });
  process.chdir(project);
});
afterEach(() => {
  process.chdir(start);
  rmSync(project, { recursive: true });
});
afterAll(() => rmSync(home, { recursive: true }));

const written = (own: string): string =>
  decodeText(readFileSync(API)).replace(/throw new NotImplemented\(.*/, `throw new Error('${own}');`);
const contents = (): string[][] => treeFiles(project, '.').map((path) => [path, readFileSync(path, 'hex')]);

/** The file with these bytes in a string of the student's function. */
function withBytes(hex: string): Buffer {
  const [before, after] = written('OWN').split("'OWN'");
  return Buffer.concat([Buffer.from(`${before}'`), Buffer.from(hex, 'hex'), Buffer.from(`'${after}`)]);
}

test.each<[string, () => Buffer]>([
  ['Windows-1252', () => withBytes('7370e4746572')],
  ['GBK', () => withBytes('d6d0cec4')],
  ['Shift-JIS', () => withBytes('955c8ea6')],
  ['UTF-8 whose last character is cut', () => Buffer.from(`${written('x')}// €`).subarray(0, -1)],
  ['UTF-16 whose last character is cut', () => Buffer.from(`\ufeff${written('x')}// €`, 'utf16le').subarray(0, -1)],
  ['UTF-16 without a mark', () => Buffer.from(written('x'), 'utf16le')],
])('a file in %s is refused by name, and nothing changes', async (_, saved) => {
  writeFileSync(API, saved());
  const before = contents();
  jest.mocked(addOwnPackage).mockImplementationOnce(async () => {
    writeFileSync('.typekv/typekv-2.tgz', '');
    return 'file:.typekv/typekv-2.tgz';
  });
  await expect(update(true)).rejects.toThrow(/labs\/lab1\/raw-api\.ts: .*as UTF-8\.\nNothing was changed/);
  expect(contents()).toEqual(before);
});

test('init --from refuses a file that it would damage, and leaves no folder', async () => {
  writeFileSync(API, withBytes('e4'));
  await expect(init(join(home, 'copy'), { from: project, guided: true })).rejects.toThrow(/raw-api\.ts: .*as UTF-8/);
  expect(existsSync(join(home, 'copy'))).toBe(false);
});

test("a full disk does not truncate a student's file", async () => {
  const text = written('mine');
  writeFileSync(API, text);
  const write = fs.writeFileSync;
  const spy = jest.spyOn(fs, 'writeFileSync').mockImplementation((file, data, options) => {
    if (!String(file).includes('raw-api.ts')) return write(file, data, options);
    write(file, '');
    throw Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
  });
  await expect(update(true).finally(() => spy.mockRestore())).rejects.toMatchObject({ code: 'ENOSPC' });
  expect(readFileSync(API, 'utf8')).toBe(text);
});

test('a file in an old encoding is no obstacle if it needs no change', async () => {
  const bytes = withBytes('e4');
  writeFileSync(API, bytes);
  expect([await update(false), readFileSync(API)]).toEqual([0, bytes]);
});

const marked = (text: string): string => `\ufeff${text.replaceAll('\n', '\r\n')}`;

test.each<[string, (text: string) => string, (text: string) => Buffer]>([
  ['UTF-8', (text) => text, (text) => Buffer.from(text)],
  ['UTF-8 with a mark and CRLF', marked, (text) => Buffer.from(text)],
  ['UTF-16', marked, (text) => Buffer.from(text, 'utf16le')],
  ['UTF-16 with the other order of bytes', marked, (text) => Buffer.from(text, 'utf16le').swap16()],
])('a file in %s is updated in UTF-8, with its characters, mark and line endings', async (_, layout, encode) => {
  const own = 'später 表 😀 \ufffd';
  writeFileSync(API, encode(layout(written(own))));
  await update(true);
  const text = decodeText(readFileSync(API));
  expect([text.includes('@hint'), text.includes(own), readFileSync(API, 'utf8')]).toEqual([true, true, layout(text)]);
});

test('in a file with mixed line endings, each line that stays keeps its ending', async () => {
  const mine = '// One.\r\n// Two.\n\r\n// Three.\r// Four.\n// Five.';
  writeFileSync(API, `${written('mine').replace('\n', '\r\n')}${mine}`);
  await update(true);
  const text = readFileSync(API, 'utf8');
  expect([/@hint.*\r\n/.test(text), text.includes("Error('mine');\n"), text.slice(-mine.length)]).toEqual([
    true,
    true,
    mine,
  ]);
});

test('no file is written after a conflict is shown, because the student may then edit the project', async () => {
  writeFileSync(API, 'function unfinished(');
  jest.mocked(print).mockClear();
  await update(true);
  const steps = jest.mocked(print).mock.calls.flatMap(([line]) => /^updated|Yours stays/.exec(line) ?? []);
  expect(steps.slice(steps.indexOf('Yours stays') - 1)).toEqual(['updated', 'Yours stays']);
});
