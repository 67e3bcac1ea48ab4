import path from 'node:path';

import { withSlashes } from '#server/system/paths';

/** A path of a source file on Windows, in JSON. */
const WINDOWS_SOURCE = /(?<![\w.-])(?:[\w.-]+\\\\)+[\w.-]+\.[jt]s\b/g;

/**
 * Removes two machine-specific path prefixes from the results of a grade, so that they are equal on every machine.
 * Stacks and compiler messages name files by absolute paths, or relative to the working directory.
 *
 * @param json JSON, in which `\` is escaped
 * @param folder the working directory of the grade
 * @param root the folder of TypeKV
 */
export function withoutMachinePaths(json: string, folder: string, root: string, { relative, sep } = path): string {
  // Replace the relative path first, because it may end with the absolute one.
  const places = [relative(folder, root), root, folder].flatMap((place) => [
    place + sep,
    withSlashes(place + sep, sep),
  ]);
  const shortened = places.reduce((text, place) => text.replaceAll(JSON.stringify(place).slice(1, -1), ''), json);
  return sep === '/' ? shortened : shortened.replaceAll(WINDOWS_SOURCE, (source) => source.replaceAll('\\\\', '/'));
}
