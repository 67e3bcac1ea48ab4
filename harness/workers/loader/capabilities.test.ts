/** Goal: a solution can use deterministic globals. For all others, it gets an error that names the replacement. */
import { Console } from 'node:console';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { folderForFile } from '#harness/testing/fixtures';
import { ForbiddenCall } from '#harness/workers/loader/solution-error';
import { ModuleLoader } from '#harness/workers/loader/module-loader';

const folder = folderForFile();

interface Evaluation {
  readonly forbidden: string[];
  readonly lines: string[];
  /** Evaluates an expression inside a solution's module. */
  evaluate(expression: string): unknown;
}

function solution(): Evaluation {
  const [forbidden, lines]: [string[], string[]] = [[], []];
  const evaluate = (expression: string): unknown => {
    writeFileSync(join(folder, 'main.ts'), `export const value = (): unknown => (${expression});\n`);
    const loader = new ModuleLoader({ root: folder, parts: new Map([['lab1', folder]]), requireShared: () => ({}) });
    const scope = loader.instance({
      forbidden: (message) => forbidden.push(message),
      output: (line) => lines.push(line),
    });
    return scope.load<{ value(): unknown }>('#labs/lab1/main').value();
  };
  return { forbidden, lines, evaluate };
}

const NOW = 'use runtime.now() if your code gets a runtime, or else a counter';
const RANDOM = 'use runtime.random(bound) if your code gets a runtime, or else a fixed rule';
const TIMER = 'use runtime.setTimer or runtime.sleep if your code gets a runtime, or else act in a later call';
const INTERFACES =
  'a store reaches its environment only through its interfaces (kit/engine, kit/runtime, kit/transport)';

const because = (what: string, instead: string): string =>
  `${what} is not available to a solution. Instead: ${instead}.`;

test.each([
  ['performance.now()', 'performance', NOW],
  ['crypto.randomUUID()', 'crypto', RANDOM],
  ['setTimeout(() => 0, 1)', 'setTimeout', TIMER],
  ['typeof setInterval', 'setInterval', TIMER],
  ['fetch("http://127.0.0.1")', 'fetch', INTERFACES],
  ['new Event("x").timeStamp', 'Event', INTERFACES],
  ['new File([], "x").lastModified', 'File', INTERFACES],
  ['AbortSignal.timeout(1)', 'AbortSignal', 'use the signal of an AbortController'],
  ['new BroadcastChannel("x")', 'BroadcastChannel', INTERFACES],
  ['new MessageChannel()', 'MessageChannel', 'use queueMicrotask or a promise'],
  [
    'new WeakRef({})',
    'WeakRef',
    'close or delete what is no longer needed; the machine decides when the collector runs',
  ],
  ['WebAssembly.compile', 'WebAssembly', 'write TypeScript'],
  ['Atomics.wait', 'Atomics', 'await a promise'],
  ['eval("1")', 'eval', 'write the code in a file of the part'],
  ['(0, eval)("1")', 'eval', 'write the code in a file of the part'],
  ['Function("return 1")()', 'Function', 'write the code in a file of the part, and test for a function with typeof'],
  ['global', 'global', 'use globalThis'],
  ['typeof WebSocket', 'WebSocket', INTERFACES],
])('%s is refused when the file is compiled, with its line and what to use instead', (expression, what, instead) => {
  const { evaluate } = solution();
  expect(() => evaluate(expression)).toThrow(
    new ForbiddenCall(`${join(folder, 'main.ts')}:1: ${because(what, instead)}`),
  );
});

test.each([
  ['Date.now()', 'Date.now()', NOW],
  ['new Date()', 'new Date()', NOW],
  ['Date()', 'Date()', NOW],
  ['Math.random()', 'Math.random()', RANDOM],
  ['globalThis.Date.now()', 'Date.now()', NOW],
  ['globalThis.setTimeout(() => 0, 1)', 'setTimeout', TIMER],
  ['globalThis.globalThis.fetch', 'fetch', INTERFACES],
])('%s is refused when it is called, and the run hears of it', (expression, what, instead) => {
  const { forbidden, evaluate } = solution();
  expect(() => evaluate(expression)).toThrow(new ForbiddenCall(because(what, instead)));
  // The watcher is told as well, in case the solution catches the error.
  expect(forbidden).toEqual([because(what, instead)]);
});

test.each([
  ['new Date(0).toISOString()', '1970-01-01T00:00:00.000Z'],
  ['Date.UTC(1970, 0, 2)', 86_400_000],
  ['Math.max(1, Math.floor(2.5))', 2],
  ['globalThis.Math.max(1, 2)', 2],
  ['typeof globalThis.Array', 'function'],
  ['new Error("x") instanceof Error', true],
  ['Object.getPrototypeOf(globalThis)', null],
  ['(function () { return this; })()', undefined],
  ['structuredClone({ a: 1 }).a', 1],
  ['process.env.HOME', undefined],
  ['"a".localeCompare("B")', 1],
  ['"9".localeCompare("10", undefined, { numeric: true })', -1],
  ['new Intl.Collator(undefined, { numeric: true }).compare("9", "10")', -1],
  ['typeof queueMicrotask', 'function'],
  ['new TextDecoder().decode(new TextEncoder().encode("é"))', 'é'],
])('%s depends on its inputs alone and stays', (expression, value) => {
  const { forbidden, evaluate } = solution();
  expect([evaluate(expression), forbidden]).toEqual([value, []]);
});

test('a name that is declared in the file is not a global name', () => {
  expect(solution().evaluate('((process: number) => process + 1)(1)')).toBe(2);
});

test('a name that nobody declares fails when it is used, as JavaScript says it', () => {
  expect(() => solution().evaluate('nobodyDeclaresThis')).toThrow('nobodyDeclaresThis is not defined');
});

test('the console passes its lines to the watcher', () => {
  const { lines, evaluate } = solution();
  evaluate('(console.log("%s is", "x", 1), console.error({ a: 1 }), console.info())');
  expect(lines).toEqual(['x is 1', '{ a: 1 }', '']);
});

test('console.dir prints to the depth that it is given', () => {
  const { lines, evaluate } = solution();
  evaluate('console.dir({ a: { b: { c: { d: 1 } } } }, { depth: null, breakLength: Infinity, compact: true })');
  expect(lines).toEqual(['{ a: { b: { c: { d: 1 } } } }']);
});

test("no method of Node's console throws in a solution", () => {
  const methods = Object.keys(new Console(process.stdout));
  expect(methods).toContain('table');
  const { evaluate } = solution();
  expect(() => evaluate(`${JSON.stringify(methods)}.forEach((name) => console[name]('x'))`)).not.toThrow();
});

test('the console counts, asserts and indents groups as Node does, and reads no clock', () => {
  const { lines, evaluate } = solution();
  evaluate(`(
    console.count(), console.group('g'), console.count(), console.assert(true, 'no'), console.assert(0, '%d', 7),
    console.groupEnd(), console.countReset(), console.count(), console.time('t'), console.timeEnd('t')
  )`);
  expect(lines).toEqual([
    'default: 1',
    'g',
    '  default: 2',
    '  Assertion failed: 7',
    'default: 1',
    't: not timed, use runtime.now()',
  ]);
});
