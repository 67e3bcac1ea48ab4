import { isSameCode } from './same-code';
import { syntaxTree, unlessTooComplex } from './syntax-tree';

test.each([
  ['/** Old. */\nexport function f() {}', '/**\n * New.\n * @param a {@link b}\n */\nexport function f() {} // end'],
  ['f(a, b);', 'f(\n  a, // first\n  /* second */ b\n);'],
  [`f(\`\${b /* old */}\`);`, `f(\`\${b}\`);`],
  ['function f() {}', 'function f() {\n  // nothing\n}'],
  ['// @ts-ignore old\nf();', '// @ts-ignore new\nf();'],
  ['', '// only a comment'],
  ['f(', 'f('],
  ['f(a && (b && c), /a/gi);', 'f(a && b && c, /a/ig);'],
  ['type A = { [K in B]: 1; };', 'type A = { [K in B]: 1 };'],
  ['enum E { "a" } const { "a": b } = c;', 'enum E { a } const { a: b } = c;'],
  ["f('a', 'it\\'s', `b`);", 'f("a", "it\'s", "b");'],
  ['import { a } from "b"; f([1], { a }, (b) => b);', "import { a, } from 'b'; f([1,], { a, }, (b,) => b,);"],
  ['const a = 1;\n[a].map(f);\nclass A { b = 1; c() {}; }', 'const a = 1\n;[a].map(f)\nclass A { b = 1\n c() {} }'],
  ['f((a) => (a && b) || c, new A());', 'f(a => a && b || c, new A);'],
  ['interface A { a: (1 | 2)[]; "b": 1 | 2 }', 'interface A { a: (1 | 2)[], b: | 1 | 2; }'],
  ['f({ "a": 0XAB, b: .50, c: 0XABn });', 'f({ a: 0xab, b: 0.5, c: 0xabn });'],
  ["export type A = | 'a';", "export type A = 'a';"],
  ['let a: A;', 'let a: B;'],
  ['f();', '// @ts-expect-error\nf();'],
  ['f();', '/// <reference lib="dom" />\nf();'],
  ['f(a.b, c => c);', 'f<A>((a as B).b!, <C,>(c: C): C => c satisfies C);'],
  ['f();', "import type { A } from './a'; import { B } from './b'; export interface C extends A, B {} f();"],
  ["import { a } from './a'; a();", "import { type B, a, C } from './a'; declare const c: C; a();"],
  ['class A { a = 1; f(b) {} }', 'class A implements B { private a = 1; declare c: C; f(b: 1); f(this: A, b?) {} }'],
])('%j and %j are the same code', (left, right) => expect(isSameCode(left, right)).toBe(true));

test.each([
  ["f('// a');", "f('// b');"],
  [`f(\`\${a} /* a */\`);`, `f(\`\${a} /* b */\`);`],
  ['f(/[//]a/);', 'f(/[//]b/);'],
  ['function f() { return /* */ a; }', 'function f() { return /*\n*/ a; }'],
  ['f(); // a g();', 'f(); // a\u2028g();'],
  ['f();', '// f();'],
  ['f([a, , ]);', 'f([a]);'],
  ['f((a + b) * c);', 'f(a + b * c);'],
  ['f((a, b));', 'f(a, b);'],
  ['(a?.b).c;', 'a?.b.c;'],
  ['if (a); f();', 'if (a) f();'],
  ['for (a; ; ) f();', 'for (; a; ) f();'],
  ['f;\n(a);', 'f\n(a);'],
  ['f({ a: "b" });', 'f({ a: b });'],
  ['f(1);', 'f("1");'],
  ['f(a && (b || c));', 'f((a && b) || c);'],
  ['f(1n);', 'f(1);'],
  ['f`\\x41`;', 'f`A`;'],
  ['enum E { a, b }', 'enum E { b, a }'],
  ['const enum E { a = 1 }', 'const enum E { a = 2 }'],
  ['declare enum E { a }', 'enum E { a }'],
  ['declare const a = 1;', 'const a = 1;'],
  ['class A { constructor(a: B) {} }', 'class A { constructor(readonly a: B) {} }'],
  ['class A extends B { declare a: C; }', 'class A extends B { a: C; }'],
  ['class A extends B {}', 'class A extends B { a!: C; }'],
  ["import type { A } from './a'; new A();", "import { A } from './a'; new A();"],
  ["export type * from './a';", "export * from './a';"],
  ["import a = require('./a'); a();", "import a = require('./b'); a();"],
  ['(a?.b as C).c;', 'a?.b!.c;'],
  ['let a: = 1;', 'let a: A = 1;'],
  ['f(); /* a', 'f(); /* a */'],
  ['<<<<<<< HEAD\nf();', 'f();'],
  ['f( // a', 'f( // b'],
])('%j and %j are different code', (left, right) => expect(isSameCode(left, right)).toBe(false));

test('code that overflows the stack of the parser counts as changed', () => {
  const deep = `${'['.repeat(50_000)}${']'.repeat(50_000)}`;
  expect(isSameCode(deep, `${deep} // a`)).toBe(false);
});

test('endless work on the code of a student is given up', () => {
  const endless = (): void => {
    for (;;) syntaxTree('f();');
  };
  expect(unlessTooComplex(endless, 0.01)).toBeUndefined();
});
