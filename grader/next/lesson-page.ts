import type { Course } from '#grader/catalogue/course';
import { type CoursePart, readPage } from '#grader/catalogue/course-part';
import type { GradedTest } from '#grader/catalogue/graded-test';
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

/**
 * Says that no page has the section which a test of an instructor or a student names. It is the end of a sentence that
 * begins with the test. The result is empty if the section exists.
 *
 * @returns a `problem` for an own lab, whose author writes both the test and the page. For a part of TypeKV it is
 *   only a `warning`, because our headings change between releases
 */
export function checkSection(
  { part: name, docsAnchor }: GradedTest,
  course: Course,
): { readonly problem?: string; readonly warning?: string } {
  const part = course.part(name)!;
  if (findPageWith(docsAnchor, part) !== undefined) return {};
  const missing = `names the section '${docsAnchor}', but the page of ${name} has no such heading.`;
  return part.isOwnLab === true ? { problem: missing } : { warning: `${missing} Its failures lead to the whole page.` };
}
