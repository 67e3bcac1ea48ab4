import { existsSync, readFileSync } from 'node:fs';
import { posix, resolve } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { assert } from '#kit/assert';
import { listNames } from '#server/system/list-files';
import { withSlashes } from '#server/system/paths';

/** Matches the folder of the package to which a file belongs. */
const PACKAGE = /^.*node_modules\/(?:@[^/]+\/)?[^/]+/;

const NOTICE_FILE = /^(?:licen[cs]e|notice|thirdpartynoticetext)(?:-\w+)?(?:\.md|\.txt)?$/i;

/** Matches a block comment or a run of line comments that begins with a copyright. */
const COPYRIGHT_COMMENT = /(?<=\/\*\s*)Copyright [^]*?(?=\s*\*\/)|^\/\/ Copyright .*(?:\n\/\/.*)*/m;

/**
 * Appends a comment with the licences of the packages whose code a script contains, because these licences require
 * that. The comment stays with the code if the script becomes a part of a report or of a page.
 *
 * @param inputs the files that the script was made of, as esbuild's metafile lists them
 */
export function withLicences(script: string, inputs: readonly string[]): string {
  const files = inputs.map((path) => withSlashes(path));
  const paths = [...files, ...files.flatMap(inlinedPackages)].sort();
  const namesByNotice = new Map<string, readonly string[]>();
  for (const folder of new Set(paths.flatMap((path) => PACKAGE.exec(path) ?? []))) {
    const notice = noticeOf(
      folder,
      paths.filter((path) => path.startsWith(`${folder}/`)),
    );
    namesByNotice.set(notice, [...(namesByNotice.get(notice) ?? []), packageName(folder)]);
  }
  if (namesByNotice.size === 0) return script;
  const sections = [...namesByNotice].map(([notice, names]) => `Licence of ${names.join(', ')}:\n\n${notice}`);
  return `${script}\n/*!\n${sections.join('\n\n').replaceAll('*/', '* /')}\n*/\n`;
}

/**
 * A file of a package may itself be a bundle, as that of markdown-it is. esbuild does not list the packages in such a
 * file, but its source map does.
 *
 * @returns the `package.json` of each of these packages
 */
function inlinedPackages(file: string): readonly string[] {
  const folder = PACKAGE.exec(file)?.[0];
  if (folder === undefined || !existsSync(resolve(PROJECT_ROOT, `${file}.map`))) return [];
  const { sources } = JSON.parse(read(`${file}.map`)) as { sources: readonly string[] };
  const names = new Set(sources.flatMap((source) => PACKAGE.exec(source) ?? []).map(packageName));
  return [...names].map((name) => findPackageFile(name, folder));
}

/** Searches in `folder` and above it, as Node does. `require.resolve` fails if a package does not export this file. */
function findPackageFile(name: string, folder: string): string {
  const file = posix.join(folder, 'node_modules', name, 'package.json');
  if (existsSync(resolve(PROJECT_ROOT, file))) return file;
  assert(posix.dirname(folder) !== folder, `no licence of ${name} was found, because it is not installed`);
  return findPackageFile(name, posix.dirname(folder));
}

function packageName(folder: string): string {
  return folder.replace(/^.*node_modules\//, '');
}

/** A package without a licence file has its licence in a comment of each source file. */
function noticeOf(folder: string, sources: readonly string[]): string {
  const files = listNames(resolve(PROJECT_ROOT, folder)).filter((name) => NOTICE_FILE.test(name));
  const notices =
    files.length > 0
      ? files.map((name) => read(`${folder}/${name}`).trim())
      : sources.flatMap((path) => COPYRIGHT_COMMENT.exec(read(path)) ?? []);
  assert(notices.length > 0, `no licence of ${folder} was found, so its code cannot be bundled`);
  return [...new Set(notices)].join('\n\n');
}

function read(path: string): string {
  return readFileSync(resolve(PROJECT_ROOT, path), 'utf8');
}
