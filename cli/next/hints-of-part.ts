import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';

import { packedGuidedStubs } from '#cli/pack/stub-texts';
import { type CommentHint, hintsIn } from '#grader/next/hint-tag';
import { IS_INSTALLED, PROJECT_ROOT } from '#grader/root';
import { decodeText } from '#kit/decode-text';
import { PARTS, type Part } from '#kit/parts';
import { treeFiles } from '#server/system/tree-files';

/** The hints in the doc comments of a part, and of the earlier parts that share its folder. */
export function hintsOfPart(part: Part): readonly CommentHint[] {
  const later = PARTS.slice(PARTS.indexOf(part) + 1).filter(({ folder }) => folder === part.folder);
  return sourcesOf(part.folder)
    .filter(([path]) => !path.endsWith('.test.ts') && !later.some(({ files }) => files?.includes(basename(path))))
    .flatMap(([path, text]) => hintsIn(basename(path), text));
}

/** A checkout reads the comments from the reference, because generating the guided stubs takes seconds. */
function sourcesOf(folder: string): readonly (readonly [path: string, text: string])[] {
  if (IS_INSTALLED) return [...packedGuidedStubs()].filter(([path]) => path.startsWith(`labs/${folder}/`));
  return treeFiles(PROJECT_ROOT, `reference/${folder}`).map((path) => [
    path,
    decodeText(readFileSync(join(PROJECT_ROOT, path))),
  ]);
}
