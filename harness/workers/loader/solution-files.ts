import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, sep } from 'node:path';

import { decodeText } from '#kit/decode-text';
import { findFile } from '#harness/workers/loader/find-file';
import { ForbiddenCall } from '#harness/workers/loader/forbidden-call';
import { showPath } from '#harness/workers/loader/show-path';
import { similarFiles } from '#harness/workers/loader/similar-names';
import { SolutionError } from '#harness/workers/loader/solution-error';

/** More is no source file that a person wrote. Bytes. */
const MAX_SOURCE_BYTES = 1_000_000;

/**
 * The TypeScript file that an import of `path` means; `undefined` if there is none. As for the compiler, `names.js` is
 * the name of the compiled file, and means `names.ts`.
 *
 * @param home the part's folder; `undefined` for a given file
 */
export function typescriptFile(path: string, home: string | undefined): string | undefined {
  const candidates = [path.replace(/\.js$/, '.ts'), `${path}.ts`, join(path, 'index.ts')].filter((candidate) =>
    candidate.endsWith('.ts'),
  );
  const files = candidates.map((candidate) => (home === undefined ? candidate : findFile(home, candidate)));
  return files.find((file) => file !== undefined && existsSync(file));
}

/**
 * Says that the file which an import of `path` means is missing, and which file a person may have meant by it.
 *
 * @param why a note in parentheses, or nothing
 * @param parts the folders of the parts
 */
export function describeMissing(path: string, why: string, parts: readonly string[]): string {
  if (existsSync(path) && statSync(path).isFile())
    return `${showPath(path)} is not a TypeScript file${why}. A part consists of .ts files.`;
  const file = `${path.replace(/\.js$/, '')}.ts`;
  const similar = similarFiles(file, parts).map(showPath);
  const advice = similar.length === 0 ? '' : ` Did you mean ${similar.join(' or ')}? Rename or move it.`;
  return `${showPath(file)} is missing${why}.${advice}`;
}

/**
 * Reads a source file of a part, which must really lie in the part's folder, whatever links lead to it.
 *
 * @param home the part's folder
 * @throws ForbiddenCall for a file outside of the folder
 * @throws SolutionError for what is no regular file, cannot be read, or is too large
 */
export function readSolutionFile(file: string, home: string): string {
  const realHome = realpathSync(home);
  if (realHome !== join(realpathSync(dirname(home)), basename(home))) {
    throw new ForbiddenCall(
      `${showPath(home)} is a link. The folder of a part must be a folder with the part's own files.`,
    );
  }
  if (!realpathSync(file).startsWith(realHome + sep)) {
    throw new ForbiddenCall(
      `${showPath(file)} is a link to a file outside of its part. A part consists of its own files.`,
    );
  }
  const status = statSync(file);
  if (!status.isFile()) throw new SolutionError(`${showPath(file)} is not a regular file.`);
  if (status.size > MAX_SOURCE_BYTES) {
    throw new SolutionError(
      `${showPath(file)} has ${status.size} bytes. A source file may have at most ${MAX_SOURCE_BYTES}.`,
    );
  }
  try {
    return decodeText(readFileSync(file));
  } catch (error) {
    throw new SolutionError(`${showPath(file)} cannot be read: ${(error as Error).message}`);
  }
}
