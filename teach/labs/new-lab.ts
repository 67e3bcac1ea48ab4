/** `lab new`: copies the example lab. */
import { existsSync, lstatSync, writeFileSync } from 'node:fs';
import { isAbsolute, join, relative, resolve } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { UsageError } from '#grader/usage-error';
import { copyFiles, realPath } from '#server/system/files';
import { isBelow, withSlashes } from '#server/system/paths';

import { findLab, problemOfName, readLabFile } from './lab-folder';
import { projectOfSolution, projectOfTests } from './lab-projects';

export const COURSE_FILE = 'course.yml';

const EXAMPLE = join(PROJECT_ROOT, 'teach', 'labs', 'example');

/** The name of the example in the commands and paths of its page. Elsewhere, `commit` is a word of its subject. */
const EXAMPLE_NAME = /(?<=\btypekv (?:lab )?[a-z]+ )commit(?![\w-])|(?<=\blabs\/)commit(?=\/)/g;

/**
 * Makes the lab in the current folder, and returns the lines to print.
 * @throws UsageError if the name is invalid or taken
 */
export function newLab(name: string): readonly string[] {
  const problem = problemOfName(name);
  if (problem !== undefined) throw new UsageError(problem);
  if (lstatSync(name, { throwIfNoEntry: false }) !== undefined)
    throw new UsageError(`${name} exists already, and nothing was changed. Choose another name.`);
  copyFiles(EXAMPLE, name);
  const lab = findLab(resolve(name));
  writeFileSync(lab.page, readLabFile(lab.page).replace(EXAMPLE_NAME, name));
  writeProject(lab.folder, projectOfTests(lab));
  writeProject(lab.solution, projectOfSolution(lab, lab.solution));
  return [
    `Created ${name}/, a copy of the example lab.`,
    ...addToCourse(name),
    '',
    `Next, run: npx typekv lab check ${name}`,
  ];
}

/** An existing course file is not changed, because it is written by hand. */
function addToCourse(name: string): readonly string[] {
  const lines = ['labs:', `  - ${name}`, 'assignments:', `  ${name}:`, `    parts: [${name}]`];
  if (existsSync(COURSE_FILE))
    return [`Add these entries to ${COURSE_FILE}. If it has a key already, extend that key:`, '', ...lines];
  const { timeZone = '' } = Intl.DateTimeFormat().resolvedOptions() as { timeZone?: string };
  // A course file refuses abbreviations, and a machine may have no known zone.
  const zone = timeZone.includes('/') && timeZone !== 'Etc/Unknown' ? timeZone : 'UTC';
  writeFileSync(COURSE_FILE, [`timezone: ${zone}`, ...lines, ''].join('\n'));
  return [`Created ${COURSE_FILE}, with the lab and an assignment for it.`];
}

/** Writes the settings with relative paths, so that they also work on a colleague's machine. */
function writeProject(folder: string, project: object): void {
  // With pnpm, the real path of the package contains its version, and this link does not.
  const link = resolve('node_modules', 'typekv');
  const root = existsSync(link) && realPath(link) === realPath(PROJECT_ROOT) ? link : PROJECT_ROOT;
  const shorten = (_: string, value: unknown): unknown => {
    if (typeof value !== 'string' || !isAbsolute(value)) return value;
    const path = relative(folder, isBelow(PROJECT_ROOT, value) ? join(root, relative(PROJECT_ROOT, value)) : value);
    return withSlashes(path.startsWith('..') || isAbsolute(path) ? path : `./${path}`);
  };
  writeFileSync(join(folder, 'tsconfig.json'), `${JSON.stringify(project, shorten, 2)}\n`);
}
