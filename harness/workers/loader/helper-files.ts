/**
 * A **helper** is a file of a solution that lies beside the folders of the parts, such as `labs/util.ts` or
 * `labs/shared/keys.ts`. Helpers are found by following imports, because a solution's folder may have other files.
 */
import { readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, posix, relative, sep } from 'node:path';

import { findFile, folded } from '#harness/workers/loader/find-file';
import { filesBelow } from '#harness/workers/loader/similar-names';
import { MAX_SOURCE_BYTES } from '#harness/workers/loader/solution-files';
import { decodeText } from '#kit/decode-text';
import { PART_FOLDERS } from '#kit/parts';
import { isForeign } from '#server/system/list-files';

const IMPORT = /\b(?:from|import|require)[\s(]*['"`]((?:\.\.?|#labs)(?:\/[^'"`\n]*)?)['"`]/g;

/**
 * The files of the solution that the imports in `text` can mean. All paths use `/`, and start at the folder of a part:
 * `labs/util.ts` is `../util.ts`.
 *
 * @param importer the path of the file that has this text
 */
export function importedPaths(importer: string, text: string): readonly string[] {
  return [...text.matchAll(IMPORT)].flatMap(([, name]) => {
    const path = name!.startsWith('#') ? name!.replace('#labs', '..') : posix.join(posix.dirname(importer), name!);
    const stem = path.replace(/\.[jt]s$/, '');
    return [`${stem}.ts`, `${stem}.d.ts`, posix.join(stem, 'index.ts')];
  });
}

/**
 * Whether a helper may have this path, which starts at the folder of a part.
 * @param folders the names of the folders of all parts
 */
export function isHelperPath(path: string, folders = PART_FOLDERS): boolean {
  const [up, ...names] = path.split('/');
  // A further `..` is foreign too, because it begins with a dot.
  return up === '..' && names.length > 0 && !names.some(isForeign) && !folders.includes(folded(names[0]!));
}

/** The path of a file as `importedPaths` and `isHelperPath` write it. */
export function pathFromPart(part: string, file: string): string {
  return relative(part, file).split(sep).join('/');
}

/**
 * Finds the helpers that some parts import, directly or through other helpers.
 *
 * @param parts the folders of the parts
 * @param names the names of further parts, whose files are no helpers
 * @returns the files by their paths in the solution, such as `shared/keys.ts`
 */
export function findHelpers(parts: readonly string[], names: readonly string[] = []): ReadonlyMap<string, string> {
  const helpers = new Map<string, string>();
  const folders = [...PART_FOLDERS, ...names, ...parts.map((part) => basename(part))];
  const isHelper = (path: string): boolean => isHelperPath(path, folders);
  for (const part of parts) {
    // The loop also visits the files that it adds.
    const files = new Set(filesBelow(part).filter((file) => /\.ts$/i.test(file)));
    for (const importer of files)
      for (const path of importedPaths(pathFromPart(part, importer), sourceText(importer)).filter(isHelper)) {
        const file = findFile(dirname(part), join(part, path));
        if (file === undefined) continue;
        files.add(file);
        helpers.set(pathFromPart(part, file).slice('../'.length), file);
      }
  }
  return helpers;
}

/** The places of a solution's code: the folders of its parts, and its helpers. */
export function withHelpers(parts: readonly string[]): readonly string[] {
  return [...parts, ...findHelpers(parts).values()];
}

/** The text of a file; empty if it cannot be read. The loader reports the reason when it loads the file. */
export function sourceText(file: string): string {
  try {
    const status = statSync(file);
    // Reading from a pipe could block forever.
    return status.isFile() && status.size <= MAX_SOURCE_BYTES ? decodeText(readFileSync(file)) : '';
  } catch {
    return '';
  }
}
