import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import type { Course } from '#grader/catalogue/course';
import { UsageError } from '#grader/usage-error';
import { decodeText } from '#kit/decode-text';
import { overwriteFile } from '#server/system/files';
import { makeFolder } from '#server/system/make-folder';

/**
 * The folder in which TypeKV keeps its own files inside a student's project: its package archive, and the original
 * project files that `update` merges against.
 */
export const OWN_FOLDER = '.typekv';

const NAME = 'given-files.json';

/**
 * Saves the files of a project as TypeKV gave them, so that a later version can tell its own changes from the
 * student's.
 */
export function saveBase(project: string, files: ReadonlyMap<string, string>): void {
  makeFolder(join(project, OWN_FOLDER));
  overwriteFile(join(project, OWN_FOLDER, NAME), `${JSON.stringify(Object.fromEntries(files), null, 1)}\n`);
}

/**
 * The files to save as the base after an update. A new file that the student declined is not recorded, so the next
 * update offers it again.
 *
 * @param before the base files before the update
 */
export function withoutDeclined(
  files: ReadonlyMap<string, string>,
  before: ReadonlyMap<string, string>,
  declined: readonly string[],
): ReadonlyMap<string, string> {
  const kept = declined.flatMap((path) => (before.has(path) ? [[path, before.get(path)!] as const] : []));
  return new Map([...[...files].filter(([path]) => !declined.includes(path)), ...kept]);
}

/** The base of the labs that this edition lacks. It is kept, so that a later edition with such a lab can be merged. */
export function stubsOfLostLabs(base: ReadonlyMap<string, string>, course: Course): ReadonlyMap<string, string> {
  return new Map([...base].filter(([path]) => isOfUnusedPart(path, course)));
}

/** Whether a path of a project is in the folder of a part that the course does not use. */
export function isOfUnusedPart(path: string, course: Course): boolean {
  const [, folder] = /^labs\/([^/]+)\//.exec(path) ?? [];
  return folder !== undefined && !course.usedFolders.includes(folder);
}

/** @throws UsageError if the folder is not a project that `init` made */
export function readBase(project: string): ReadonlyMap<string, string> {
  const base = readJsonOfProject(project, `${OWN_FOLDER}/${NAME}`, ['package.json']);
  if (base === undefined)
    throw new UsageError(
      `This folder has no ${OWN_FOLDER}/${NAME}. Run update in the folder of a project that npx typekv init made.`,
    );
  return new Map(Object.entries(base as Record<string, string>));
}

/**
 * Reads a JSON file that `update` needs. Returns `undefined` if there is no such file.
 *
 * @param fields the fields that the file must have
 * @throws UsageError if the file is damaged, for example by a merge
 */
export function readJsonOfProject(project: string, path: string, fields: readonly string[] = []): object | undefined {
  if (!existsSync(join(project, path))) return undefined;
  const text = decodeText(readFileSync(join(project, path)));
  if (/^(?:<{7}|={7}|>{7})/m.test(text))
    throw new UsageError(
      `${path} has conflict markers from git. Nothing was changed. Resolve its conflicts, and run the same command ` +
        'again. If the two sides are from different editions of TypeKV, keep the lines of the newer one.',
    );
  const damaged = (reason: string): UsageError =>
    new UsageError(
      `${path} is damaged (${reason}). Nothing was changed. Correct it, or restore it from git or a copy.`,
    );
  let content: object;
  try {
    content = { ...(JSON.parse(text) as object) };
  } catch (error) {
    throw damaged((error as SyntaxError).message);
  }
  const missing = fields.find((field) => !(field in content));
  if (missing !== undefined) throw damaged(`it lacks the field "${missing}"`);
  return content;
}
