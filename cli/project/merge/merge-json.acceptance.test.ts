import * as fc from 'fast-check';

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
  const fields = { name: 'kv', dependencies: { a: '2' }, scripts: { grade: 'typekv grade', test: 'jest' } };
  expect(merged).toEqual({ text: `// Mine.\n${text(fields)}`, conflicts: [] });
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

describe('a file of settings with comments', () => {
  const path = '.vscode/settings.json';
  const older = text({ old: 1, 'search.exclude': { site: true }, last: ['a'] });
  const newer = text({ 'search.exclude': { site: true, reports: true }, last: ['a', 'b'], added: { x: 1 } });

  test('gets the new settings, and each comment stays at its setting', () => {
    const own = `// My file.
{
  "old": 1,
  "search.exclude": {
    "site": true, // generated
    "notes": true // private
  },
  /* "editor.fontSize": 20, */
  "last": [
    "a" // the first
  ],
  "files.autoSave": "afterDelay", // mine
}
`;
    const merged = `// My file.
{
  "search.exclude": {
    "site": true, // generated
    "notes": true, // private
    "reports": true
  },
  /* "editor.fontSize": 20, */
  "last": [
    "a", // the first
    "b"
  ],
  "files.autoSave": "afterDelay", // mine
  "added": {
    "x": 1
  }
}
`;
    expect(mergeFile(path, { base: older, own, given: newer })).toEqual({ text: merged, conflicts: [] });
  });

  test('gets them even if the student made it before TypeKV had one', () => {
    expect(mergeFile(path, { base: undefined, own: '{\n\t// Nothing yet.\n}\n', given: text({ a: [1] }) })).toEqual({
      text: '{\n\t// Nothing yet.\n\t"a": [\n\t\t1\n\t]\n}\n',
      conflicts: [],
    });
  });

  test('stays as it is if it has a syntax error, and is named', () => {
    const own = '{ "mine": 1 "more": 2 }';
    const merged = mergeFile(path, { base: older, own, given: newer });
    expect([merged.text, merged.conflicts.length]).toEqual([own, 1]);
  });
});

test('a file that the student has only formatted gets exactly the new values, and stays plain JSON', async () => {
  const { fields } = fc.letrec<{ fields: object; value: unknown }>((tie) => ({
    fields: fc.dictionary(fc.constantFrom('a', 'b', 'c'), tie('value'), { noNullPrototype: true }),
    value: fc.oneof({ maxDepth: 3 }, fc.constantFrom(-1, null, '// ,'), fc.array(tie('value')), tie('fields')),
  }));
  await fc.assert(
    fc.property(fields, fields, fc.constantFrom(0, 4), (before, now, indent) => {
      const versions = { base: text(before), own: `\n${text(before, indent)}`, given: text(now) };
      expect(JSON.parse(mergeFile('package.json', versions).text!)).toEqual(now);
    }),
    { seed: 1, numRuns: 300 },
  );
});

describe('a newer TypeKV with another default build task', () => {
  const [isDefault, isOther] = [true, false].map((each) => ({ kind: 'build', isDefault: each }));
  const grade = { label: 'Grade', group: isDefault, problemMatcher: ['$tsc', { fileLocation: ['autoDetect', '.'] }] };
  const newGrade = { label: 'Grade', group: 'build', problemMatcher: ['$tsc', { fileLocation: 'relative' }] };
  const watch = { label: 'Watch', group: isDefault, isBackground: true };

  const tasksAfter = (own: readonly object[], hasBase = true): unknown => {
    const comment = '// My tasks.\n';
    const merged = mergeFile('.vscode/tasks.json', {
      base: hasBase ? text({ tasks: [grade] }) : undefined,
      own: comment + text({ tasks: own }),
      given: text({ tasks: [watch, newGrade] }),
    });
    expect(merged.text!.slice(0, comment.length)).toBe(comment);
    return (JSON.parse(merged.text!.slice(comment.length)) as { tasks: unknown }).tasks;
  };

  test("adds it, and changes the old one, beside the student's tasks and changes", () => {
    const mine = [{ label: 'mine' }, { label: 'mine', command: 'b' }, { type: 'npm', script: 'test' }];
    expect(tasksAfter([{ ...grade, detail: 'x' }, ...mine])).toEqual([{ ...newGrade, detail: 'x' }, ...mine, watch]);
  });

  test("leaves the student's own default build task the only one", () => {
    const mine = { label: 'mine', group: isDefault };
    expect(tasksAfter([grade, mine])).toEqual([newGrade, mine, { ...watch, group: isOther }]);
  });

  test('has one default build task, even if the student has a copy of the old one without a base', () => {
    expect(tasksAfter([grade], false)).toEqual([{ ...grade, group: isOther }, watch]);
  });
});
