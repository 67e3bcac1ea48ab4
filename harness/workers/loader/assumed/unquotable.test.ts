/**
 * Goal: no error of V8 quotes assumed code, and that code does the same as before. Method: compile each example with
 * and without `isAssumed`. Only the second may show the word `secret`.
 */
import { compileModule } from '#harness/workers/loader/compile';
import { originalLine, toJavaScript } from '#harness/workers/loader/javascript';
import { unquotable } from './unquotable';

type Subject = (value?: unknown) => unknown;

function subjectOf(statements: string, isAssumed: boolean): Subject {
  const source = `export function subject(value: any) { const secret = value; ${statements} }`;
  const exports = {} as { subject: Subject };
  const options = { file: '/reference/lab1/example.ts', source, parameterNames: ['exports'], restricted: true };
  compileModule({ ...options, isAssumed }).run(exports);
  return exports.subject;
}

async function messageOf(fail: () => unknown): Promise<string> {
  try {
    await fail();
  } catch (error) {
    return (error as Error).message;
  }
  throw new Error('The example has not failed.');
}

test.each([
  'function named() { return secret; }',
  'function () { return secret; }',
  'function* (secret) {}',
  'async function (secret) {}',
  '(secret) => 1',
  'async (other) => secret',
  'class { field = secret; }',
  'class Named extends (secret ?? Object) {}',
  '{ method(secret) {} }.method',
  "{ async *['method'](secret) {} }.method",
  "{ 'a method'(secret) {} }['a method']",
  "Object.getOwnPropertyDescriptor({ get field() { return secret; } }, 'field')!.get",
  'class { static method(secret) {} }.method',
  'new (class { #method(secret) {} own = this.#method; })().own',
])('no error shows the source of %s', async (expression) => {
  const messagesFor = (isAssumed: boolean): Promise<string[]> => {
    const value = subjectOf(`return ${expression};`, isAssumed)() as never;
    const ways = [() => Symbol.keyFor(value), () => structuredClone(value), () => Map.prototype.has.call(value, 1)];
    return Promise.all(ways.map(messageOf));
  };
  for (const message of await messagesFor(false)) expect(message).toContain('secret');
  for (const message of await messagesFor(true)) expect(message).not.toMatch(/secret|\w[^\w.]*\.\.\.<omitted>\.\.\.\w/);
});

test.each([
  ['secret();', 1],
  ['secret.method();', {}],
  ['secret.a.b.method(1);', { a: { b: {} } }],
  ['value[secret]();', {}],
  ['value.toString()[secret]();', {}],
  ['secret?.a.method();', { a: {} }],
  ['secret.a?.();', { a: 1 }],
  ['value?.a[secret]();', { a: {} }],
  ['(value.a ?? secret)();', 1],
  ['secret`text`;', 1],
  ['new secret();', 1],
  ['new secret.Class();', {}],
  ['for (const each of secret);', 1],
  ['for (const each of secret.valueOf());', 1],
  ['return (async () => { for await (const each of secret); })();', 1],
  ['return [...secret];', 1],
  ['Math.max(...secret);', undefined],
  ['const [first] = secret;', 1],
  ['const { field } = secret;', undefined],
  ['let field; ({ field } = secret);', undefined],
])('no error shows the expression in %s', async (statements, value) => {
  expect(await messageOf(() => subjectOf(statements, false)(value))).toContain('secret');
  expect(await messageOf(() => subjectOf(statements, true)(value))).not.toContain('secret');
});

test.each([
  'return { n: 2, get() { return this.n; } }.get();',
  'return [secret?.a.b(), secret?.(), secret?.[1](), ({ n: 2, get() { return this.n; } }?.get)()];',
  `class A { n = 1; get() { return this.n; } }
   class B extends A { constructor() { super(); } get() { return super.get() + 1; } }
   return new B().get();`,
  'const f = () => 1, C = class {}; return [f.name, C.name, (() => ({ a: 1 }))(), (() => new C)() instanceof C];',
  'function* both() { yield* [1, 2]; } const [first, ...rest] = both(); return { first, ...rest };',
  'return new (class { #n = 3; #get() { return this.#n; } value = this.#get(); })().value;',
])('the result stays the same: %s', (statements) => {
  expect(subjectOf(statements, true)()).toEqual(subjectOf(statements, false)());
});

test('a place in the rewritten code maps to its line of the source', () => {
  const code = toJavaScript(
    '/reference/lab1/lines.ts',
    'export const f = (a: any) =>\n  a\n    .first()\n    .second();',
  );
  const rewritten = unquotable(code, /base64,(.*)/.exec(code)![1]);
  const lineOf = (word: string): number | undefined => {
    const lines = rewritten.slice(0, rewritten.indexOf(word)).split('\n');
    return originalLine(rewritten, lines.length, lines.at(-1)!.length);
  };
  expect([lineOf('first'), lineOf('second')]).toEqual([3, 4]);
});

test('the call of an imported function keeps its text, from which the grader learns of a missing export', () => {
  expect(unquotable('(0, _log.append)(entry);')).toBe('(0, _log.append)(entry);');
});
