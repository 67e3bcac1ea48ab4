/** The files and folders of a download, and what can be said about them without opening a hand-in. */
import { join } from 'node:path';

import type { Course } from '#grader/catalogue/course';
import { hasFilesOf } from '#grader/run/plan/parts-home';
import { isSimilar } from '#harness/workers/loader/similar-names';
import { isForeign, listWithLitter } from '#server/system/list-files';
import { hasArchiveEnding } from '#teach/hand-in/archives/formats';
import type { HandedItem } from '#teach/hand-in/hand-in';
import { isBareRepository } from '#teach/hand-in/repository';

export interface Entry {
  readonly name: string;
  readonly path: string;
  /** Its path in messages, which starts at the argument of the command. */
  readonly source: string;
  /** `other` is a link, a pipe or a device. It is never followed or read. */
  readonly kind: 'file' | 'folder' | 'other';
}

/** The entries of a folder, sorted by name. A folder that cannot be listed has none: its hand-in reports the error. */
export function entriesIn({ path, source }: Entry): readonly Entry[] {
  try {
    return listWithLitter(path).map((entry) => ({
      // macOS stores letters with accents decomposed, and rosters have them composed.
      name: entry.name.normalize('NFC'),
      path: join(path, entry.name),
      source: `${source}/${entry.name}`,
      kind: entry.isDirectory() ? 'folder' : entry.isFile() ? 'file' : 'other',
    }));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === undefined) throw error;
    return [];
  }
}

/** @param name the name that the student gave it */
export function itemOf({ path, source }: Entry, name: string): HandedItem {
  return { kind: 'path', path, name, source };
}

export function withoutEnding(name: string): string {
  return name.replace(/(?<=.)\.(?:zipx?|tgz|tar(?:\.\w+)?|t[xb]z2?|rar|7z|git|bundle)$/i, '');
}

/** Whether an entry is TypeKV's package, which lies beside each project. */
export function isPackage({ name }: Entry): boolean {
  return /^typekv(?:-[\d.]+)?(?: ?\(\d+\))?\.tgz$/i.test(name);
}

/** Whether an entry can hold a project: it is a folder or an archive. */
export function isContainer(entry: Entry): boolean {
  if (isForeign(entry.name) || isPackage(entry)) return false;
  return entry.kind === 'folder' || (entry.kind === 'file' && hasArchiveEnding(entry.name));
}

/** With fewer other projects, a folder that has parts of its own is a project with copies, and not a class. */
const PROJECTS_BESIDE_PARTS_MIN = 3;

/** Whether a folder is the top of one project, and not a folder of submissions. */
export function isProject(folder: Entry, course: Course): boolean {
  if (isBareRepository(folder.path)) return true;
  const entries = entriesIn(folder);
  const hasManifest = entries.some(({ name }) => name === 'package.json');
  const others = (): number =>
    entries.filter((entry) => !isPartsEntry(entry, course) && mayHoldProject(entry, course)).length;
  if (hasParts(folder, course)) return hasManifest || others() < PROJECTS_BESIDE_PARTS_MIN;
  return hasManifest && others() < 2;
}

function hasParts(folder: Entry, course: Course): boolean {
  return (
    entriesIn(folder).some((inner) => isPartsEntry(inner, course)) ||
    course.parts.some((part) => hasFilesOf(folder.path, part))
  );
}

/** Whether an entry is `labs/` or the folder of a part. The name is not enough: a download may be in `lab1/`, too. */
function isPartsEntry(entry: Entry, course: Course): boolean {
  if (entry.kind !== 'folder') return false;
  if (isSimilar(entry.name, 'labs')) return entriesIn(entry).some((inner) => isPartsEntry(inner, course));
  return course.parts.some((part) => isSimilar(entry.name, part.folder) && hasFilesOf(entry.path, part));
}

export function mayHoldProject(entry: Entry, course: Course, depth = 3): boolean {
  if (!isContainer(entry)) return false;
  if (entry.kind === 'file' || isBareRepository(entry.path) || hasParts(entry, course)) return true;
  return depth > 0 && entriesIn(entry).some((inner) => mayHoldProject(inner, course, depth - 1));
}
