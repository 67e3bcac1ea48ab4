import { hasReferenceOf } from '#grader/edition';
import type { GradeResults } from '#grader/run/results';
import { wrap } from '#harness/report/text/wrap';
import { PARTS } from '#kit/parts';

/**
 * Tells the user how to continue if tests have called stubs of a part that was not graded. Otherwise prints nothing.
 */
export function printMissingParts({ parts }: Pick<GradeResults, 'parts'>, columns: number): string {
  const graded = PARTS.filter(({ name }) => parts.some(({ part }) => part === name)).map(({ folder }) => folder);
  const messages = parts.flatMap(({ tests }) => tests.flatMap(({ failure }) => failure?.message ?? []));
  const missing = PARTS.find(
    ({ folder }) =>
      !graded.includes(folder) && messages.some((message) => message.startsWith(`not implemented yet: ${folder}: `)),
  );
  if (missing === undefined) return '';
  const otherwise = hasReferenceOf([missing.folder]) ? ', or use its reference with --assume' : '';
  const advice =
    `The tests also need ${missing.folder}, an earlier part. Write it first${otherwise}. ` +
    'The beginning of the page names all such parts.';
  return `${wrap(advice, columns).join('\n')}\n\n`;
}
