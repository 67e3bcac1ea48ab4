import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import * as path from 'node:path';
import { withoutHints } from '#grader/next/hint-tag';
import { decodeExactly, decodeText } from '#kit/decode-text';
import { PARTS } from '#kit/parts';
import { removeFile } from '#server/system/files';
import { treeFiles } from '#server/system/list-files';
import { checkedStub } from '#teach/stubs/checked-stub';
import { UnstubbableReference } from '#teach/stubs/errors';
import { laidOut } from './layout';

/** Writing the stubs would overwrite work that exists only in labs/. */
export class UnsavedWork extends Error {
  override readonly name = 'UnsavedWork';
}

export interface StubOptions {
  /** Only compare; write nothing. */
  readonly check: boolean;
  /** The folder that contains reference/ and labs/. */
  readonly root: string;
  /** Write even if that loses work in labs/ which git does not have. Default: false. */
  readonly force?: boolean;
}

export interface StubResult {
  /** The text of every file of labs/, by its path from the root: `labs/lab1/raw-api.ts`. */
  readonly files: Map<string, string>;
  /** The same files with the hints of their doc comments. */
  readonly guided: Map<string, string>;
  /** The files of labs/ that differed from the generated ones. Without `check`, they were updated or removed. */
  readonly changed: string[];
  /** How they differed, one line per file. */
  readonly differences: string[];
}

/**
 * Generates labs/ from reference/. For each file that is not a test, the stub keeps the exported and public
 * declarations, with bodies that throw.
 *
 * @throws UnstubbableReference if a file of the reference has a construct that no stub can be made from
 * @throws UnsavedWork if writing would lose changes in labs/ that git does not have, unless `force` is set
 */
export async function generateStubs(options: StubOptions): Promise<StubResult> {
  const guided = await generateGuidedStubs(options.root);
  const files = new Map([...guided].map(([name, text]) => [name, withoutHints(text)]));
  const present = await readTree(options.root);
  const names = [...new Set([...files.keys(), ...present.keys()])].sort();
  const changed = names.filter((name) => files.get(name) !== present.get(name));
  if (!options.check && changed.length > 0) {
    if (!options.force) refuseToLose(unsavedWork(options.root).filter((name) => !isTest(name)));
    for (const name of changed) replace(path.join(options.root, name), files.get(name));
  }
  return {
    files,
    guided,
    changed,
    differences: changed.map((name) => difference(name, files.get(name), present.get(name))),
  };
}

/** The stubs with their hints. It reads only reference/, because labs/ may have any files of a student. */
export async function generateGuidedStubs(root: string): Promise<Map<string, string>> {
  const sources = treeFiles(root, 'reference').filter(hasStub);
  if (sources.length === 0) throw new UnstubbableReference('there is no folder reference/ to make stubs from');
  const stubs = new Map<string, string>();
  for (const name of sources) stubs.set(name.replace(/^reference/, 'labs'), await laidOut(stubOf(root, name)));
  return stubs;
}

/** Each file of a part has a stub, except tests. If the part lists entry points, only those have one. */
function hasStub(name: string): boolean {
  const [, folder, file] = /^reference\/([^/]+)\/(.*\.ts)$/.exec(name) ?? [];
  if (file === undefined || isTest(name)) return false;
  return PARTS.find((part) => part.folder === folder)?.entryPoints?.includes(file) ?? true;
}

function isTest(name: string): boolean {
  return /\.(test|bench)\.ts$/.test(name);
}

function stubOf(root: string, name: string): string {
  const part = name.split('/')[1]!;
  try {
    const stub = checkedStub(part, decodeExactly(readFileSync(path.join(root, name))));
    refuseImportsWithoutStub(name, stub);
    return stub;
  } catch (error) {
    if (error instanceof Error) error.message = `${name}: ${error.message}`;
    throw error;
  }
}

/** Throws if the stub of an entry point imports a file that students do not get. */
function refuseImportsWithoutStub(name: string, stub: string): void {
  for (const [, specifier] of stub.matchAll(/^(?:import|export|\}) .*\bfrom '(\.[^']*)';$/gm)) {
    if (!hasStub(path.posix.join(path.posix.dirname(name), `${specifier}.ts`)))
      throw new UnstubbableReference(`the stub imports ${specifier}, which is no entry point: use only types of kit`);
  }
}

async function readTree(root: string): Promise<Map<string, string>> {
  // Ignore what is not generated: the students' own tests, and the settings of their editor.
  const names = treeFiles(root, 'labs').filter((name) => !isTest(name) && name !== 'labs/tsconfig.json');
  const texts = await Promise.all(names.map(async (name) => decodeText(await readFile(path.join(root, name)))));
  return new Map(names.map((name, index) => [name, texts[index]!]));
}

function refuseToLose(unsaved: readonly string[]): void {
  if (unsaved.length === 0) return;
  const list = unsaved.map((name) => `  ${name}`).join('\n');
  throw new UnsavedWork(
    `Writing would lose work in labs/ that git does not have:\n${list}\nCommit it or move it, then try again. ` +
      '--force overwrites it.',
  );
}

/**
 * Writes a file, or removes it if `text` is `undefined` because the file does not belong in labs/. Git can restore the
 * old content.
 */
function replace(file: string, text: string | undefined): void {
  if (text === undefined) return removeFile(file);
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, text);
}

function difference(name: string, wanted: string | undefined, present: string | undefined): string {
  if (wanted === undefined) return `${name} has no file in reference/`;
  if (present === undefined) return `${name} is missing`;
  const lines = present.split('\n');
  const line = wanted.split('\n').findIndex((text, index) => text !== lines[index]);
  return `${name} differs from line ${line < 0 ? wanted.split('\n').length : line + 1}`;
}

/**
 * The files of `root`/labs that git could not restore if they were overwritten: changed, new or ignored ones. Without
 * git these are all files.
 */
function unsavedWork(root: string): string[] {
  try {
    return git(root, ['status', '--porcelain', '-z', '--untracked-files=all', '--ignored=matching', '--', 'labs'])
      .split('\0')
      .filter((line) => line !== '')
      .map((line) => line.slice('XY '.length));
  } catch {
    return treeFiles(root, 'labs');
  }
}

function git(root: string, args: readonly string[]): string {
  return execFileSync('git', ['-C', root, ...args], { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] });
}
