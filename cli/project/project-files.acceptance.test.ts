import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { folderForTest } from '#harness/testing/fixtures';

import { projectFiles, withoutSecondContainer } from './project-files';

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

test('a project has no AGENTS.md unless the course asks for one', async () => {
  expect((await projectFiles('my-kv', 'file:.typekv/typekv.tgz')).has('AGENTS.md')).toBe(false);
});

test('the README of a project explains each of its files and folders', async () => {
  const files = await projectFiles('my-kv', 'file:.typekv/typekv.tgz');
  const names = new Set([...files.keys()].map((path) => path.replace(/\/.*/, '/')));
  expect([...names].filter((name) => !files.get('README.md')!.includes(`\`${name}\``))).toEqual(['README.md']);
});

test("the compiler leaves a student's JavaScript files alone, although it checks ours", async () => {
  const files = await projectFiles('my-kv', 'file:.typekv/typekv.tgz');
  expect(JSON.parse(files.get('tsconfig.json')!)).not.toHaveProperty('compilerOptions.checkJs');
});

test('a project gets a container with a supported Node, unless the student has one in another place', async () => {
  const path = '.devcontainer/devcontainer.json';
  const files = await projectFiles('my-kv', 'file:.typekv/typekv.tgz');
  const { image } = JSON.parse(files.get(path)!) as { image: string };
  const { engines } = JSON.parse(readFileSync(join(PROJECT_ROOT, 'package.json'), 'utf8')) as {
    engines: { node: string };
  };
  expect(engines.node).toMatch(new RegExp(`[=^]${/node:(\d+)-/.exec(image)![1]!}\\.`));
  const project = folderForTest();
  expect(withoutSecondContainer(files, project).has(path)).toBe(true);
  writeFileSync(join(project, '.devcontainer.json'), '{}');
  expect(withoutSecondContainer(files, project).has(path)).toBe(false);
});
