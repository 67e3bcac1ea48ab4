import { mergeFile } from './merge/merge-file';
import { withoutDeclined } from './saved-base';

test('a new file that was declined is offered again by the next update', () => {
  const before = new Map([['a', 'old']]);
  const given = new Map(Object.entries({ a: 'new', b: 'new', c: 'new' }));
  const saved = withoutDeclined(given, before, ['a', 'b']);
  expect(Object.fromEntries(saved)).toEqual({ a: 'old', c: 'new' });
  const conflicts = (path: string): number =>
    mergeFile(path, { base: saved.get(path), own: 'mine', given: 'new' }).conflicts.length;
  expect(['a', 'b', 'c'].map(conflicts)).toEqual([1, 1, 0]);
});
