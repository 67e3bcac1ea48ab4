/** Reads a source file of a hand-in: its bytes, its text and its imports. */
import { folded } from '#harness/workers/loader/find-file';
import { importedPaths, isHelperPath } from '#harness/workers/loader/helper-files';

import type { TreeFile } from './file-tree';
import type { HandInFindings } from './findings';
import { FILE_BYTES_MAX, PATH_BYTES_MAX, decodeSource } from './part-files';
import { Unreadable, unlessUnreadable } from './unreadable';

/**
 * Files with their names in a part. A name is the path from the part's folder under which the file would be graded, so
 * the file `raw-api (1).ts` can have the name `raw-api.ts`.
 */
export type NamedFiles = ReadonlyMap<TreeFile, string>;

/** @throws Unreadable if the content was not handed in, or is too large */
export async function readBytes(file: TreeFile, { allowances }: HandInFindings): Promise<Uint8Array> {
  if (file.kind !== 'file') throw new Unreadable(`It is a ${file.kind}, and its content was not handed in.`);
  if (file.size > FILE_BYTES_MAX) throw new Unreadable(`It has more than ${FILE_BYTES_MAX / 1e6} MB.`);
  allowances.comparisons.spend(1);
  allowances.sourceBytes.spend(file.size);
  const bytes = await file.read();
  const beginning = Buffer.from(bytes.subarray(0, 40)).toString();
  if (beginning.startsWith('version https://git-lfs'))
    throw new Unreadable('It is a pointer of Git LFS, and its content was not handed in.');
  return bytes;
}

/** The text is empty if the file cannot be read or decoded. `addCandidate` reports the reason. */
export async function readText(file: TreeFile, findings: HandInFindings): Promise<string> {
  const bytes = await unlessUnreadable(readBytes(file, findings));
  if (bytes === undefined) return '';
  return decodeSource(bytes) ?? '';
}

/**
 * Returns every path that an import of the file can mean, starting at the part's folder.
 *
 * @param name the name of the file in the part
 */
export async function readImports(file: TreeFile, name: string, findings: HandInFindings): Promise<readonly string[]> {
  const paths = importedPaths(name, await readText(file, findings));
  findings.allowances.comparisons.spend(paths.length);
  return [...new Set(paths)].filter((path) => path.length <= PATH_BYTES_MAX);
}

/** Like `readImports`, but only for **helpers**: the files that are outside of all parts, such as `../util.ts`. */
export async function readHelperImports(
  file: TreeFile,
  name: string,
  findings: HandInFindings,
): Promise<readonly string[]> {
  const paths = await readImports(file, name, findings);
  return paths.filter((path) => isHelperPath(path, findings.course.folders));
}

/** Whether one of the importers imports the file `name`, or something in the folder `name`. */
export async function isImported(name: string, importers: NamedFiles, findings: HandInFindings): Promise<boolean> {
  const prefix = folded(`${name}/`);
  for (const [importer, importerName] of importers) {
    const paths = await readImports(importer, importerName, findings);
    if (paths.some((path) => folded(`${path}/`).startsWith(prefix))) return true;
  }
  return false;
}
