import { EDITION } from '#grader/catalogue/course';

import { mergeFile } from './merge/merge-file';
import { stubsOfLostLabs, withoutDeclined } from './saved-base';

test('a new file that was declined is offered again by the next update', () => {
  const before = new Map([['a', 'old']]);
  const given = new Map(Object.entries({ a: 'new', b: 'new', c: 'new' }));
  const saved = withoutDeclined(given, before, ['a', 'b']);
  expect(Object.fromEntries(saved)).toEqual({ a: 'old', c: 'new' });
  const conflicts = (path: string): number =>
    mergeFile(path, { base: saved.get(path), own: 'mine', given: 'new' }).conflicts.length;
  expect(['a', 'b', 'c'].map(conflicts)).toEqual([1, 1, 0]);
});

test('the base keeps the stubs of a lab that the edition lacks', () => {
  const paths = ['labs/gossip/node.ts', 'labs/lab1/raw-api.ts', 'labs/tsconfig.json', 'README.md'];
  expect([...stubsOfLostLabs(new Map(paths.map((path) => [path, ''])), EDITION).keys()]).toEqual([
    'labs/gossip/node.ts',
  ]);
});
