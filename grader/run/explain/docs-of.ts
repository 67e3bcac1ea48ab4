import type { Course } from '#grader/catalogue/course';
import type { CoursePart } from '#grader/catalogue/course-part';
import { anchorOf } from '#grader/catalogue/properties';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { findPageWith } from '#grader/next/lesson-page';
import { anchorOfName, slug } from '#grader/next/slug';
import type { Clue } from '#harness/report/story/clue';
import type { Cause } from '#harness/verdict/cause';
import { PARTS, lessonFiles, pageFile } from '#kit/parts';

/**
 * Returns the page and heading that explain `property`: `docs/lab1.md#durability`. If the property has no section,
 * returns the test's own section.
 * @param mark the first clue of the contracts. A broken clause may name a section of its own
 */
export function docsOf(
  { id, docsAnchor, origin }: GradedTest,
  property: string,
  course: Course,
  cause?: Cause,
  mark?: Clue,
): string {
  const suite = course.suiteOfTest(id)!;
  const isExtra = origin !== undefined;
  // In an instructor's test, any heading can be a property.
  const withHeading = isExtra ? findPageWith(anchorOfName(property), suite) : undefined;
  if (withHeading !== undefined) return `${withHeading}#${anchorOfName(property)}`;
  // A loop that reaches a limit of the run is endless or wasteful, whatever the test is about. The same section
  // explains a wait that never ends.
  const explained = cause?.kind === 'endless loop' || cause?.kind === 'endless wait' ? 'spinning' : property;
  const ofClause = mark?.kind === 'clause' ? mark.section : undefined;
  const [page, heading] = (ofClause ?? anchorOf(explained, suite.page))?.split('#') ?? [];
  if (page !== undefined && fits(page, suite, isExtra)) return `${pageFile({ page })}#${heading}`;
  const withSection = findPageWith(docsAnchor, suite);
  // The test may be older than our page. It then leads to the title, like a test that names no section.
  if (withSection === undefined && isExtra) return `${pageFile(suite)}#${slug(suite.heading)}`;
  return `${withSection ?? pageFile(suite)}#${docsAnchor.normalize('NFC')}`;
}

/** Whether a test of `suite` may send a student to the page on which TypeKV explains a property of the same name. */
function fits(page: string, suite: CoursePart, isExtra: boolean): boolean {
  // The pages of other parts explain a property for our design, so they would mislead a student who chooses the design.
  if (suite.entryPoints !== undefined || suite.actor === 'node') return page === suite.page;
  // An instructor may mean something else by the name than another lab does.
  const otherLessons = lessonFiles(PARTS.filter(({ folder }) => folder !== suite.folder));
  return !isExtra || !otherLessons.includes(pageFile({ page }));
}
