import { type CoursePart, readPage } from '#grader/catalogue/course-part';
import { PARTS, lessonFiles, pageFile } from '#kit/parts';

import { findSection } from './page-section';

/**
 * The file of the page that has a heading: the part's own page, or else another page about its folder. So an
 * instructor's test of lab2ab can name `votes`, which lab2aa explains.
 */
export function findPageWith(anchor: string, part: CoursePart): string | undefined {
  if (findSection(part.readPage(), anchor) !== undefined) return pageFile(part);
  const files = lessonFiles(PARTS.filter(({ folder }) => folder === part.folder));
  return files.find((file) => findSection(readPage(file), anchor) !== undefined);
}
