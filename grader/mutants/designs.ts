/**
 * A design is a complete solution of a part in which students choose the design. It has nothing in common with the
 * reference, so it is kept as files, not as edits.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { PARTS_FOLDER } from '#grader/catalogue/public-files';
import { PROJECT_ROOT } from '#grader/root';
import { listEntries, treeFiles } from '#server/system/list-files';

import type { Files } from './files';

/** The folder of a part that has one folder per design. */
export function designsFolder(part: string): string {
  return `${PARTS_FOLDER}/${part}/designs`;
}

/** @param design its id, such as `lab7a/btree` */
export function designFolder(design: string): string {
  const [part, name] = design.split('/');
  return `${designsFolder(part!)}/${name}`;
}

/** The ids of the designs of a part, such as `lab7a/btree`. */
export function designsOf(part: string): readonly string[] {
  const folder = join(PROJECT_ROOT, designsFolder(part));
  if (!existsSync(folder)) return [];
  const names = listEntries(folder).filter((entry) => entry.isDirectory());
  return names.map(({ name }) => `${part}/${name}`).sort();
}

/**
 * The id of the design to which a file belongs, if any.
 *
 * @param path relative to the project's root, with `/`
 */
export function designWith(path: string): string | undefined {
  const [, part, name] = new RegExp(`^${designsFolder('([^/]+)')}/([^/]+)/`).exec(path) ?? [];
  return part === undefined ? undefined : `${part}/${name}`;
}

export function designFiles(design: string): Files {
  const paths = treeFiles(PROJECT_ROOT, designFolder(design)).filter((path) => path.endsWith('.ts'));
  return new Map(paths.map((path) => [path, readFileSync(join(PROJECT_ROOT, path), 'utf8')]));
}

/** Moves the files of a design to the folder of its part in `reference/`, and drops the files that were there. */
export function inPlaceOfReference(design: string, files: Files): Files {
  const [from, to] = [`${designFolder(design)}/`, `reference/${design.split('/')[0]}/`];
  const kept = [...files].filter(([path]) => !path.startsWith(to));
  return new Map(kept.map(([path, text]) => [path.startsWith(from) ? to + path.slice(from.length) : path, text]));
}
