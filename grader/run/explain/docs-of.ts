import { anchorOf } from '#grader/catalogue/property-anchors';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { SUITES } from '#grader/catalogue/suite-list';

/**
 * Returns the page and heading that explain `property`: `docs/lab1.md#durability`. If the property has no section,
 * returns the test's own section.
 */
export function docsOf({ part, docsAnchor }: GradedTest, property: string): string {
  const { page } = SUITES.find(({ name }) => name === part)!;
  const [file, heading] = (anchorOf(property, page) ?? `${page}#${docsAnchor}`).split('#');
  return `docs/${file}.md#${heading}`;
}
