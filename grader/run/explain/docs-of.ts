import { anchorOf } from '#grader/catalogue/property-anchors';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { SUITES } from '#grader/catalogue/suite-list';

/**
 * Returns the page and heading that explain `property`: `docs/lab1.md#durability`. If the property has no section,
 * returns the test's own section.
 */
export function docsOf({ part, docsAnchor }: GradedTest, property: string): string {
  const { page, entryPoints } = SUITES.find(({ name }) => name === part)!;
  const anchor = anchorOf(property, page);
  // The pages of other parts explain a property for our design, so they would mislead a student who chooses the design.
  const fits = anchor !== undefined && (entryPoints === undefined || anchor.startsWith(`${page}#`));
  const [file, heading] = (fits ? anchor : `${page}#${docsAnchor}`).split('#');
  return `docs/${file}.md#${heading}`;
}
