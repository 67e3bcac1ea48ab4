import { mergeFile } from './merge-file';

const text = (value: object, indent = 2) => `${JSON.stringify(value, null, indent)}\n`;
const base = text({ name: 'kv', dependencies: { a: '1' } });
const given = text({ name: 'kv', scripts: { grade: 'typekv grade', test: 'jest' }, dependencies: { a: '2' } });

test('new scripts join those of the student, wherever these are in the file', () => {
  const own = text({ name: 'kv', dependencies: { a: '1', b: '1' }, scripts: { lint: 'eslint' } }, 4);
  const merged = {
    name: 'kv',
    dependencies: { a: '2', b: '1' },
    scripts: { lint: 'eslint', grade: 'typekv grade', test: 'jest' },
  };
  expect(mergeFile('package.json', { base, own, given })).toEqual({ text: text(merged, 4), conflicts: [] });
});

test('a script that the student has defined stays, and is named', () => {
  const own = text({ name: 'kv', scripts: { test: 'vitest' }, dependencies: { a: '1' } });
  const merged = mergeFile('package.json', { base, own, given });
  expect(JSON.parse(merged.text!)).toMatchObject({ scripts: { grade: 'typekv grade', test: 'vitest' } });
  expect(merged.conflicts.map(({ name }) => name)).toEqual(['scripts.test']);
});

test('a field that the student has deleted stays deleted', () => {
  const merged = mergeFile('package.json', { base, own: text({ name: 'kv', dependencies: {} }), given });
  expect(merged.text).not.toContain('"a"');
});

test('a file with comments keeps them', () => {
  const merged = mergeFile('tsconfig.json', { base, own: `// Mine.\n${base}`, given });
  expect(merged).toEqual({ text: `// Mine.\n${given}`, conflicts: [] });
});

test("new launch configurations join the student's own, and the student's changes stay", () => {
  const launch = (...configurations: object[]): string => text({ configurations });
  const versions = {
    base: launch({ name: 'seed', args: ['a'] }, { name: 'old' }),
    own: launch({ name: 'seed', args: ['b'] }, { name: 'old' }, { name: 'mine' }),
    given: launch({ name: 'new' }, { name: 'seed', args: ['a'], cwd: '.' }),
  };
  const merged = launch({ name: 'seed', args: ['b'], cwd: '.' }, { name: 'mine' }, { name: 'new' });
  expect(mergeFile('.vscode/launch.json', versions)).toEqual({ text: merged, conflicts: [] });
});

test.each([
  ['tasks', { label: 'mine' }, { label: 'new' }],
  ['recommendations', 'my.extension', 'new.extension'],
])('%s are added to a file that the student made before TypeKV had one', (list, mine, added) => {
  const versions = { base: undefined, own: text({ [list]: [mine] }), given: text({ [list]: [added] }) };
  expect(mergeFile('.vscode/file.json', versions)).toEqual({ text: text({ [list]: [mine, added] }), conflicts: [] });
});

test('two tasks of the student with the same label both stay', () => {
  const own = text({ tasks: [{ label: 'a' }, { label: 'a', command: 'b' }] });
  expect(mergeFile('.vscode/tasks.json', { base: undefined, own, given: text({ tasks: [] }) }).text).toBe(own);
});
