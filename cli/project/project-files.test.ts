import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';

import { projectFiles } from './project-files';

interface Dependencies {
  readonly dependencies: Readonly<Record<string, string>>;
  readonly devDependencies: Readonly<Record<string, string>>;
}

test('a project has the versions of TypeKV of what both need, so npm installs it once', async () => {
  const files = await projectFiles('my-kv', 'file:.typekv/typekv.tgz');
  const { devDependencies } = JSON.parse(files.get('package.json')!) as Dependencies;
  const { dependencies } = JSON.parse(readFileSync(join(PROJECT_ROOT, 'package.json'), 'utf8')) as Dependencies;
  expect(devDependencies).toMatchObject({
    '@swc/core': dependencies['@swc/core'],
    '@types/node': dependencies['@types/node'],
  });
});
