/** Reads the key `labs` of the course file. */
import { basename, resolve } from 'node:path';

import { Course } from '#grader/catalogue/course';
import type { CoursePart } from '#grader/catalogue/course-part';
import type { OwnLabSource } from '#grader/catalogue/own-labs';
import { UsageError } from '#grader/usage-error';
import { isSimilar } from '#harness/workers/loader/similar-names';
import { PART_FOLDERS } from '#kit/parts';
import { isBelow } from '#server/system/paths';
import { findLab, labPaths, problemOfName } from '#teach/labs/lab-folder';

import { type Setting, suggest } from './setting';

/** @param home the folder of the course file */
export function readLabList(setting: Setting | undefined, home: string): readonly OwnLabSource[] {
  const entries = (setting?.items() ?? []).map((item) => {
    const { folder, needs } = item.isMap ? item.fields(['folder', 'needs']) : { folder: item, needs: undefined };
    const text = folder?.text() ?? item.refuse('folder is missing.');
    return { item, needs, path: resolve(home, text.replaceAll('\\', '/')) };
  });
  const names = entries.map(({ path }) => basename(path));
  const labs: OwnLabSource[] = [];
  for (const { item, needs, path } of entries) {
    if (path === home || !isBelow(home, path)) item.refuse('a lab must be a folder below that of the course file.');
    checkName(basename(path), item, labs);
    const lab = labAt(path, item);
    labs.push(needs === undefined ? lab : { ...lab, needs: neededFolders(needs, labs, names.slice(labs.length)) });
  }
  return labs;
}

function checkName(name: string, item: Setting, earlier: readonly OwnLabSource[]): void {
  if (earlier.some((lab) => lab.name === name)) item.refuse(`two labs have the name ${name}.`);
  // In a hand-in, a folder with a similar name is taken for a part.
  const others = ['labs', ...PART_FOLDERS, ...earlier.map((lab) => lab.name)];
  const similar = others.find((other) => other !== name && isSimilar(other, name));
  if (similar !== undefined) item.refuse(`the name ${name} is too similar to ${similar}. Choose another.`);
  const problem = problemOfName(name);
  if (problem !== undefined) item.refuse(problem);
}

function labAt(path: string, item: Setting): OwnLabSource {
  try {
    return findLab(path);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return { ...labPaths(path), title: basename(path), mistake: item.describe(error.message) };
  }
}

/**
 * A lab can only need the labs before it. So there is no cycle, and commands can keep the order of the list.
 * @param rest the name of the lab, and those of the labs after it
 */
function neededFolders(needs: Setting, earlier: readonly OwnLabSource[], rest: readonly string[]): readonly string[] {
  const course = new Course({ sources: earlier });
  const parts = needs.items().flatMap((item) => {
    const name = item.text();
    if (name === rest[0]) item.refuse(`${name} cannot need itself.`);
    if (rest.includes(name))
      item.refuse(`list ${name} before ${rest[0]}, which needs it. Two labs cannot need each other.`);
    return partsNamed(name, item, course);
  });
  return [...new Set(parts.map(({ folder }) => folder))];
}

/** The parts that a name in the course file means. */
export function partsNamed(name: string, setting: Setting, course: Course): readonly CoursePart[] {
  const names = [...new Set(course.parts.flatMap((part) => [part.lab, part.folder, part.name]))].sort();
  return course.partsNamed(name) ?? setting.refuse(`unknown part '${name}'. ${suggest(name, names)}`);
}
