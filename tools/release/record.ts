/**
 * `npm run record:release RELEASE [KIND…]` runs the TypeKV of a release in the table of `README.md`. It replaces the
 * recorded programs with this release's, and adds its stored data to the fixtures if their format is new, or if their
 * kind is named.
 */
import { execFileSync } from 'node:child_process';
import {
  cpSync,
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
import { basename, join, relative } from 'node:path';

import { stubHash } from '#browser/playground/page/files/untouched';
import { commentHashes, RELEASED_COMMENTS_FILE } from '#cli/project/merge/merge-doc-comment';
import { PROJECT_ROOT } from '#grader/root';
import { RELEASED_FILES, ReleaseArchive } from '#harness/testing/released-files';
import { withSlashes } from '#server/system/paths';

import { CheckoutProgram } from './checkout-program';
import { commandNames } from './command-names';
import { documentedNames, userDocs } from './documented-names';
import { ExportedNames } from './exported-names';
import { LAB_API_FILE, recordLabApi } from './lab-api';
import { NAMES_FILE, type Names, type ReleasedNames, formatNames, projectNames, readJson } from './names';
import { publicModules, resultModules } from './public-modules';
import { recordFingerprints } from './reference-fingerprints';
import { PROGRAMS, releaseCommits, unpackCommit } from './releases';
import { COURSE_FOLDER, recordCourse } from './sample-course';
import { sampleCluster, sampleGrades } from './sample-runs';
import { STORED_KINDS, kindsWithNewFormat } from './stored-formats';

/** The tests and the README of the reference, and the lock files and text logs of a cluster. */
const NOT_RECORDED = /\.test\.ts$|^(?:README\.md|LOCK|LOG(?:\.old)?|store-\d+\.log)$/;

const RELEASED_STUBS = 'browser/playground/page/files/released-stubs.json';

/** The examples in `docs/examples/` that users run as they are. */
const EXAMPLES = ['election.test.ts', 'other-client.py', 'partition.test.ts', 'raw-api.test.ts'];

/**
 * @param folder a temporary folder
 * @returns the kinds of stored data that were kept
 */
async function record(release: string, namedKinds: readonly string[], folder: string): Promise<string[]> {
  const root = join(folder, 'checkout');
  checkOut(releaseCommits().get(release)!, root);
  const typekv = new CheckoutProgram(root);
  const results = { ...(await sampleGrades(typekv, folder)), ...(await sampleCluster(typekv, folder)) };

  const programs = join(folder, 'staged', 'programs');
  stagePrograms(root, programs);
  writeFileSync(join(programs, NAMES_FILE), formatNames(await namesOf(typekv, results)));
  const data = join(folder, 'staged', 'stored');
  await stageStoredData(root, folder, data);
  const leak = filesBelow(join(folder, 'staged')).find((file) => readFileSync(file).includes(basename(folder)));
  if (leak !== undefined) throw new Error(`${leak} contains a path of this machine: add it to NOT_RECORDED`);

  PROGRAMS.write(programs);
  const stored = new ReleaseArchive(join(folder, 'stored.tar.gz'));
  stored.write(data);
  const kinds = [...new Set([...kindsWithNewFormat(stored, RELEASED_FILES), ...namedKinds])];
  const kept = kinds.flatMap((kind) => STORED_KINDS[kind]!);
  for (const name of readdirSync(data)) if (!kept.includes(name)) rmSync(join(data, name), { recursive: true });
  if (kinds.length > 0) RELEASED_FILES.add(release, data);
  recordFingerprints(releaseCommits(), folder);
  addComments([...filesBelow(join(root, 'labs')), ...filesBelow(join(root, 'reference'))]);
  addStubs(join(root, 'labs'));
  return kinds;
}

function stagePrograms(root: string, target: string): void {
  copyRecorded(join(root, 'reference'), join(target, 'solution'));
  copyRecorded(join(root, 'teach/labs/example'), join(target, 'example-lab'));
  for (const name of EXAMPLES) cpSync(join(root, 'docs/examples', name), join(target, 'examples', name));
  const page = readFileSync(join(root, 'docs/cluster.md'), 'utf8');
  writeFileSync(join(target, 'examples/transfer.ts'), /^```ts\n([^]*?)^```/m.exec(page)![1]!);
  recordLabApi(root, join(target, LAB_API_FILE));
}

/** @param folder has what `sampleGrades` and `sampleCluster` have written */
async function stageStoredData(root: string, folder: string, target: string): Promise<void> {
  for (const name of STORED_KINDS['cluster']!) copyRecorded(join(folder, name), join(target, name));
  for (const file of filesBelow(join(folder, 'reports')))
    if (file.endsWith('.replay.json')) copyRecorded(file, join(target, 'replays', basename(file)));
  await recordCourse(root, folder, join(target, COURSE_FOLDER));
}

function copyRecorded(source: string, target: string): void {
  cpSync(source, target, { recursive: true, filter: (file) => !NOT_RECORDED.test(basename(file)) });
}

async function namesOf({ root, print }: CheckoutProgram, results: Names): Promise<ReleasedNames> {
  const all = {
    commands: await commandNames(print),
    project: projectNames(root, testIds(root)),
    exports: new ExportedNames(root, publicModules(root)).list(),
    resultTypes: new ExportedNames(root, resultModules(root)).list(),
    results,
  };
  return documentedNames(all, userDocs(root));
}

/** Unpacks a commit. It uses the packages of this checkout if they include its dependencies in the same versions. */
function checkOut(commit: string, root: string): void {
  mkdirSync(root);
  unpackCommit(commit, root);
  type Package = Record<'dependencies' | 'devDependencies', Record<string, string>>;
  const ours = readJson<Package>(PROJECT_ROOT, 'package.json');
  const installed = { ...ours.dependencies, ...ours.devDependencies };
  const needed = Object.entries(readJson<Package>(root, 'package.json').dependencies);
  if (needed.every(([name, version]) => installed[name] === version))
    symlinkSync(join(PROJECT_ROOT, 'node_modules'), join(root, 'node_modules'));
  else execFileSync('npm', ['ci'], { cwd: root, stdio: 'inherit' });
}

function testIds(root: string): string[] {
  const script = `JSON.stringify([
    ...require('./grader/catalogue/catalogue.ts').CATALOGUE,
    ...require('./grader/catalogue/suites.ts').suiteOf('production'),
  ].map(({ id }) => id))`;
  const hook = join(root, 'harness/typescript/register.js');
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

/** Lets the playground tell these stubs from edited files, also after later releases have changed them. */
function addStubs(labs: string): void {
  const stubs = filesBelow(labs).filter((file) => file.endsWith('.ts'));
  const added = stubs.map((file) => stubHash(withSlashes(relative(labs, file)), readFileSync(file, 'utf8')));
  const hashes = new Set([...readJson<number[]>(PROJECT_ROOT, RELEASED_STUBS), ...added]);
  writeFileSync(
    join(PROJECT_ROOT, RELEASED_STUBS),
    `${JSON.stringify([...hashes].sort((left, right) => left - right))}\n`,
  );
}

function filesBelow(folder: string): string[] {
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name));
  return paths.filter((path) => statSync(path).isFile());
}

async function main([release, ...kinds]: readonly string[]): Promise<void> {
  const latest = [...releaseCommits().keys()].at(-1)!;
  const known = Object.keys(STORED_KINDS);
  if (release !== latest || !kinds.every((kind) => known.includes(kind))) {
    console.error(`Usage: npm run record:release ${latest} ${known.map((kind) => `[${kind}]`).join(' ')}`);
    console.error('To record a new release, first add it to the table in tools/release/README.md.');
    process.exit(2);
  }
  const folder = mkdtempSync(join(tmpdir(), 'typekv-release-'));
  try {
    const kept = await record(release, kinds, folder);
    console.log(`Recorded the programs of ${release}. Stored data that were kept: ${kept.join(', ') || 'none'}.`);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

void main(process.argv.slice(2));
