import { posix } from 'node:path';

import { transform } from 'sucrase';
import { PROJECT_ROOT } from '#grader/root';

import { givenSources } from './solution-files';

test('a browser gets every file of sql/ that a SQL node of lab6 imports', () => {
  const sources = givenSources(PROJECT_ROOT);
  const hosts = ['catalogue/node-host', 'catalogue/schema-upkeep', 'rows/read-row', 'rows/row-writer'];
  const needed = new Set(hosts.map((name) => `sql/${name}.ts`));
  for (const path of needed)
    for (const [, name] of sources[path]?.matchAll(/^import (?!type )[^;]*? from '((?:#sql|\.)\/[^']+)'/gm) ?? [])
      needed.add(`${name!.startsWith('#') ? name!.slice(1) : posix.join(posix.dirname(path), name!)}.ts`);
  expect([...needed].filter((path) => !(path in sources))).toEqual([]);
});

test("the browser's compiler accepts all given code", () => {
  for (const [filePath, text] of Object.entries(givenSources(PROJECT_ROOT, true)))
    expect(() => transform(text, { transforms: ['typescript', 'imports'], filePath })).not.toThrow();
});
