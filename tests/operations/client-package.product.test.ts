/**
 * Goal: the package `typekv-client` is all that a program needs. Method: install it alone in an empty project, and run
 * the documented examples against a real cluster.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { compilerCommand } from '#grader/run/compiler';
import * as client from '#server/connect/connect';
import { freePorts } from '#server/supervisor/free-ports';
import { packClient } from '#tools/package/client-package';
import { PROGRAMS } from '#tools/release/releases';

import { missingNamedFiles } from '../cli/testing/named-files';
import { TYPEKV_OF_CHECKOUT, UserFolder, pageScripts } from '../cli/testing/user-folder';

const project = new UserFolder(mkdtempSync(join(tmpdir(), 'typekv-client-package-')));

beforeAll(async () => {
  const archive = packClient(project.path);
  project.write('package.json', '{ "private": true }');
  await project.output(`npm install --prefer-offline --no-audit "${archive}"`);
  const cluster = `cluster --detach --stores 1 --solution reference --base-port ${await freePorts(1)}`;
  await project.output(`${TYPEKV_OF_CHECKOUT} ${cluster}`);
});

afterAll(async () => {
  await project.run(`${TYPEKV_OF_CHECKOUT} cluster stop`);
  rmSync(project.path, { recursive: true });
});

async function compile(files: string): Promise<void> {
  const compiler = compilerCommand().map((word) => `"${word}"`);
  await project.output(`${compiler.join(' ')} --strict --target es2022 --module nodenext ${files}`);
}

test('the example of the page type-checks in strict mode, and runs as an ES module and with CommonJS', async () => {
  const { code, output } = pageScripts().find(({ file }) => file === 'scripts/transfer.ts')!;
  // The compiler turns the first file into an ES module, and the second into a CommonJS module.
  for (const name of ['transfer.mts', 'transfer.cts']) project.write(name, code.replace("'typekv'", "'typekv-client'"));
  await compile('transfer.mts transfer.cts');
  for (const name of ['transfer.mjs', 'transfer.cjs']) expect(await project.output(`node ${name}`)).toBe(output);
});

test('the example of the latest release compiles and runs', async () => {
  const code = PROGRAMS.readText('examples/transfer.ts');
  project.write('released.mts', code.replace("'typekv'", "'typekv-client'"));
  await compile('released.mts');
  expect(await project.output('node released.mjs')).toBe('alice 40\nbob 60\n');
});

test('the example of its README runs', async () => {
  const [, code] = /^```js\n(.*?)^```$/ms.exec(project.read('node_modules/typekv-client/README.md'))!;
  project.write('visits.mjs', code!);
  expect(await project.output('node visits.mjs')).toBe('1\n');
});

test('an ES module can import every name that typekv exports', async () => {
  project.write('names.mjs', "console.log(JSON.stringify(Object.keys(await import('typekv-client'))));");
  expect(JSON.parse(await project.output('node names.mjs'))).toEqual(expect.arrayContaining(Object.keys(client)));
});

test('it installs neither TypeScript, swc nor LevelDB, and no package with an install script', () => {
  const { packages } = JSON.parse(project.read('package-lock.json')) as { packages: Record<string, object> };
  expect(Object.keys(packages)).toEqual(['', 'node_modules/@bufbuild/protobuf', 'node_modules/typekv-client']);
  expect(Object.values(packages).filter((installed) => 'hasInstallScript' in installed)).toEqual([]);
});

test('it has every file that its package.json names', () => {
  expect(missingNamedFiles(join(project.path, 'node_modules', 'typekv-client'))).toEqual([]);
});

test('it has its licence, and bundles only gRPC, its ordered map and a text decoder, each with its licence', () => {
  expect(project.read('node_modules/typekv-client/LICENSE')).toContain('Apache License');
  const names = project.read('node_modules/typekv-client/index.js').match(/(?<=^Licence of ).*(?=:$)/gm);
  expect(names).toEqual(['@exodus/bytes', '@grpc/grpc-js', '@js-sdsl/ordered-map']);
});
