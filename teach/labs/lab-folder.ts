/** Finds the files of an instructor's own lab. It is quick, because every command that reads a course file needs it. */
import { statSync } from 'node:fs';
import { basename, join, relative } from 'node:path';

import { DOCUMENTS } from '#cli/docs/navigation';
import { type OwnLabSource, SOLUTION_FOLDER } from '#grader/catalogue/own-labs';
import { sectionsOf } from '#grader/next/outline';
import { UsageError } from '#grader/usage-error';
import { readUserText } from '#grader/user-text';
import { withSlashes } from '#server/system/paths';

export const PAGE_FILE = 'lab.md';
export const TESTS_FILE = 'tests.ts';

/** The name becomes a word of commands, a folder in every project, and the name of a page. */
const NAME = /^[a-z][a-z\d-]{1,39}$/;

/** Names that have a meaning among the folders of a solution or the files of the site, or for Windows. */
const RESERVED =
  /^(?:lab\d.*|labs|reference|production|overlay|testing|open|debugger|assets|con|prn|aux|nul|com\d|lpt\d)$/;

/** Why a lab cannot have this name; `undefined` if it can. */
export function problemOfName(name: string): string | undefined {
  if (!NAME.test(name))
    return `'${name}' cannot be the name of a lab. Use 2 to 40 lower-case letters, digits and '-', such as 'gossip'.`;
  if (RESERVED.test(name) || DOCUMENTS.includes(`docs/${name}.md`))
    return `TypeKV itself uses the name '${name}'. Give the lab another one, such as 'my-${name}'.`;
  return undefined;
}

/** Where a lab has its files. They may not exist. */
export function labPaths(folder: string): Omit<OwnLabSource, 'title'> {
  const [page, tests, solution] = [join(folder, PAGE_FILE), join(folder, TESTS_FILE), join(folder, SOLUTION_FOLDER)];
  return { name: basename(folder), folder, page, tests, solution };
}

/**
 * @param folder the absolute path. Its last name is the name of the lab
 * @throws UsageError if a file is missing, or the page has no title
 */
export function findLab(folder: string): OwnLabSource {
  const { name, page, tests, solution } = labPaths(folder);
  const kindOf = (path: string): string | undefined => {
    const status = statSync(path, { throwIfNoEntry: false });
    return status && (status.isDirectory() ? 'folder' : 'file');
  };
  if (kindOf(folder) !== 'folder')
    throw new UsageError(`there is no folder ${shown(folder)}. Paths start at the folder of the course file.`);
  const expectKind = (path: string, kind: string, content: string): void => {
    if (kindOf(path) !== kind) throw new UsageError(`there is no ${kind} ${shown(path)}. A lab has ${content} there.`);
  };
  expectKind(page, 'file', 'its page');
  expectKind(tests, 'file', 'its tests');
  expectKind(solution, 'folder', 'its solution');
  return { name, title: titleOf(page), folder, page, tests, solution };
}

function titleOf(page: string): string {
  const title = sectionsOf(readLabFile(page).trimStart()).find(({ level, begin }) => level === 1 && begin === 0)?.text;
  if (!title) throw new UsageError(`${shown(page)}:1: begin the page with its title, as in '# Gossip'.`);
  return title;
}

/** The text of a file, whose lines end with `\n`. @throws UsageError if it cannot be decoded */
export function readLabFile(file: string): string {
  return readUserText(file, shown(file));
}

/** A path for messages. */
export function shown(path: string): string {
  return withSlashes(relative('.', path)) || '.';
}
