/**
 * Goal: what the editor accepts, the grader runs. Method: add code to a correct lab1, and grade it in a real worker.
 * CI runs this file with the oldest and with the recommended Node, and both must meet the same expectations.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import ts from 'typescript';

import { PROJECT_ROOT } from '#grader/root';
import { makePool } from '#grader/run/make-pool';
import { type BrokenSolution, inDelete } from '#grader/run/testing/broken-solution';
import { runTest } from '#grader/run/testing/run-test';
import { startTypeCheck } from '#grader/run/type-check';
import { partsNamed } from '#kit/parts';

const pool = makePool(1);
afterAll(() => pool.close());

/** The message of the failure, with short paths; `undefined` if the solution passes. */
async function grade(solution: BrokenSolution, workers = pool) {
  const run = await runTest(workers, solution.folder, 'lab1/delete', { seed: 1 });
  solution.discard();
  return run.smallestFailure?.failure.message.replaceAll(solution.file('x').slice(0, -1), '');
}

const ownFile = (statements: string, top = ''): string =>
  `import assert from 'node:assert/strict'; import type { Storage } from '#kit/storage'; ${top}
    export async function run(storage: Storage) { ${statements} }`;

/** A solution whose `rawDelete` runs these statements, which are in the file `own.ts` below its imports. */
function running(statements: string, top = '') {
  const solution = inDelete("await (await import('./own')).run(storage);");
  writeFileSync(solution.file('own.ts'), ownFile(statements, top));
  return solution;
}

const typeErrors = ({ folder }: BrokenSolution) =>
  startTypeCheck({ lab1: join(folder, 'lab1') }, partsNamed('lab1')!).errors();

/** Each declared global and module, their members, and those of their prototypes: `['Set', 'prototype', 'union']`. */
function declaredPaths() {
  const folder = join(PROJECT_ROOT, 'harness', 'language');
  const config: unknown = JSON.parse(readFileSync(join(folder, 'tsconfig.json'), 'utf8'));
  const { fileNames, options } = ts.parseJsonConfigFileContent(config, ts.sys, folder);
  const program = ts.createProgram(fileNames, options);
  const checker = program.getTypeChecker();
  const members = (type: ts.Type) =>
    type.getProperties().flatMap(({ name, flags }) => (flags & ts.SymbolFlags.Optional ? [] : name));
  const globals = checker.getSymbolsInScope(program.getSourceFile(fileNames[0]!)!, ts.SymbolFlags.Value);
  return globals.flatMap((symbol) => {
    const { name } = symbol;
    if (name === 'globalThis' || name.includes('*')) return [];
    const type = checker.getTypeOfSymbol(symbol.exports?.get(ts.InternalSymbolName.ExportEquals) ?? symbol);
    const prototype = type.getProperty('prototype');
    const instance = prototype ? checker.getTypeOfSymbol(prototype) : checker.getDeclaredTypeOfSymbol(symbol);
    const methods = instance === type ? [] : members(instance).filter((each) => !FIELDS_OF_INSTANCES.includes(each));
    return [[name], ...members(type).map((each) => [name, each]), ...methods.map((each) => [name, 'prototype', each])];
  });
}

/** No prototype has these members. The `next` of `Iterator` is abstract. */
const FIELDS_OF_INSTANCES = ['next', 'signal', 'lastIndex', 'errors', 'error', 'suppressed'];

test('each global, module and method that the types declare is there, or is refused by name', async () => {
  const paths = declaredPaths();
  expect(paths.length).toBeGreaterThan(1_400);
  const report = await grade(
    running(`
      const [missing, refused] = [[], new Set()];
      for (const [name, ...rest] of ${JSON.stringify(paths.filter(([name]) => !REFUSED.includes(name!)))}) {
        // The compiler writes \`[Symbol.iterator]\` as \`__@iterator@12\`.
        const keys = rest.map((key) => (key.startsWith('__@') ? Symbol[key.split('@')[1]] : key));
        try {
          const value = name.startsWith('"') ? require(JSON.parse(name)) : globalThis[name];
          const isThere =
            keys.length === 2 ? keys[1] in value.prototype : (keys[0] ? value[keys[0]] : value) !== undefined;
          if (!isThere && name !== 'undefined') missing.push([name, ...rest].join('.'));
        } catch (error) {
          if (error.name !== 'ForbiddenCall') throw error;
          refused.add(error.message.split(' ')[0]);
        }
      }
      throw new Error('missing: ' + missing.join(' ') + '; refused: ' + [...refused].sort().join(' ') + ';');`),
  );
  const ofIntl = paths
    .map((path) => path.join('.'))
    .filter((path) => /^Intl\.(?!Collator)/.test(path))
    .sort();
  const ofProcess = 'exit hrtime nextTick stderr stdout';
  const ofRegExp = "$& $' $+ $1 $2 $3 $4 $5 $6 $7 $8 $9 $_ $` input lastMatch lastParen leftContext rightContext";
  expect(/missing: (.*); refused: (.*);/.exec(report!)?.slice(1) ?? report).toEqual([
    '',
    [ofIntl.join(' '), ofRegExp.replace(/\S+/g, 'RegExp.$&'), ofProcess.replace(/\S+/g, 'process.$&')].join(' '),
  ]);
  const refusals = await grade(running(REFUSED.map((name) => `${name};`).join('\n')));
  expect(refusals!.split('\n').map((line) => line.split(' ')[1])).toEqual(REFUSED);
});

const REFUSED = [
  ...['eval', 'Function', 'Proxy', 'WeakRef', 'FinalizationRegistry', 'SharedArrayBuffer', 'Atomics'],
  ...['Float16Array', 'performance', 'crypto', 'global', 'AbortSignal', 'EventTarget'],
  ...['setTimeout', 'setInterval', 'setImmediate', 'clearTimeout', 'clearInterval', 'clearImmediate'],
];

test('nothing that the library or a module of Node gives a solution can keep state', async () => {
  const solution = running(`
    const seen = new Set([
      ...[AbortController, Iterator, DisposableStack, AsyncDisposableStack, SuppressedError, Buffer, process],
      ...[Symbol, Error, Intl, atob],
      ...['assert', 'assert/strict', 'buffer', 'events', 'util'].map((name) => require(name)),
      ...[[].values().map(String), Iterator.from({ next() {} }), Iterator.concat(), Math].map(Object.getPrototypeOf),
    ]);
    const failing = [() => Buffer.alloc(-1), () => Buffer.alloc(0).readUInt8(), () => atob('*'), () => RegExp.$1];
    for (const fail of [...failing, () => structuredClone(run), () => new TextDecoder('?'), () => require('./gone')])
      try { fail(); } catch (error) { seen.add(Object.getPrototypeOf(error)); }
    for (const value of seen) {
      if (Object(value) !== value) continue;
      if (!Object.isFrozen(value)) assert.fail(Reflect.ownKeys(value).map(String).join());
      seen.add(Object.getPrototypeOf(value));
      for (const key of Reflect.ownKeys(value))
        for (const each of Object.values(Object.getOwnPropertyDescriptor(value, key))) seen.add(each);
    }
    assert(!('inspect' in Buffer.alloc(0)));`);
  expect(await grade(solution)).toBeUndefined();
});

const ACCEPTED: [claim: string, statements: string, top?: string][] = [
  [
    'using closes a reader, an iterator and a wrapper of its own',
    `const closed: string[] = [];
     {
       using reader = storage.reader();
       await using iterator = reader.iterator('default');
       using own: typeof iterator = { next: () => iterator.next(), close: () => void closed.push('own') };
       await using both = { close: () => closed.push('wrong'), [Symbol.dispose]: () => void closed.push('both') };
       await using stack = new AsyncDisposableStack();
       stack.use(storage.reader());
       await using generator = (async function* () { try { yield 1; } finally { closed.push('generator'); } })();
       await generator.next();
     }
     assert.deepEqual(closed, ['generator', 'both', 'own']);`,
  ],
  [
    'a block and its disposal both throw',
    `try { using _ = { close() { throw new Error('second'); } }; throw new Error('first'); }
     catch (error) { assert(error instanceof SuppressedError && error.suppressed.message === 'first'); }`,
  ],
  [
    'decorators have metadata, and wrap private accessors',
    `const twice = <This>(inner: ClassAccessorDecoratorTarget<This, number>, context: DecoratorContext) => {
       context.metadata.isDoubled = true;
       return { get(this: This) { return 2 * inner.get.call(this); } };
     };
     class Box { @twice accessor #value = 2; read = () => this.#value; }
     assert.deepEqual([new Box().read(), Box[Symbol.metadata]!.isDoubled], [4, true]);`,
  ],
  [
    'the library of ES2026 works',
    `assert.deepEqual(new Set([1]).union(new Set([2])).values().map(String).toArray(), ['1', '2']);
     assert.deepEqual(await Array.fromAsync(Map.groupBy([1, 3], (n) => n % 2).keys()), [1]);
     assert.equal(new Map().getOrInsert(1, Uint8Array.fromHex('0a')).toBase64(), 'Cg==');
     assert(Error.isError(new RangeError()) && new Date(0) instanceof Date && RegExp.escape('.') === '\\\\.');
     assert.equal(new ArrayBuffer(1).transfer().detached, false);`,
  ],
  [
    "Node's habitual API works",
    `const key = Buffer.concat([Buffer.from('6b', 'hex'), Buffer.alloc(8)]);
     key.writeBigUInt64BE(1n, 1);
     await storage.write([{ type: 'delete', cf: 'default', key }]);
     assert.equal(util.format('%s %d', key.toString('utf8', 0, 1), key.readUInt32BE(5)), atob(btoa('k 1')));
     assert(!util.isDeepStrictEqual([1], ['1']) && inspect([[[[1]]]], { depth: null }).includes('1'));
     legacy.deepEqual([1], ['1']);`,
    "import * as util from 'util'; import { inspect } from 'node:util'; import legacy = require('assert');",
  ],
  [
    'a module has the same instance under each spelling of its name',
    'assert(one === two && two === three);',
    `import { TypeKVError as one } from '#kit/errors'; import { TypeKVError as two } from 'typekv/kit/errors';
     import { TypeKVError as three } from '#kit/errors.js';`,
  ],
  [
    'a file declares the name of a global',
    'assert.equal(process(console), new Buffer().size);',
    'const console = 1, process = (n: number) => n; class Buffer { size = 1; }',
  ],
  [
    'a namespace is declared twice',
    'assert.equal(Own.b, 2);',
    'namespace Own { export const a = 1; } namespace Own { export const b = a + 1; }',
  ],
  [
    'an emitter aborts a signal',
    `const [terms, controller] = [new (class extends Events<{ term: [number] }> {})(), new AbortController()];
     const done = new EventEmitter();
     terms.on('term', (term) => controller.abort(term + 1));
     controller.signal.addEventListener('abort', () => done.emit('end', controller.signal.reason));
     const ended = once(done, 'end');
     terms.emit('term', 1);
     assert.deepEqual([await ended, done.listenerCount('end'), process.env.NODE_ENV !== 'test'], [[2], 0, true]);`,
    "import Events, { EventEmitter, once } from 'events';",
  ],
  [
    'a record takes each inherited name as a key, and an instance binds its methods',
    `const names = Object.getOwnPropertyNames(Object.prototype).filter((name) => name !== '__proto__');
     const record: Record<string, number> = {};
     for (const name of names) record[name] = 1;
     assert.deepEqual(Object.keys(record), names);
     const [events, controller, tree] = [new Events(), new AbortController(), new RegionTree()];
     for (const each of [events, controller, tree, {}]) {
       const prototype = Object.getPrototypeOf(each);
       for (const name of Object.getOwnPropertyNames(prototype)) {
         const method = Reflect.get(each, name);
         if (name === 'constructor' || typeof method !== 'function') continue;
         Object.assign(each, { [name]: method.bind(each) });
         try { prototype[name] = 1; } catch {}
         assert(Object.hasOwn(each, name) && prototype[name] === method && Object.isFrozen(method), name);
       }
     }`,
    "import Events from 'events'; import { RegionTree } from '#kit/scheduler/region-tree';",
  ],
  [
    'objects are printed as in Node',
    `const vote = new (class Vote { term = 1; })();
     const text = format('%% %d %s %o', 1, { a: {} }, vote, new Set([2]));
     assert.equal(text, '% 1 { a: {} } Vote { term: 1 } Set(1) { 2 }');
     assert.match(format('%o', { error: new (class Lost extends Error {})('no quorum') }), /no quorum/);`,
    "import { format } from 'util';",
  ],
  ['globalThis takes a property', '(globalThis as { isVerbose?: boolean }).isVerbose = false;'],
];

test.each(ACCEPTED)('the grader accepts that %s', async (_, statements, top = '') => {
  expect(await grade(running(statements, top))).toBeUndefined();
});

test('the type check accepts the same code', async () => {
  const solution = running('');
  for (const [claim, statements, top] of ACCEPTED)
    writeFileSync(solution.file(`${claim.replaceAll(/\W+/g, '-')}.ts`), ownFile(statements, top));
  expect(await typeErrors(solution).finally(solution.discard)).toEqual([]);
});

test.each([
  ['new (class extends Map {})()', 'get', 'Map'],
  ['[1]', 'sort', 'Array'],
])('an assignment to a method of %s is refused at its line', async (object, method, name) => {
  const message = await grade(running(`\n(${object}).${method} = run;`));
  expect(message).toMatch(new RegExp(`${method}., but .* freezes the methods of every ${name}.*\n.*own.ts:3:`));
});

test('a module that looks stateless may keep a counter on a function', async () => {
  const solution = inDelete('const self = rawDelete as { calls?: number }; self.calls = (self.calls ?? 0) + 1;');
  expect(await grade(solution)).toBeUndefined();
});

test('a failed assertion names its values and its line, also in a file with using', async () => {
  const message = await grade(running('using _ = storage.reader();\nassert.deepEqual({ term: 1 }, { term: 2 });'));
  expect(message).toMatch(/^AssertionError: Expected \{ term: 1 \} to equal \{ term: 2 \}\n.*own\.ts:3:/);
});

test('one failure lists the forbidden uses of all files, and the type check finds the same lines', async () => {
  const solution = running('if (Date.now() < 0)\nprocess.nextTick(run);');
  writeFileSync(
    solution.file('more.ts'),
    "import { hash } from 'node:crypto';\nsetTimeout(hash);\nMath.random() * 2;\nArray.prototype.last = 1;",
  );
  mkdirSync(solution.file('testing'));
  writeFileSync(solution.file('testing/helper.ts'), "export * from 'node:fs';");
  const marked = (await typeErrors(solution)).map((error) => error.replace(/^.*?(\w+\.ts)\((\d+).*/, '$1:$2:'));
  const lines = (await grade(solution))!.split('\n');
  expect(lines).toEqual([
    expect.stringMatching(/^more.ts:1: node:crypto .* checksum/),
    expect.stringMatching(/^more.ts:2: setTimeout .* await the promise/),
    expect.stringMatching(/^more.ts:3: Math.random\(\) .* fixed rule.*first candidate\.$/),
    expect.stringMatching(/^more.ts:4: Array.prototype cannot be changed/),
    expect.stringMatching(/^own.ts:2: Date.now\(\) .* has no clock/),
    expect.stringMatching(/^own.ts:3: process.nextTick .* queueMicrotask/),
  ]);
  expect(marked).toEqual(lines.map((line) => line.split(' ')[0]));
});

test('a type error that a forbidden call causes names that call', async () => {
  const solution = running('void (Math.random() * 2);\nconst start = Date.now();\nvoid (5 - start);\nsetTimeout(run);');
  const errors = await typeErrors(solution);
  solution.discard();
  expect(errors).toEqual([
    expect.stringMatching(/TS2362: Math.random\(\) is not available/),
    expect.stringMatching(/line 3: Date.now\(\) is not available/),
    expect.stringMatching(/: setTimeout is not available/),
  ]);
  expect(errors.join()).not.toContain('runtime');
});

test('the type check names the replacement of an imported JSON file', async () => {
  const solution = running('void data.ticks;', "import data from './data.json';");
  writeFileSync(solution.file('data.json'), '{ "ticks": 1 }');
  expect(await typeErrors(solution)).toEqual([expect.stringContaining('export the data from a .ts file')]);
});

test('a failure that a constant of a later part has caused names the rule', async () => {
  const solution = running('assert(TICKS > 0);', "import { TICKS } from '#labs/lab2a/log';");
  expect(await grade(solution)).toContain("own.ts:1: '#labs/lab2a/log' is in a later part");
});

test('a call of the clock that never runs costs no points', async () => {
  expect(await grade(running('if (storage === undefined) Date.now();'))).toBeUndefined();
});

test.each(['/(?i:a)/;', '/(?<a>x)|(?<a>y)/;', 'await 1;'])('%s is refused with its line', async (code) => {
  const solution = running('', `\n${code}`);
  expect(await grade(solution)).toMatch(/^own.ts does not compile:\nown.ts:2: .*A solution cannot use/);
});

test('a solution sees the variable DEBUG, and no other', async () => {
  process.env = { ...process.env, DEBUG: 'raft' };
  const workers = makePool(1);
  const message = await grade(running("assert.deepEqual(process.env, { DEBUG: 'raft' });"), workers);
  workers.close();
  expect(message).toBeUndefined();
});

// With --assume, a solution holds functions of the reference, and its output reaches the student.
test('a solution cannot read the source of a function', async () => {
  const statements = `
    function hidden() { return ['${'x'.repeat(120)}', 'SECRET', 0]; }
    class Hidden { static run() { return 'SECRET'; } }
    const ways = [String, (f) => f + '', (f) => run.toString.call(f), (f) => [f].join(), (f) => f.toLocaleString()];
    ways.push((f) => format('%s %o', f, f), inspect, (f) => assert.equal(f, 1), (f) => assert.fail(f));
    // V8 quotes the first 111 characters of a function in its own errors. Only assumed code is protected from that.
    const texts = [...[hidden, Hidden].flatMap((f) => ways.map((way) => () => way(f))), () => structuredClone(hidden)];
    const shown = texts.map((read) => { try { return read(); } catch (error) { return error.stack; } });
    assert.deepEqual(shown.flatMap((text, i) => (text.includes('SECRET') ? i : [])), []);
    assert.equal(String(hidden), 'function hidden() { [native code] }');
    hidden.toString = () => 'own';
    assert.equal(String(hidden), 'own');`;
  expect(await grade(running(statements, "import { format, inspect } from 'node:util';"))).toBeUndefined();
});
