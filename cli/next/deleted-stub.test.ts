import { existsSync, linkSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { folderForFile } from '#harness/testing/fixtures';
import type { Cause } from '#harness/verdict/cause';

import { type DeletedStub, findDeletedStub } from './deleted-stub';

const IMPORTS = "import { NotImplemented } from '#kit/x';\nimport type { Key } from '#kit/key';";
const GET = "\n\n/** Reads. */\nexport function get(key: Key) {\n  throw new NotImplemented('get');\n}";
const STOP = "\n  stop() {\n    throw new NotImplemented('stop');\n  }";
const STORE = `\n\nexport class Store {${STOP}\n}`;
const STUB = `${IMPORTS}${GET}${STORE}\n`;
const NO_GET: Cause = { kind: 'missing export', name: 'get' };

const home = folderForFile();
const file = join(home, 'lab1', 'a.ts');

const NO_FILE: Cause = { kind: 'missing file', folder: 'lab1', name: 'a.ts' };

function deletedIn(
  own: string | Buffer | undefined,
  cause = own === undefined ? NO_FILE : undefined,
): DeletedStub | undefined {
  rmSync(join(home, 'lab1'), { recursive: true, force: true });
  if (own !== undefined) mkdirSync(join(home, 'lab1'));
  if (own !== undefined) writeFileSync(file, own);
  const stubs = new Map([
    ['labs/lab1/a.ts', STUB],
    ['labs/lab2a/b.ts', STUB],
  ]);
  return findDeletedStub(stubs, { lab1: join(home, 'lab1'), lab2a: join(home, 'lab2a') }, cause);
}

test.each<[string, string | undefined, Cause | undefined, string]>([
  ['a file and its folder', undefined, undefined, STUB],
  ['a function', `${IMPORTS}\nconst é = 1;\n`, NO_GET, `${IMPORTS}\nconst é = 1;${GET}\n`],
  [
    'a function and its imports',
    '\uFEFFlet a;\r\n',
    NO_GET,
    `\uFEFF${IMPORTS}\nlet a;${GET}\n`.replaceAll('\n', '\r\n'),
  ],
  [
    'a method',
    `${IMPORTS}\nexport class Store {\n  mine() {}\n}\n`,
    { kind: 'missing function', name: 'stop' },
    `${IMPORTS}\nexport class Store {\n  mine() {}${STOP}\n}\n`,
  ],
  [
    'a function after comments at the ends of lines',
    "import { b } from './b'; // Of b.\nlet a; /* Of */ // a.\n",
    NO_GET,
    `import { b } from './b'; // Of b.\n${IMPORTS}\nlet a; /* Of */ // a.${GET}\n`,
  ],
  [
    'a function in a file with mixed line endings',
    `${IMPORTS}\r\nlet a;\r\nlet b;\n`,
    NO_GET,
    `${IMPORTS}\r\nlet a;\r\nlet b;${GET}\n`,
  ],
  ['a class', IMPORTS, { kind: 'programming error', name: 'Store' }, IMPORTS + STORE],
])("the stub of %s is restored, and the student's text stays", (_, own, cause, restored) => {
  deletedIn(own, cause)!.restore();
  expect(readFileSync(file, 'utf8')).toBe(restored);
});

test('nothing is offered for a function that exists, that no test has missed, or in a file with a syntax error', () => {
  const offers = [deletedIn('function get() {}', NO_GET), deletedIn(''), deletedIn('const = ;', NO_GET)];
  expect(offers).toEqual([undefined, undefined, undefined]);
});

test('a missing file is offered only if the failure names it, and other parts stay missing', () => {
  expect(deletedIn(undefined, { ...NO_FILE, name: 'mine.ts' })).toBeUndefined();
  deletedIn(undefined)!.restore();
  expect([existsSync(file), existsSync(join(home, 'lab2a'))]).toEqual([true, false]);
});

test('the old text is never overwritten, so a full disk cannot destroy it', () => {
  const deleted = deletedIn('let mine;', NO_GET)!;
  linkSync(file, join(home, 'old'));
  deleted.restore();
  expect(readFileSync(join(home, 'old'), 'utf8')).toBe('let mine;');
});

test.each([undefined, ''])('work that is saved after the offer stays as it is (before: %j)', (own) => {
  const deleted = deletedIn(own, own === undefined ? NO_FILE : NO_GET)!;
  mkdirSync(join(home, 'lab1'), { recursive: true });
  writeFileSync(file, 'export function get() {}');
  deleted.restore();
  expect(readFileSync(file, 'utf8')).toBe('export function get() {}');
});

test('a file in UTF-16 becomes UTF-8, and loses no character', () => {
  deletedIn(Buffer.from(`\uFEFF${IMPORTS} // é\n`, 'utf16le'), NO_GET)!.restore();
  expect(readFileSync(file, 'utf8')).toBe(`\uFEFF${IMPORTS} // é${GET}\n`);
});

test('a file that would lose characters is refused, and keeps its bytes', () => {
  const bytes = Buffer.from('// é\n', 'latin1');
  expect(() => deletedIn(bytes, NO_GET)!.restore()).toThrow(/a\.ts: line 1 .*save it as UTF-8/);
  expect(readFileSync(file)).toEqual(bytes);
});

test('a file that is not text does not end the watch', () => {
  expect(() => deletedIn(Buffer.from([0, 5, 22, 7]), NO_GET)).not.toThrow();
});
