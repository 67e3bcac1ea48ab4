import { compareFigures, printFigure } from '#grader/costs/compare-figures';
import { escapeMarkup as text } from '#harness/report/story/html/escape';
import type { ClassResults, SubmissionResult } from '#teach/class/results';

import { linkTo, nameMarkup } from './frame';

/** The designs of a class side by side: per part, a table with the figures of each submission and of the reference. */
export function figuresSection({ options, submissions }: ClassResults): string | undefined {
  const tables = options.parts.flatMap((part) => tableOfPart(part, submissions) ?? []);
  if (tables.length === 0) return undefined;
  return `<p>The measurements do not depend on the machine, and less is better. A test that fails has none. \
A submission that fails a gate is left out, because it does not solve the problem.</p>
${tables.join('\n')}`;
}

function tableOfPart(part: string, submissions: readonly SubmissionResult[]): string | undefined {
  const designs = submissions
    .map((submission) => ({
      submission,
      figures: compareFigures(
        submission.tests.filter(({ id, withheldBy }) => id.startsWith(`${part}/`) && !withheldBy),
      ),
    }))
    .filter(({ figures }) => figures.length > 0);
  if (designs.length === 0) return undefined;
  const all = designs.flatMap(({ figures }) => figures);
  const columns = [...new Map(all.map((figure) => [`${figure.test} ${figure.name}`, figure])).values()];
  const rows = designs.map(({ submission: { folder, name }, figures }) =>
    row(
      linkTo(`${folder}/index.html`, nameMarkup(name)),
      columns.map((column) => figures.find(({ test, name }) => test === column.test && name === column.name)?.value),
    ),
  );
  const heads = columns.map(({ test, name }) => `<th scope="col" title="${text(test)}">${text(name)}</th>`);
  return `<h3>${text(part)}</h3>
<div class="wide" role="region" aria-label="Measurements of ${text(part)}" tabindex="0"><table class="figures">
<thead><tr><th scope="col">Student</th>${heads.join('')}</tr></thead>
<tbody>
${[
  row(
    '<em>Reference</em>',
    columns.map(({ reference }) => reference),
  ),
  ...rows,
].join('\n')}
</tbody>
</table></div>`;
}

function row(heading: string, values: readonly (number | undefined)[]): string {
  return `<tr><th scope="row">${heading}</th>${values.map((value) => `<td>${printFigure(value)}</td>`).join('')}</tr>`;
}
