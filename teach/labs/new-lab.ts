/** `lab new`: copies the example lab. */
import { existsSync, lstatSync, writeFileSync } from 'node:fs';
import { isAbsolute, join, relative, resolve } from 'node:path';

import { bytesToSave } from '#cli/project/own-text';
import type { OwnLabSource } from '#grader/catalogue/own-labs';
import { isFileError } from '#grader/file-error';
import { PROJECT_ROOT } from '#grader/root';
import { UsageError } from '#grader/usage-error';
import { readUserText } from '#grader/user-text';
import { copyFiles, realPath, rewriteFile } from '#server/system/files';
import { isBelow, withSlashes } from '#server/system/paths';
import { addLab } from '#teach/course/add-lab';
import { readCourse } from '#teach/course/read-course';

import { findLab, problemOfName, readLabFile } from './lab-folder';
import { projectOfSolution, projectOfTests, solutionsOf } from './lab-projects';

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
  const added = addToCourse(name);
  // The editor knows the other labs, so that this one can come to need them.
  const others = solutionsOf(labsOfCourse());
  writeProject(lab.folder, projectOfTests(lab, others));
  writeProject(lab.solution, projectOfSolution(lab, lab.solution, others));
  return [`Created ${name}/, a copy of the example lab.`, ...added, '', `Next, run: npx typekv lab check ${name}`];
}

function addToCourse(name: string): readonly string[] {
  const lines = ['labs:', `  - ${name}`, 'assignments:', `  ${name}:`, `    parts: [${name}]`];
  if (existsSync(COURSE_FILE)) {
    try {
      return extendCourse(name);
    } catch (error) {
      if (!(error instanceof UsageError) && !isFileError(error)) throw error;
      const advice = `So ${COURSE_FILE} was not changed. Add these entries. If it has a key already, extend that key:`;
      return [(error as Error).message, advice, '', ...lines];
    }
  }
  const { timeZone = '' } = Intl.DateTimeFormat().resolvedOptions() as { timeZone?: string };
  // A course file refuses abbreviations, and a machine may have no known zone.
  const zone = timeZone.includes('/') && timeZone !== 'Etc/Unknown' ? timeZone : 'UTC';
  writeFileSync(COURSE_FILE, [`timezone: ${zone}`, ...lines, ''].join('\n'));
  return [`Created ${COURSE_FILE}, with the lab and an assignment for it.`];
}

function extendCourse(name: string): readonly string[] {
  const { text, keys } = addLab(readUserText(COURSE_FILE), COURSE_FILE, name);
  if (keys.length > 0) rewriteFile(COURSE_FILE, bytesToSave(COURSE_FILE, text, COURSE_FILE));
  return [
    keys.includes('labs') ? `Added the lab to ${COURSE_FILE}.` : `${COURSE_FILE} lists the lab already.`,
    keys.includes('assignments')
      ? `Added the assignment ${name} for it.`
      : `No assignment was added, because one has the name or the part ${name} already.`,
  ];
}

/** Empty if the course file is invalid. */
function labsOfCourse(): readonly OwnLabSource[] {
  try {
    return readCourse(COURSE_FILE)[0]!.labs ?? [];
  } catch (error) {
    if (error instanceof UsageError) return [];
    throw error;
  }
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
