import { anchorOf } from '#grader/catalogue/property-anchors';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { SUITES } from '#grader/catalogue/suite-list';
import { findPageWith } from '#grader/next/lesson-page';
import { pageFile } from '#kit/parts';

/**
 * Returns the page and heading that explain `property`: `docs/lab1.md#durability`. If the property has no section,
 * returns the test's own section.
 */
export function docsOf({ part, docsAnchor }: GradedTest, property: string): string {
  const suite = SUITES.find(({ name }) => name === part)!;
  const { page, entryPoints } = suite;
  const anchor = anchorOf(property, page);
  // The pages of other parts explain a property for our design, so they would mislead a student who chooses the design.
  const fits = anchor !== undefined && (entryPoints === undefined || anchor.startsWith(`${page}#`));
  if (!fits) return `${findPageWith(docsAnchor, suite) ?? pageFile(suite)}#${docsAnchor}`;
  const [file, heading] = anchor.split('#');
  return `docs/${file}.md#${heading}`;
}
