/**
 * `npm run record:release COMMIT` runs the TypeKV of that commit, and writes what it offers into
 * `tests/releases/fixtures/VERSION/`. A file or folder that is there already stays as it is.
 */
import { execFileSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';

import { commentHashes, RELEASED_COMMENTS_FILE } from '#cli/project/merge/merge-doc-comment';
import { PROJECT_ROOT } from '#grader/root';
import { RELEASED_FILES } from '#harness/testing/released-files';

import { CheckoutProgram } from './checkout-program';
import { commandNames } from './command-names';
import { ExportedNames } from './exported-names';
import { LAB_API_FILE, recordLabApi } from './lab-api';
import { projectNames, readJson, recordNames, releaseCommits } from './names';
import { publicModules, resultModules } from './public-modules';
import { recordFingerprints } from './reference-fingerprints';
import { COURSE_FOLDER, recordCourse } from './sample-course';
import { TRACES_FILE, sampleCluster, sampleGrades, sampleTraces } from './sample-runs';

/** The module that lets Node load TypeScript. It has moved between releases. */
const COMPILER_HOOKS = [
  'harness/typescript/register.js',
  'tools/typescript/register.js',
  'node_modules/ts-node/register',
];

/** The files and exports that list the graded tests. */
const TEST_LISTS = [
  ['grader/catalogue/catalogue.ts', 'CATALOGUE'],
  ['grader/suites/production/tests.ts', 'tests'],
] as const;

/** The tests and the README of the reference, and the lock files and text logs of a cluster. */
const NOT_RECORDED = /\.test\.ts$|^(?:README\.md|LOCK|LOG(?:\.old)?|store-\d+\.log)$/;

async function record(revision: string, folder: string): Promise<string> {
  const commit = git('rev-parse', '--verify', `${revision}^{commit}`).toString().trim();
  const root = join(folder, 'checkout');
  const release = releaseName(commit);
  checkOut(commit, root);
  const typekv = new CheckoutProgram(root);
  const commands = await commandNames(typekv.print);
  const project = projectNames(root, testIds(root));
  const exports = new ExportedNames(root, publicModules(root)).list();
  const resultTypes = new ExportedNames(root, resultModules(root)).list();
  const has = (command: string, name: string): boolean => commands[`typekv ${command}`]?.includes(name) ?? false;
  const grades = await sampleGrades(typekv, has, folder);
  const results = { ...grades, ...(await sampleCluster(typekv, has, folder)) };
  const names = { commands, project, exports, resultTypes, results };
  if (JSON.stringify(names).includes(basename(folder))) throw new Error('A name contains a path of this machine');

  const staged = join(folder, 'release');
  const stage = (source: string, name: string): void =>
    cpSync(source, join(staged, name), { recursive: true, filter: (file) => !NOT_RECORDED.test(basename(file)) });
  stage(join(root, 'reference'), '.');
  for (const name of ['data', 'export.jsonl']) if (existsSync(join(folder, name))) stage(join(folder, name), name);
  for (const file of filesBelow(join(folder, 'reports')))
    if (file.endsWith('.replay.json')) stage(file, join('replays', basename(file)));
  const traces = await sampleTraces(typekv, 'reference', folder);
  writeFileSync(join(staged, TRACES_FILE), `${JSON.stringify(traces, undefined, 2)}\n`);
  if (has('lab', '--course')) await recordCourse(root, folder, join(staged, COURSE_FOLDER));
  recordLabApi(root, join(staged, LAB_API_FILE));
  const leak = filesBelow(staged).find((file) => readFileSync(file).includes(basename(folder)));
  if (leak !== undefined) throw new Error(`${leak} contains a path of this machine: add it to NOT_RECORDED`);

  RELEASED_FILES.add(release, staged);
  recordNames(release, names);
  recordFingerprints(new Map([...releaseCommits(), [release, commit]]), folder);
  addComments([...filesBelow(join(root, 'labs')), ...filesBelow(join(root, 'reference'))]);
  return join(RELEASED_FILES.root, release);
}

/** The name of a commit in the table of releases. A new release is named after its version. */
function releaseName(commit: string): string {
  const commits = releaseCommits();
  for (const [name, listed] of commits) if (commit.startsWith(listed)) return name;
  const { version } = JSON.parse(git('show', `${commit}:package.json`).toString()) as { version: string };
  if (commits.has(version))
    throw new Error(`Version ${version} was released from ${commits.get(version)}. Set a new version in package.json.`);
  return version;
}

function git(...words: string[]): Buffer {
  return execFileSync('git', words, { cwd: PROJECT_ROOT, maxBuffer: Infinity });
}

/** Unpacks a commit. It uses the packages of this checkout if they include its dependencies in the same versions. */
function checkOut(commit: string, root: string): void {
  mkdirSync(root);
  execFileSync('tar', ['-x', '-C', root], { input: git('archive', commit) });
  type Package = Record<'dependencies' | 'devDependencies', Record<string, string>>;
  const ours = readJson<Package>(PROJECT_ROOT, 'package.json');
  const installed = { ...ours.dependencies, ...ours.devDependencies };
  const needed = Object.entries(readJson<Package>(root, 'package.json').dependencies);
  if (needed.every(([name, version]) => installed[name] === version))
    symlinkSync(join(PROJECT_ROOT, 'node_modules'), join(root, 'node_modules'));
  else execFileSync('npm', ['ci'], { cwd: root, stdio: 'inherit' });
}

function testIds(root: string): string[] {
  const hook = COMPILER_HOOKS.map((path) => join(root, path)).find((path) => existsSync(path))!;
  const lists = TEST_LISTS.filter(([file]) => existsSync(join(root, file)));
  const tests = lists.map(([file, name]) => `...require('./${file}').${name}`);
  const script = `JSON.stringify([${tests.join(', ')}].map(({ id }) => id))`;
  const ids = execFileSync(process.execPath, ['-r', hook, '-p', script], { cwd: root, encoding: 'utf8' });
  return JSON.parse(ids) as string[];
}

/** Lets `update` tell the doc comments of these files from a student's notes. */
function addComments(files: readonly string[]): void {
  const sources = files.filter((file) => !NOT_RECORDED.test(basename(file)));
  const added = sources.flatMap((file) => commentHashes(readFileSync(file, 'utf8')));
  const known = readFileSync(RELEASED_COMMENTS_FILE, 'utf8').match(/\S+/g)!;
  const hashes = [...new Set([...known, ...added])].sort().join(' ');
  writeFileSync(RELEASED_COMMENTS_FILE, `${hashes.replaceAll(/((?:\S+ ){12}\S+) /g, '$1\n')}\n`);
}

function filesBelow(folder: string): string[] {
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name));
  return paths.filter((path) => statSync(path).isFile());
}

async function main([revision, ...others]: readonly string[]): Promise<void> {
  if (revision === undefined || others.length > 0) {
    console.error('Usage: npm run record:release COMMIT');
    process.exit(2);
  }
  const folder = mkdtempSync(join(tmpdir(), 'typekv-release-'));
  try {
    console.log(`Recorded ${await record(revision, folder)}.`);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

void main(process.argv.slice(2));
