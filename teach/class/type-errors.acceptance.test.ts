/**
 * Goal: checking a whole class gives the same type errors as checking each submission alone.
 * Method: check submissions that could affect each other's errors.
 */
import { EDITION } from '#grader/catalogue/course';
import { select } from '#grader/run/plan/plan';
import { needing } from '#harness/testing/missing-programs';

import { findSandbox, type Sandbox } from './jobs/sandbox';
import { typeErrorsOf } from './type-errors';

const codes: Readonly<Record<string, string>> = {
  correct:
    `import type { Storage } from '#kit/storage';\nimport { one } from '#labs/lab1/one';\nexport const mine: ` +
    'Storage | number = one;\n',
  wrong: `export const wrong: string = 1;\n`,
  'without imports': `const mine = 1;\n`,
  'also without imports': `const mine: string = '';\n`,
  'global declaration':
    'declare global {\n  interface Array<T> {\n    extra: T;\n  }\n}\nexport const last = [1].extra;\n',
  'uses that of another student': `export const last = [1].extra;\n`,
};

async function checkSubmissions(sandbox: Sandbox | undefined): Promise<void> {
  const { parts, assumed } = select({ parts: ['lab1'] }, EDITION);
  const one = Buffer.from('export const one = 1;\n');
  const submissions = new Map(
    Object.entries(codes).map(([name, code]) => [
      name,
      new Map([['lab1/a.ts', Buffer.from(code)] as const, ['lab1/one.ts', one] as const]),
    ]),
  );
  const errors = await typeErrorsOf(submissions, { selection: { course: EDITION, parts, assumed }, sandbox });
  expect(Object.fromEntries(errors)).toEqual({
    correct: [],
    wrong: [`labs/lab1/a.ts(1,14): error TS2322: Type 'number' is not assignable to type 'string'.`],
    'without imports': [],
    'also without imports': [],
    'global declaration': [],
    'uses that of another student': [
      `labs/lab1/a.ts(1,25): error TS2339: Property 'extra' does not exist on type 'number[]'.`,
    ],
  });
}

test('each submission has its own type errors, whatever the others declare', () => checkSubmissions(undefined));

test.each([
  ['a declaration file', 'lab1/types.d.ts', 'type Id = string;'],
  ['a declaration file beside the parts', 'types.d.ts', 'type Id = string;'],
  ['a declaration file for another language', 'lab1/types.d.css.ts', 'type Id = string;'],
  ['a comment in a global declaration', 'lab1/a.ts', 'declare /* mine */ global { type Id = string; }'],
  ['an augmented module', 'lab1/a.ts', "declare/**/module '#kit/storage' { interface Mine {} }"],
  ['a reference after a comment', 'lab1/a.ts', '/* mine */ /// <reference lib="dom" />'],
  ['an import of global declarations', 'lab1/a.ts', "import '#server/leveldb/files/snappyjs';"],
])('%s does not change the errors of another submission', async (_, name, text) => {
  const uses = "export type All = [Id, HTMLElement, import('#kit/storage').Mine, typeof import('snappyjs')];";
  const submissions = new Map([
    ['ann', new Map([[name, Buffer.from(text)]])],
    ['ben', new Map([['lab1/a.ts', Buffer.from(uses)]])],
  ]);
  const selection = select({ parts: ['lab1'] }, EDITION);
  const errors = await typeErrorsOf(submissions, { selection, sandbox: undefined });
  expect(errors.get('ben')!.map((line) => /TS\d+/.exec(line)![0])).toEqual(['TS2304', 'TS2304', 'TS2694', 'TS2307']);
});

test('a file that is no code, or has a million empty lines, does not hide the errors of others', async () => {
  const texts = {
    utf16: Buffer.from('let a = 1;', 'utf16le'),
    empty: Buffer.alloc(1e6, '\n'),
    wrong: Buffer.from(codes['wrong']!),
  };
  const submissions = new Map(Object.entries(texts).map(([name, bytes]) => [name, new Map([['lab1/a.ts', bytes]])]));
  const errors = await typeErrorsOf(submissions, {
    selection: select({ parts: ['lab1'] }, EDITION),
    sandbox: undefined,
  });
  expect(errors.get('wrong')).toHaveLength(1);
});

// Many containers forbid bubblewrap. Then it counts as missing.
const { sandbox } = findSandbox();
needing('a bubblewrap that may create namespaces (Debian: bubblewrap)', sandbox !== undefined).test(
  'the type errors are the same in the sandbox',
  () => checkSubmissions(sandbox),
);
