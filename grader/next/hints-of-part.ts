import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';

import { ownLab } from '#grader/catalogue/own-labs';
import { IS_INSTALLED, PROJECT_ROOT } from '#grader/root';
import { decodeText } from '#kit/decode-text';
import { PARTS, type Part } from '#kit/parts';
import { listNames } from '#server/system/list-files';

import { type CommentHint, hintsIn } from './hint-tag';

/** The file in the package's `dist/` that has the guided stubs. An edition without the reference has it too. */
export const GUIDED_STUBS = 'guided-stubs.json';

/** The guided stubs of an installed package, by their paths. Empty in a browser, which does not have the file. */
export function packedGuidedStubs(): ReadonlyMap<string, string> {
  const file = join(PROJECT_ROOT, 'dist', GUIDED_STUBS);
  if (!existsSync(file)) return new Map();
  return new Map(Object.entries(JSON.parse(decodeText(readFileSync(file))) as Record<string, string>));
}

/** The hints in the doc comments of a part, and of the earlier parts that share its folder. */
export function hintsOfPart(part: Part): readonly CommentHint[] {
  const later = PARTS.slice(PARTS.indexOf(part) + 1).filter(({ folder }) => folder === part.folder);
  return sourcesOf(part.folder)
    .filter(([path]) => !path.endsWith('.test.ts') && !later.some(({ files }) => files?.includes(basename(path))))
    .flatMap(([path, text]) => hintsIn(basename(path), text));
}

/** A checkout reads the comments from the reference, because generating the guided stubs takes seconds. */
function sourcesOf(folder: string): readonly (readonly [path: string, text: string])[] {
  const own = ownLab(folder);
  if (own !== undefined) return Object.entries(own.stubs);
  if (IS_INSTALLED) return [...packedGuidedStubs()].filter(([path]) => path.startsWith(`labs/${folder}/`));
  const reference = join(PROJECT_ROOT, 'reference', folder);
  const names = existsSync(reference) ? listNames(reference).filter((name) => /^\w.*\.ts$/.test(name)) : [];
  return names.map((name) => [name, decodeText(readFileSync(join(reference, name)))]);
}
