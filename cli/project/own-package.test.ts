import { mergeFile } from './merge/merge-file';
import { withOwnPackage } from './own-package';

test('a project with packages of its own gets the newer TypeKV, and keeps them', () => {
  const given = (name: string): string => JSON.stringify({ dependencies: { typekv: `file:.typekv/${name}` } }, null, 2);
  const own = given('typekv-1.tgz').replace('"typekv"', '"lodash": "^4.0.0",\n    "typekv"');
  const [base, moved] = [given('typekv-1.tgz'), own].map((text) => withOwnPackage(text, 'file:.typekv/typekv-2.tgz'));
  expect(moved).toBe(own.replace('typekv-1', 'typekv-2'));
  expect(mergeFile('package.json', { base, own: moved, given: given('typekv-2.tgz') })).toEqual({
    text: moved,
    conflicts: [],
  });
});
