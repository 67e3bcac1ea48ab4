import { mergeFile } from './merge-file';

const STUB = `// Part lab1.
/** The requests. */

import { NotImplemented } from '#kit/errors';
import type { Storage } from '#kit/storage';

/** Returns a value. */
export async function get(storage: Storage): Promise<string> {
  throw new NotImplemented('lab1: get');
}

/** Sets a value. */
export async function put(storage: Storage): Promise<void> {
  throw new NotImplemented('lab1: put');
}
`;
const WRITTEN = STUB.replace("throw new NotImplemented('lab1: get')", "return storage.get('x')");

const merge = (base: string, own: string, given: string) => mergeFile('labs/lab1/a.ts', { base, own, given });

/** A change to a file, made by the student or by a newer TypeKV. */
type Edit = (text: string) => string;
const edit =
  (from: string, to: string): Edit =>
  (text) =>
    text.replace(from, to);

test('changes of different declarations and comments are merged, no matter who made them', () => {
  const own = edit('/** Sets a value. */', '/** Sets a value: see my notes. */');
  const given = [
    edit('// Part lab1.', '// Part lab1: see the page.'),
    edit('/** Returns a value. */', '/** Returns a value, or an empty text. */'),
    edit('put(storage: Storage)', 'put(storage: Storage, value: string)'),
    edit("'lab1: get'", "'lab1: get, again'"),
  ];
  const all = (edits: readonly Edit[], text: string): string => edits.reduce((edited, each) => each(edited), text);
  expect(merge(STUB, own(WRITTEN), all(given, STUB))).toEqual({ text: all(given, own(WRITTEN)), conflicts: [] });
});

test('a comment that both have changed is replaced, and the lines of the student stay above it', () => {
  const own = edit('Sets a value.', 'Mine.')(WRITTEN);
  const given = edit('Returns a value.', 'Returns it.')(edit('Sets a value.', 'Sets it.')(STUB));
  const { text, conflicts } = merge(STUB, own, given);
  const noted = edit('/** Mine. */', '// Your notes from the earlier comment:\n// Mine.\n/** Sets it. */');
  expect([text, conflicts]).toEqual([noted(edit('Returns a value.', 'Returns it.')(own)), []]);
});

test('other comments stay where they are, and a comment that was only wrapped again leaves no notes', () => {
  const around = (doc: string): Edit => edit('/** Sets a value. */', `// old();\n${doc}\n/** Mine. */\n// TODO`);
  const own = around('/**\n * Sets\n * a value.\n */')(WRITTEN);
  expect(merge(STUB, own, edit('Sets a value.', 'Sets it.')(STUB))).toEqual({
    text: around('/** Sets it. */')(WRITTEN),
    conflicts: [],
  });
});

describe('a new header and a new doc comment arrive, and all lines of the student stay', () => {
  const given = edit('The requests.', 'All requests.')(edit('Returns a value.', 'Returns it.')(STUB));
  const inside = (text: string): Edit => edit(`/** ${text} */`, `/**\n * ${text}\n * MINE\n */`);

  test.each<readonly [string, Edit]>([
    ['a note inside the header', inside('The requests.')],
    ['a note inside the comment', inside('Returns a value.')],
    ['a note at the end of a line of the comment', edit('Returns a value.', 'Returns a value. MINE')],
    ['a note beside the comment', edit('Returns a value. */', 'Returns a value. */ // MINE')],
    ['a header of their own', (text) => `/** MINE */\n${text}`],
    ['an import above the header', (text) => `import { MINE } from './helper';\n${text}`],
    ['a constant above the header', (text) => `const MINE = 1;\n${text}`],
    ['a helper between the comment and its function', edit('export async', 'function MINE() {}\nexport async')],
  ])('with %s', (_, change) => {
    const { text, conflicts } = merge(STUB, change(WRITTEN), given);
    const expected = ['/** All requests. */', '/** Returns it. */', 'MINE', "return storage.get('x')"];
    expect([expected.filter((each) => !text!.includes(each)), conflicts]).toEqual([[], []]);
    expect(text).not.toMatch(/\* (?:The requests|Returns a value)/);
  });
});

test('a comment that the student has deleted stays deleted', () => {
  const own = edit('// Part lab1.\n', '')(edit('/** Returns a value. */\n', '')(WRITTEN));
  const given = edit('// Part lab1.', '// Part lab1: see the page.')(edit('Returns a value.', 'Returns it.')(STUB));
  expect(merge(STUB, own, given)).toEqual({ text: own, conflicts: [] });
});

test('a new signature of a written function is a conflict, and the function stays', () => {
  const given = edit('function get', 'function get<Value>')(STUB);
  const { text, conflicts } = merge(STUB, WRITTEN, given);
  expect([text, conflicts.map(({ name }) => name)]).toEqual([WRITTEN, ['get']]);
  const inClass = 'class A {\n  /** One. */\n  one(): void {\n    stub();\n  }\n}\n';
  const own = inClass.replace('    stub();', '    // Mine.\n    work();');
  expect(merge(inClass, own, inClass.replace('one()', 'one(x: number)'))).toMatchObject({
    text: own,
    conflicts: [{ name: 'A.one' }],
  });
});

test('a new declaration comes after the one that it follows in the given file, with the imports that it needs', () => {
  const own = edit(
    "import { NotImplemented } from '#kit/errors';\n",
    '',
  )(WRITTEN).replace("throw new NotImplemented('lab1: put')", 'return');
  const added =
    `\n/** Deletes. */\nexport function remove(key: Key): void {\n  throw new NotImplemented('lab1: ` +
    `remove');\n}\n`;
  const given = edit(
    'import type { Storage }',
    'import type { Key, Storage }',
  )(edit('\n/** Sets', `${added}\n/** Sets`)(STUB));
  const expected = edit(
    "import type { Storage } from '#kit/storage';",
    "import type { Storage, Key } from '#kit/storage';\nimport { NotImplemented } from '#kit/errors';",
  );
  expect(merge(STUB, own, given)).toEqual({
    text: edit('\n/** Sets', `${added}\n/** Sets`)(expected(own)),
    conflicts: [],
  });
});

test('an import stays as long as the student uses it, and follows a name that has moved', () => {
  const given = STUB.replace(
    "import { NotImplemented } from '#kit/errors';",
    "import { NotImplemented } from '#kit/stubs';",
  ).replaceAll('Storage', 'Store');
  const { text } = merge(STUB, edit('import type { Storage }', 'import type { Reader, Storage }')(WRITTEN), given);
  expect(text).toContain("import type { Reader, Storage, Store } from '#kit/storage';\n");
  expect(text).toContain("import { NotImplemented } from '#kit/stubs';\n");
  expect(text).not.toContain('#kit/errors');
});

test('an import that the editor has written follows a name that has moved', () => {
  const own = edit('#kit/errors', 'typekv/kit/errors')(WRITTEN);
  expect(merge(STUB, own, edit('#kit/errors', '#kit/stubs')(STUB)).text).not.toContain('kit/errors');
});

test('in other files, lines are merged', () => {
  const text = 'one\ntwo\nthree\nfour\n';
  expect(
    mergeFile('README.md', { base: text, own: edit('one', 'ONE')(text), given: edit('two', 'TWO')(text) }).text,
  ).toBe('ONE\nTWO\nthree\nfour\n');
  const both = mergeFile('README.md', { base: text, own: edit('one', 'mine')(text), given: 'new\ntwo\nthree\nlast\n' });
  expect(both).toEqual({
    text: 'mine\ntwo\nthree\nlast\n',
    conflicts: [{ name: undefined, before: 'one\n', now: 'new\n' }],
  });
});

test('a file that the student has not changed is updated, a deleted file stays deleted, a new file is added', () => {
  expect(merge(STUB, STUB, 'new')).toEqual({ text: 'new', conflicts: [] });
  expect(mergeFile('a.ts', { base: STUB, own: undefined, given: 'new' })).toEqual({ text: undefined, conflicts: [] });
  expect(mergeFile('a.ts', { base: undefined, own: undefined, given: 'new' })).toEqual({
    text: 'new',
    conflicts: [],
  });
  expect(mergeFile('a.ts', { base: undefined, own: 'mine', given: 'new' })).toMatchObject({
    text: 'mine',
    conflicts: [{ now: 'new' }],
  });
});

test("a newer AGENTS.md replaces the given one, but not a student's own, changed or deleted one", () => {
  const merged = (base: string | undefined, own: string | undefined): string | undefined =>
    mergeFile('AGENTS.md', { base, own, given: 'Newer.\n' }).text;
  expect(merged('Earlier.\n', 'Earlier.\n')).toBe('Newer.\n');
  expect(merged(undefined, 'My own.\n')).toBe('My own.\n');
  expect(merged('Earlier.\n', 'Changed.\n')).toBe('Changed.\n');
  expect(merged('Earlier.\n', undefined)).toBeUndefined();
});
