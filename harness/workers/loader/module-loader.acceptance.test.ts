import { execFileSync } from 'node:child_process';
import { mkdtempSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';

import { compileModule } from '#harness/workers/loader/compile';
import { ModuleLoader } from '#harness/workers/loader/module-loader';
import type { ModuleScope } from '#harness/simulation/code-source';
import { folderForFile, writeBelow } from '#harness/testing/fixtures';

const home = folderForFile();

type Files = Readonly<Record<string, string | Uint8Array>>;

interface Tree {
  readonly root: string;
  readonly loader: ModuleLoader;
  readonly shared: string[];
  instance(): ModuleScope;
}

/** Creates a temporary directory tree with `parts/lab1`, `parts/lab2` and `cluster`. */
function tree(files: Files): Tree {
  const root = mkdtempSync(join(home, 'tree-'));
  writeBelow(root, files);
  const shared: string[] = [];
  const parts = new Map(['lab1', 'lab2'].map((part) => [part, join(root, 'parts', part)]));
  const requireShared = (name: string): unknown => {
    shared.push(name);
    return { name };
  };
  const loader = new ModuleLoader({ root, parts, requireShared });
  return {
    root,
    loader,
    shared,
    instance: () => loader.instance({ forbidden: () => undefined, output: () => undefined }),
  };
}

test('parts are found by name, from each other and from the cluster', () => {
  const { instance } = tree({
    'parts/lab1/one.ts': 'export const one: number = 1;',
    'parts/lab2/two.ts': "import { one } from '#labs/lab1/one';\nexport const two = one + 1;",
    'cluster/host.ts': "import { two } from '#labs/lab2/two';\nexport const three = two + 1;",
  });
  expect(instance().load('#cluster/host')).toEqual({ three: 3 });
});

test('the host decides which given code belongs to an instance, and shares all other code', () => {
  const { root, loader, shared } = tree({
    'parts/lab1/one.ts': 'export const one: number = 1;',
    'sql/server.ts':
      "import { one } from '#labs/lab1/one';\nimport * as client from '#cluster/client';\n" +
      'export const found = [one, client];',
  });
  expect(() => loader.instance({ forbidden: () => undefined, output: () => undefined }).load('#sql/server')).toThrow(
    'cluster/client',
  );
  const requireShared = (name: string): unknown => ({ name: shared.push(name) && name });
  const own = new ModuleLoader({
    root,
    parts: new Map([['lab1', join(root, 'parts', 'lab1')]]),
    ownFolders: ['sql'],
    requireShared,
  });
  const { load } = own.instance({ forbidden: () => undefined, output: () => undefined });
  expect(load('#sql/server')).toEqual({ found: [1, expect.objectContaining({ name: '#cluster/client' })] });
});

test("a part's own files are found relative to each other, and a folder by its index", () => {
  const { instance } = tree({
    'parts/lab1/main.ts': "export { deep } from './inner/deep';\nexport { index } from './inner';",
    'parts/lab1/inner/deep.ts': "import { beside } from '../beside';\nexport const deep = beside;",
    'parts/lab1/inner/index.ts': "export const index = 'index';",
    'parts/lab1/beside.ts': "export const beside = 'beside';",
  });
  expect({ ...instance().load<object>('#labs/lab1/main') }).toEqual({ deep: 'beside', index: 'index' });
});

test('a relative path to an earlier part or to the kit means the same module as its name', () => {
  const { instance } = tree({
    'parts/lab1/index.ts': "export * from './one';",
    'parts/lab1/one.ts': 'export const list: number[] = [];',
    'parts/lab1/own.ts': "export { list } from '.';",
    'parts/lab2/two.ts': `import { list as byName } from '#labs/lab1/own'; import { list } from '../lab1/one.js';
      import * as all from '../lab1'; import { name } from '../../kit/bytes';
      export const found = [list === byName, list === all.list, name];`,
  });
  expect(instance().load('#labs/lab2/two')).toEqual({ found: [true, true, '#kit/bytes'] });
});

test.each(['kit/bytes', 'dist/kit/bytes.js'])(
  'a relative path to %s in the installed package means the kit',
  (path) => {
    const { instance } = tree({ 'parts/lab1/one.ts': `export { name } from '../../node_modules/typekv/${path}';` });
    expect({ ...instance().load<object>('#labs/lab1/one') }).toEqual({ name: '#kit/bytes' });
  },
);

test('a relative path into the installed package leads to no engine', () => {
  const { instance } = tree({ 'parts/lab1/one.ts': "import '../../node_modules/typekv/kit/engines/mem-engine';" });
  expect(() => instance().load('#labs/lab1/one')).toThrow("'#kit/engines/mem-engine' is not available");
});

test('an import names the compiled file or the source file, as for the compiler', () => {
  const { instance } = tree({
    'parts/lab1/main.ts':
      "export { one } from './names.js';\nexport { two } from './names.ts';\nexport { three } from './inner/index.js';",
    'parts/lab1/names.ts': 'export const one = 1;\nexport const two = 2;',
    'parts/lab1/inner/index.ts': 'export const three = 3;',
  });
  expect({ ...instance().load<object>('#labs/lab1/main') }).toEqual({ one: 1, two: 2, three: 3 });
});

test('a file is found by a name with other cases and accents in another encoding, as on macOS, and loads once', () => {
  const { instance } = tree({
    'parts/lab1/Main.ts':
      "export { list } from './Inner/Z\u00e4hler';\nexport { list as same } from './inner/za\u0308hler';",
    'parts/lab1/Inner/za\u0308hler.ts': 'export const list: number[] = [];',
  });
  const { list, same } = instance().load<{ list: object; same: object }>('#labs/lab1/main');
  expect(list).toBe(same);
});

test('a file is the same text in every encoding of Windows', () => {
  const text = 'export const text = `größer\r\nals`;\r\n';
  const { instance } = tree({
    'parts/lab1/main.ts': Buffer.concat([Buffer.from([0xff, 0xfe]), Buffer.from(text, 'utf16le')]),
    'parts/lab1/unmarked.ts': Buffer.from(text, 'utf16le'),
  });
  expect(instance().load('#labs/lab1/main')).toEqual({ text: 'größer\nals' });
  expect(() => instance().load('#labs/lab1/unmarked')).toThrow(
    /unmarked\.ts cannot be read: its encoding is neither UTF-8 nor .* Save it as UTF-8/,
  );
});

test('each instance has modules of its own; within one there is one of each', () => {
  const { instance } = tree({
    'parts/lab1/counter.ts': 'let count = 0;\nexport const next = (): number => ++count;',
    'cluster/user.ts': "export { next } from '#labs/lab1/counter';",
  });
  interface Counter {
    next(): number;
  }
  const [first, second] = [instance(), instance()];
  expect(first.load<Counter>('#cluster/user').next()).toBe(1);
  expect(first.load<Counter>('#labs/lab1/counter').next()).toBe(2);
  expect(second.load<Counter>('#labs/lab1/counter').next()).toBe(1);
});

test('a file is compiled once per process, so the loader of each part uses the optimized code of the others', () => {
  const options = {
    file: '/solution/lab1/one.ts',
    source: 'export const one: number = 1;',
    parameterNames: ['exports'],
    restricted: true,
    isAssumed: false,
  };
  expect(compileModule(options)).toBe(compileModule({ ...options }));
  expect(compileModule(options)).not.toBe(compileModule({ ...options, isAssumed: true }));
  expect(compileModule(options)).not.toBe(compileModule({ ...options, file: '/other/lab1/one.ts' }));
});

test('modules of kit are shared, and loaded by the host', () => {
  const { instance, shared } = tree({ 'parts/lab1/main.ts': "export { name } from '#kit/bytes';" });
  expect({ ...instance().load<object>('#labs/lab1/main') }).toEqual({ name: '#kit/bytes' });
  expect(shared).toEqual(['#kit/bytes']);
});

test('modules that import each other in a circle load', () => {
  const { instance } = tree({
    'parts/lab1/a.ts': "import { b } from './b';\nexport const a = (): string => b;",
    'parts/lab1/b.ts': "import { a } from './a';\nexport const b = 'b';\nexport const later = (): string => a();",
  });
  expect(instance().load<{ a(): string }>('#labs/lab1/a').a()).toBe('b');
});

test.each([
  [
    "Node's modules",
    "import 'node:fs';",
    'main.ts: node:fs is not available to a solution. Instead: a store reaches its environment only through',
  ],
  ["Node's modules by their old names", "import 'fs';", 'node:fs is not available'],
  ['packages', "import 'memdown';", "'memdown' is not available"],
  ['the harness', "import '#harness/verdict/verdict';", "'#harness/verdict/verdict' is not available"],
  [
    'files outside of the part',
    "import '../lab2/secret';",
    "imports '../lab2/secret', which is outside of its part. Import other parts by name, '#labs/lab2/secret'.",
  ],
  ['absolute paths', "import '/etc/passwd';", "'/etc/passwd' is not available"],
])('a solution that imports %s is refused', (_, statement, message) => {
  const { instance } = tree({ 'parts/lab1/main.ts': `${statement}\nexport {};`, 'parts/lab2/secret.ts': 'export {};' });
  expect(() => instance().load('#labs/lab1/main')).toThrow(
    expect.objectContaining({ name: 'ForbiddenCall', message: expect.stringContaining(message) as string }),
  );
});

test('a file that is missing is named, with the file that imports it', () => {
  const { instance } = tree({ 'parts/lab1/main.ts': "import './gone';" });
  const message = /parts\/lab1\/gone\.ts is missing \('\.\/gone' is imported by .*parts\/lab1\/main\.ts\)\.$/;
  expect(() => instance().load('#labs/lab1/main')).toThrow(
    expect.objectContaining({ name: 'SolutionError', message: expect.stringMatching(message) as string }),
  );
});

test.each([
  'parts/lab1/raw-api.ts.txt',
  'parts/lab1/raw-api (1).ts',
  'parts/lab1/raw-api copy.ts',
  'parts/lab1/raw_api.ts',
  'parts/lab1/RawApi.js',
  'parts/lab1/src/raw-api.ts',
  'parts/lab2/raw-api.ts',
])('if a file is missing, %s is a file that was meant', (file) => {
  const { instance, root } = tree({
    'parts/lab1/other.ts': '',
    'parts/lab1/raw-api.test.ts': '',
    'parts/lab1/._raw-api.ts': '',
    'parts/lab1/node_modules/raw-api.ts': '',
    [file]: '',
  });
  expect(() => instance().load('#labs/lab1/raw-api')).toThrow(
    `lab1/raw-api.ts is missing. Did you mean ${join(root, file)}? Rename or move it.`,
  );
});

test('a file that is no TypeScript file is refused', () => {
  const { instance } = tree({ 'parts/lab1/main.ts': "import './table.json';", 'parts/lab1/table.json': '[]' });
  expect(() => instance().load('#labs/lab1/main')).toThrow(
    /table\.json is not a TypeScript file \('\.\/table\.json' is imported by /,
  );
});

test.each([
  ['./keys.js', 'keys.js', 'keys.ts'],
  ['./keys', 'keys.js', 'keys.ts'],
  ['./keys.mjs', 'keys.mjs', 'keys.ts'],
  ['./keys', 'keys/index.js', 'index.ts'],
])('an import of %s that means %s gets the advice to rename it', (name, file, renamed) => {
  const { instance } = tree({ 'parts/lab1/main.ts': `import '${name}';`, [`parts/lab1/${file}`]: '' });
  expect(() => instance().load('#labs/lab1/main')).toThrow(`rename it to ${renamed}.`);
});

test('a syntax error is shown with file, line and place', () => {
  const { instance } = tree({ 'parts/lab1/main.ts': 'export const fine = 1;\nexport const = 3;\n' });
  const message = /parts\/lab1\/main\.ts does not compile:[^]*Unexpected token `=`[^]*main\.ts:2:1/;
  expect(() => instance().load('#labs/lab1/main')).toThrow(
    expect.objectContaining({ name: 'SolutionError', message: expect.stringMatching(message) as string }),
  );
});

test('an error at import is reported as one; the error of a stub passes through', () => {
  const { instance } = tree({
    'parts/lab1/main.ts': "import './thrower';",
    'parts/lab1/thrower.ts': "throw new RangeError('boom');",
    'parts/lab2/stub.ts':
      "class NotImplemented extends Error { override name = 'NotImplemented'; }\nthrow new NotImplemented('lab2');",
  });
  expect(() => instance().load('#labs/lab1/main')).toThrow(
    /thrower\.ts threw when it was imported\.\nRangeError: boom/,
  );
  expect(() => instance().load('#labs/lab1/main')).toThrow(expect.objectContaining({ name: 'SolutionError' }));
  expect(() => instance().load('#labs/lab2/stub')).toThrow(expect.objectContaining({ name: 'NotImplemented' }));
});

test('a type error is no reason not to run', () => {
  const { instance } = tree({ 'parts/lab1/main.ts': "export const wrong: number = 'text';" });
  expect(instance().load('#labs/lab1/main')).toEqual({ wrong: 'text' });
});

test('of a part that was not given, a host finds unwritten functions, and only if it calls them', () => {
  const { instance } = tree({
    'cluster/host.ts':
      "import { send } from '#labs/lab3/send';\nexport const early = 1;\nexport function later(): void { send(); }",
  });
  const host = instance().load<{ early: number; later(): void }>('#cluster/host');
  expect(host.early).toBe(1);
  expect(() => host.later()).toThrow('not implemented yet: lab3: send');
});

test.each([
  ['a way out of a folder by name', "export * from '#labs/../lab2/secret';", "'#labs/../lab2/secret' is not available"],
  ['a way out of the given code', "export * from '#kit/../grader/root';", "'#kit/../grader/root' is not available"],
  ['a way out with the separator of Windows', "import '#kit/..\\\\grader/root';", "grader/root' is not available"],
  ['the hosts of the parts', "import '#server/grpc/serve/serve';", "'#server/grpc/serve/serve' is not available"],
  [
    'engines on the real disk',
    "import '#server/leveldb/level-engine';",
    "'#server/leveldb/level-engine' is not available",
  ],
  ['engines of the kit', "import '#kit/engines/mem-engine';", "'#kit/engines/mem-engine' is not available"],
])('%s is refused', (_, text, message) => {
  const { instance } = tree({ 'parts/lab1/main.ts': text });
  expect(() => instance().load('#labs/lab1/main')).toThrow(
    expect.objectContaining({ name: 'ForbiddenCall', message: expect.stringContaining(message) as string }),
  );
});

test('a link out of the part is refused, whatever it is called', () => {
  const { instance, root } = tree({
    'parts/lab1/own.ts': 'export const one = 1;',
    'elsewhere/main.ts': 'export const two = 2;',
  });
  symlinkSync(join(root, 'elsewhere/main.ts'), join(root, 'parts/lab1/main.ts'));
  expect(() => instance().load('#labs/lab1/main')).toThrow(/main\.ts is a link to a file outside of its part/);
});

test('what is no regular file, and what is too large, is refused at once', () => {
  const { instance, root } = tree({ 'parts/lab1/own.ts': '', 'parts/lab1/large.ts': `// ${'x'.repeat(1_000_001)}` });
  execFileSync('mkfifo', [join(root, 'parts/lab1/pipe.ts')]);
  expect(() => instance().load('#labs/lab1/pipe')).toThrow(/pipe\.ts is not a regular file/);
  expect(() => instance().load('#labs/lab1/large')).toThrow(
    /large\.ts has \d+ bytes\. A source file may have at most 1000000/,
  );
});

test.each([
  ['package.json of another kind', { 'parts/lab1/package.json': '{ "type": "module" }' }],
  ['package.json that is no JSON', { 'parts/lab1/package.json': '{' }],
  ['.swcrc', { 'parts/lab1/.swcrc': '{ "jsc": { "target": "es3" } }' }],
])('a %s beside the files changes nothing', (_, files) => {
  const { instance } = tree({ ...files, 'parts/lab1/main.ts': 'export const one = 1;' });
  expect(instance().load('#labs/lab1/main')).toEqual({ one: 1 });
});

test('a line for the shell at the head of a file is no error', () => {
  const { instance } = tree({ 'parts/lab1/main.ts': '#!/usr/bin/env node\nexport const one = 1;' });
  expect(instance().load('#labs/lab1/main')).toEqual({ one: 1 });
});

describe('a missing file', () => {
  const OURS = {
    failure: {
      verdict: 'unknown',
      message: expect.stringContaining('The installation of TypeKV is incomplete') as string,
    },
  };

  function errorOfLoading(name: string, files: Files): unknown {
    const { root } = tree(files);
    const requireShared = (wanted: string): never => {
      throw Object.assign(new Error(`Cannot find module '${wanted}'`), { code: 'MODULE_NOT_FOUND' });
    };
    const loader = new ModuleLoader({ root, parts: new Map([['lab1', join(root, 'parts', 'lab1')]]), requireShared });
    try {
      return loader.instance({ forbidden: () => undefined, output: () => undefined }).load(name);
    } catch (error) {
      return error;
    }
  }

  test.each([
    ['a test loads', '#cluster/lost', {}],
    ['given code imports', '#cluster/host', { 'cluster/host.ts': "import './lost';" }],
    ['given code shares', '#cluster/host', { 'cluster/host.ts': "import '#kit/lost';" }],
    [
      'a module of the kit imports',
      '#labs/lab1/one',
      { 'parts/lab1/one.ts': "import '#kit/there';", 'kit/there.ts': '' },
    ],
  ])('of TypeKV that %s gives no verdict', (_, name, files) => {
    expect(errorOfLoading(name, files)).toMatchObject(OURS);
  });

  test.each([
    ['of a part', '#cluster/host', { 'cluster/host.ts': "import '#labs/lab1/lost';", 'parts/lab1/one.ts': '' }],
    ['that only a solution names', '#labs/lab1/one', { 'parts/lab1/one.ts': "import '#kit/mistyped';" }],
  ])('%s is an error of the solution', (_, name, files) => {
    expect(errorOfLoading(name, files)).toMatchObject({ name: 'SolutionError' });
  });
});

describe('a helper beside the parts', () => {
  test('is one module under each of its names, and is new in each instance', () => {
    const { instance } = tree({
      'parts/util.ts': "export { next } from './shared/counter';",
      'parts/shared/counter.ts': "import '#kit/bytes';\nlet count = 0;\nexport const next = (): number => ++count;",
      'parts/lab1/one.ts': "import { next } from '../util';\nexport const one = next();",
      'parts/lab2/deep/two.ts':
        "import '#labs/lab1/one';\nimport { next } from '#labs/util';\n" +
        "import * as counter from '../../shared/counter.js';\nexport const rest = [next(), counter.next()];",
    });
    for (const scope of [instance(), instance()]) expect(scope.load('#labs/lab2/deep/two')).toEqual({ rest: [2, 3] });
  });

  test.each([
    ["Node's modules", "import 'node:fs';", 'node:fs is not available'],
    ['given code', "import '#cluster/host';", "'#cluster/host' is not available"],
    ['forbidden globals', 'process.exit();', 'process.exit is not available'],
    ['a later part by its path', "import { run } from './lab3a/later'; run();", "'#labs/lab3a/later' is in a later"],
    ['a later part in another case', "import '#labs/LAB3A/later';", 'outside of its part'],
    ['files outside of the solution', "import '../cluster/host';", 'Put a shared helper beside'],
    ['packages by their path', "import './node_modules/package';", 'outside of its part'],
    ['a helper whose name is computed', "require('./o' + 'ther');", 'other.ts indirectly'],
    ['a missing file', "import '#labs/gone';", "parts/gone.ts is missing ('#labs/gone' is imported by "],
    ['a link', "import './link/later';", 'is in a folder that is a link'],
  ])('cannot use %s', (_, text, message) => {
    const empty = ['cluster/host', 'parts/lab3a/later', 'parts/node_modules/package', 'parts/other'];
    const { instance, root } = tree({
      ...Object.fromEntries(empty.map((name) => [`${name}.ts`, ''])),
      'parts/lab1/main.ts': "import '../util';",
      'parts/util.ts': text,
    });
    symlinkSync(join(root, 'parts/lab3a'), join(root, 'parts/link'));
    expect(() => instance().load('#labs/lab1/main')).toThrow(message);
  });

  test('may compute with a constant of a later part, which an earlier part does not need', () => {
    const { instance } = tree({
      'parts/lab1/main.ts': "export { ONE } from '../util';",
      'parts/util.ts': "import { TICKS } from '#labs/lab3a/later';\nexport const ONE = 1, TWICE = 2 * TICKS;",
    });
    expect(instance().load('#labs/lab1/main')).toEqual({ ONE: 1 });
  });

  test('is told the rule when it calls a function of a later part', () => {
    const { instance } = tree({
      'parts/lab1/main.ts': "import '../util';",
      'parts/util.ts': "import { later } from '#labs/lab3a/later';\nlater();",
      'parts/lab3a/later.ts': 'export function later(): void {}',
    });
    expect(() => instance().load('#labs/lab1/main')).toThrow("'#labs/lab3a/later' is in a later part");
  });

  test('is no file of TypeKV, even if TypeKV is in the folder of the solution', () => {
    const { root } = tree({ 'lab1/main.ts': "import '../typekv/reference/x';", 'typekv/reference/x.ts': '' });
    const parts = new Map([['lab1', join(root, 'lab1')]]);
    const loader = new ModuleLoader({ root: join(root, 'typekv'), parts, requireShared: () => ({}) });
    const scope = loader.instance({ forbidden: () => undefined, output: () => undefined });
    expect(() => scope.load('#labs/lab1/main')).toThrow('outside of its part');
  });
});
