import { win32 } from 'node:path';

import { withoutMachinePaths } from './machine-paths';

test('the results name files of the submission and of TypeKV in the same way on every machine', () => {
  const messages = (folder: string, root: string, toRoot: string): string =>
    JSON.stringify([
      `${folder}/labs/lab1/raw-api.ts:1:1`,
      `at ${root}/cluster/store.ts:2`,
      `by ${toRoot}/cluster/raw-node.ts`,
    ]);
  const expected = '["labs/lab1/raw-api.ts:1:1","at cluster/store.ts:2","by cluster/raw-node.ts"]';
  const one = messages('/tmp/grade-1', '/home/ada/typekv', '../../home/ada/typekv');
  expect(withoutMachinePaths(one, '/tmp/grade-1', '/home/ada/typekv')).toBe(expected);
  const other = messages('/tmp/grade-2', '/tmp/kv', '../kv');
  expect(withoutMachinePaths(other, '/tmp/grade-2', '/tmp/kv')).toBe(expected);
});

test('the results of Windows name files as those of other systems do, and keep other backslashes', () => {
  const json = JSON.stringify([
    'Error\nC:\\Temp\\g\\labs\\lab1\\raw-api.ts:1:1',
    'at D:\\kv\\cluster\\store.ts:2',
    'D:/kv/sql/a.ts',
    'key a\\xff',
  ]);
  const expected = ['Error\nlabs/lab1/raw-api.ts:1:1', 'at cluster/store.ts:2', 'sql/a.ts', 'key a\\xff'];
  expect(JSON.parse(withoutMachinePaths(json, 'C:\\Temp\\g', 'D:\\kv', win32))).toEqual(expected);
});
