import { linkSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';

import { zipSync } from 'fflate';
import { createSync } from 'tar';

import { HandInAllowances } from '#teach/hand-in/allowance';
import { rawZip } from '#teach/hand-in/testing/raw-archives';
import { API, STORAGE, SampleFolder, lab1, outcome, project, work, zip } from '#teach/hand-in/testing/sample-hand-ins';

import { listArchive } from './list-archive';
import { Spool } from './spool';
import { DownloadAllowances, unpackDownload } from './unpack-download';

let folder: SampleFolder;
beforeEach(() => (folder = new SampleFolder()));
afterEach(() => folder.remove());

/** Replaces bytes in a zip file. No checksum covers the names. */
function patched(bytes: Uint8Array, from: string, to: string): Buffer {
  return Buffer.from(Buffer.from(bytes).toString('latin1').replaceAll(from, to), 'latin1');
}

/** A zip file with a field of its first entry changed, in the central directory. */
function withField(offset: number, value: number): Buffer {
  const bytes = zip(lab1('lab1', 'new'));
  bytes.writeUInt16LE(value, bytes.indexOf('PK\x01\x02') + offset);
  return bytes;
}

function tar(names: string[], gzip: boolean): Buffer {
  createSync({ gzip, cwd: folder.path, file: join(folder.path, 'made') }, names);
  return folder.bytes('made');
}

async function pathIn(bytes: Uint8Array): Promise<string> {
  const spool = new Spool(() => join(folder.path, 'spool'));
  return (await listArchive(spool.store(bytes), spool, new HandInAllowances()))[0]!.names.join('/');
}

test.each(['kv\\a.ts', './kv/a.ts', '/kv//a.ts', 'C:\\kv\\a.ts', '../../kv/a.ts'])('%s is kv/a.ts', async (path) => {
  expect(await pathIn(zip({ [path]: '' }))).toBe('kv/a.ts');
});

test.each([
  ['UTF-8', 'M\xc3\xbcller', 'Müller'],
  ['decomposed UTF-8', 'Mu\xcc\x88ller', 'Müller'],
  ['CP437', 'M\x81ller', 'Müller'],
])('a name without the flag for UTF-8 is read as %s', async (_, raw, name) => {
  const placeholder = '~'.repeat(raw.length);
  expect(await pathIn(patched(zip({ [placeholder]: '' }), placeholder, raw))).toBe(name);
});

/** A zip file whose names have these bytes, without the flag for UTF-8. */
function zipWithRawNames(files: Readonly<Record<string, string>>): Buffer {
  const placeholder = (name: string, i: number): string => String(i).padEnd(name.length, '~');
  const entries = Object.entries(files);
  const bytes = zip(Object.fromEntries(entries.map(([name, text], i) => [placeholder(name, i), text])));
  return entries.reduce((result, [name], i) => patched(result, placeholder(name, i), name), bytes);
}

const [ZHANG_WEI, LI_NA] = ['\xd5\xc5\xce\xb0', '\xc0\xee\xc4\xc8'];
const inFolder = (name: string, version: string): Record<string, string> =>
  Object.fromEntries([API, STORAGE].map((file) => [`${name}/lab1/${file}`, work(version)]));

test.each([
  ['GBK', ZHANG_WEI],
  ['Shift-JIS, where a second byte is a backslash', '\x95\x5c\x8e\xa6'],
  ['CP437', 'M\x81ller'],
  ['UTF-8 without the flag, as on macOS', 'Mu\xcc\x88ller'],
])('a folder whose name is in %s stays one folder, and its work is graded', async (_, name) => {
  const bytes = zipWithRawNames(inFolder(name, 'new'));
  expect((await pathIn(bytes)).split('/').slice(1)).toEqual(['lab1', API]);
  expect(outcome(await folder.handIn({ 'a.zip': bytes }))).toBe('new,new');
});

test('two names that cannot be decoded stay two folders', async () => {
  folder.write({ 'class.zip': zipWithRawNames({ ...inFolder(ZHANG_WEI, 'new'), ...inFolder(LI_NA, 'old') }) });
  const target = join(folder.path, 'class');
  await unpackDownload(join(folder.path, 'class.zip'), target, new DownloadAllowances());
  const outcomes = [];
  for (const name of readdirSync(target)) outcomes.push(outcome(await folder.read([`class/${name}`])));
  expect(outcomes.sort()).toEqual(['new,new', 'old,old']);
});

test.each([
  ['CP437', 'größe', 'gr\x94\xe1e', undefined],
  ['GBK', '张伟', ZHANG_WEI, 'unreadable'],
])('an imported file whose name is in %s is found, or the hand-in gets no grade', async (_, name, raw, state) => {
  const files = {
    ...inFolder('kv', 'new'),
    [`kv/lab1/${API}`]: `${work('new')}\nimport './${name}';`,
    [`kv/lab1/${raw}.ts`]: 'export {};',
  };
  expect((await folder.handIn({ 'a.zip': zipWithRawNames(files) })).problem?.state).toBe(state);
});

test("Info-ZIP's field for a Unicode path replaces the name", async () => {
  const field = Buffer.from('\x01____Иван');
  field.writeUInt32LE(crc32('Ivan'), 1);
  expect(await pathIn(zipSync({ Ivan: [new Uint8Array(), { extra: { 0x7075: field } }] }))).toBe('Иван');
});

test('two entries with one path are ambiguous, but of two that differ in case the exact one is graded', async () => {
  const twice = patched(zip({ ...lab1('lab1', 'old'), 'lab1/raw-apX.ts': work('new') }), 'apX', 'api');
  expect(outcome(await folder.handIn({ 'a.zip': twice }))).toBe('ambiguous');
  expect(outcome(await folder.read(['a.zip'], { use: `lab1/${API}#2` }))).toBe('new,old');
  const cases = zip({ 'lab1/Raw-Api.ts': work('old'), ...lab1('lab1', 'new') });
  expect(outcome(await folder.handIn({ 'a.zip': cases }))).toBe('new,new');
});

test.each([true, false])('a tar file has long names and hard links, and is refused if cut (gzip: %s)', async (gzip) => {
  const top = 'ü'.repeat(90);
  folder.write({ [`${top}/lab1/${API}`]: work('new') });
  linkSync(join(folder.path, top, 'lab1', API), join(folder.path, top, 'lab1', STORAGE));
  const bytes = tar([top], gzip);
  expect(outcome(await folder.handIn({ a: bytes }))).toBe('new,new');
  expect(outcome(await folder.handIn({ a: bytes.subarray(0, gzip ? -20 : -1024) }))).toBe('unreadable');
});

test.each<[string, Uint8Array | string]>([
  ['It is empty', ''],
  ['It is damaged or incomplete', zip(project('kv', 'new')).subarray(0, -30)],
  ['wrong checksum', withField(16, 1)],
  ['encrypted with a password', withField(8, 1)],
  ['compressed with Deflate64', withField(10, 9)],
  ['the format RAR', 'Rar!\x1a\x07'],
  ['the format bzip2', 'BZh91AY'],
])('an archive that cannot be read says why: %s', async (reason, bytes) => {
  expect((await folder.handIn({ 'a.zip': bytes })).problem).toEqual({
    state: 'unreadable',
    reason: expect.stringContaining(reason) as string,
  });
});

test('a download that announces more than its limit is refused before any file is written', async () => {
  const large = Array.from({ length: 11 }, (_, i) => ({ path: `${i}`, size: 1.9e9 }));
  folder.write({ 'all.zip': rawZip([{ path: 'first' }, ...large]) });
  const unpacking = unpackDownload(join(folder.path, 'all.zip'), folder.path, new DownloadAllowances());
  await expect(unpacking).rejects.toThrow('more than 20 GB');
  expect(readdirSync(folder.path)).toEqual(['all.zip']);
});

test('a download keeps large files, writes only into its folder, and reports what it cannot write', async () => {
  const files = {
    'ada/report.pdf': Buffer.alloc(1_500_000),
    '..\\..\\ben.zip': 'b',
    'eva-1': 'first',
    'eva-2': 'second',
  };
  folder.write({ 'all.zip': patched(zip(files), 'eva-2', 'eva-1') });
  const account = await unpackDownload(
    join(folder.path, 'all.zip'),
    join(folder.path, 'out'),
    new DownloadAllowances(),
  );
  expect(account).toMatchObject([{ path: 'eva-1', use: 'ambiguous' }]);
  expect(readdirSync(join(folder.path, 'out')).sort()).toEqual(['ada', 'ben.zip', 'eva-1']);
  tar(['out'], true);
  expect(await unpackDownload(join(folder.path, 'made'), join(folder.path, 'again'), new DownloadAllowances())).toEqual(
    [],
  );
  expect(folder.bytes('again/out/ada/report.pdf').length).toBe(1_500_000);
});
