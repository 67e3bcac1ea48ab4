import { basename } from 'node:path';

import type { CoursePart } from '#grader/catalogue/course-part';
import { PARTS } from '#kit/parts';
import { isOwnTest } from '#server/system/list-files';

import { type CommentHint, hintsIn } from './hint-tag';

/** The hints in the doc comments of a part, and of the earlier parts that share its folder. */
export function hintsOfPart(part: CoursePart): readonly CommentHint[] {
  const later = PARTS.slice(PARTS.findIndex(({ name }) => name === part.name) + 1).filter(
    ({ folder }) => folder === part.folder,
  );
  return part
    .hintedSources()
    .filter(([path]) => !isOwnTest(path) && !later.some(({ files }) => files?.includes(basename(path))))
    .flatMap(([path, text]) => hintsIn(basename(path), text));
}
