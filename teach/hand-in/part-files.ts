/** What is known about the files of the parts: their names, and whether a file is still a stub. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import type { Course } from '#grader/catalogue/course';
import { withEarlierParts } from '#grader/catalogue/course-part';
import type { Selection } from '#grader/run/plan/plan';
import { folded } from '#harness/workers/loader/find-file';
import { isSimilar } from '#harness/workers/loader/similar-names';
import { NotText, decodeText } from '#kit/decode-text';
import { isForeign, treeFiles } from '#server/system/list-files';

/** The maximum size of a source file. The loader has the same limit. */
export const FILE_BYTES_MAX = 1_000_000;

/** Limits for the path of a graded file, which is written below other folders. macOS allows 1,024 bytes in all. */
export const PATH_BYTES_MAX = 700;
const NAME_BYTES_MAX = 255;

/** Why a file cannot be written to disk together with the others; `undefined` if all can. */
export function whyNotWritable(paths: readonly string[]): string | undefined {
  // The type check writes a package.json beside the parts.
  const files = new Set([...paths.map(folded), 'package.json']);
  for (const path of paths) {
    const names = path.split('/');
    if (Buffer.byteLength(path) > PATH_BYTES_MAX || names.some((name) => Buffer.byteLength(name) > NAME_BYTES_MAX))
      return `${path}: Its path has more than ${PATH_BYTES_MAX} bytes, or a name has more than ${NAME_BYTES_MAX}.`;
    if (/\0|(?:^|[/\\])\.\.[/\\]/.test(path)) return `${path}: Its name is not valid.`;
    const folders = names.slice(1).map((_, i) => names.slice(0, i + 1).join('/'));
    const both = folders.find((folder) => files.has(folded(folder)));
    if (both !== undefined) return `${both} is the name of a file and of a folder.`;
  }
  return undefined;
}

/** The folders that a student hands in: the graded parts and those that they build on, unless they are assumed. */
export function neededFolders({ parts, assumed }: Selection): readonly string[] {
  return [...new Set(withEarlierParts(parts).flatMap(({ name, folder }) => (assumed.has(name) ? [] : [folder])))];
}

/** The names of the **standard files** of a part: the files that a new project has in the part's folder. */
export function standardFiles(folder: string, course: Course): readonly string[] {
  return course.partsNamed(folder)?.[0]!.givenFiles().filter(isSource) ?? [];
}

export function isSource(name: string): boolean {
  return /\.ts$/i.test(name) && !isForeign(name);
}

/**
 * Whether a file is the TypeScript file `wanted`, perhaps renamed by a browser, an editor or a platform.
 *
 * *Example:* `raw-api (1).ts`, `raw-api-1.ts` and `raw-api.ts.txt` for `raw-api.ts`, but not `raw-api.js`.
 */
export function standsFor(name: string, wanted: string): boolean {
  if (!/\.(?:ts|txt)$/i.test(name) || isForeign(name)) return false;
  return isSimilar(name, wanted) || isSimilar(name.replace(/[-_ ]\d+(?=\.)/, ''), wanted);
}

/** The text of a source file, or `undefined` if its encoding is unknown. */
export function decodeSource(bytes: Uint8Array): string | undefined {
  try {
    return decodeText(bytes);
  } catch (error) {
    if (error instanceof NotText) return undefined;
    throw error;
  }
}

/**
 * Reads the source files of one part from a local solution, rather than from a student's hand-in.
 * @param part the name of the part's folder, such as `lab1`. The returned paths begin with it
 */
export function filesOfPart(folder: string, part: string): ReadonlyMap<string, Uint8Array> {
  const names = treeFiles(folder, '.').filter(isSource);
  return new Map(names.map((name) => [`${part}/${name}`, readFileSync(join(folder, name))]));
}

/** The solutions of the assumed own labs. A job needs them, because its TypeKV has only the reference of our parts. */
export function assumedFiles({
  course,
  assumed,
}: Pick<Selection, 'course' | 'assumed'>): ReadonlyMap<string, Uint8Array> {
  const labs = course.ownParts.filter(({ name }) => assumed.has(name));
  return new Map(labs.flatMap(({ reference, folder }) => [...filesOfPart(reference, folder)]));
}

/** SHA-256 of names and contents. */
export function hashOfFiles(files: ReadonlyMap<string, Uint8Array>): string {
  const hash = createHash('sha256');
  for (const [path, bytes] of files) hash.update(`${path.length} ${path}${bytes.length} `).update(bytes);
  return hash.digest('hex');
}
