import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { below, sourcesIn } from '#cli/debug/solution-files';
import type { Course } from '#grader/catalogue/course';
import { htmlBundle } from '#grader/output/html-bundle';
import { PROJECT_ROOT } from '#grader/root';

import { type SubmissionChange, changesSince } from './changes';
import { classCsv } from './csv';
import { withDistinctNames } from './describe';
import { CLASS_PAGE_SCRIPT } from './overview/client-script';
import { overviewPage } from './overview/overview-page';
import { similarPage } from './overview/similar-section';
import { studentPage } from './overview/student-page';
import type { ClassResults } from './results';
import { type ClassCode, type SkippedFile, findSimilar } from './similarity/find-similar';
import type { CodeFiles } from './similarity/normalize';
import { readCode, readGivenCode, readTestCode } from './similarity/read-code';
import { readReleasedPrints } from './similarity/released-references';

export interface ViewOptions {
  readonly course: Course;
  /** The files that students begin with: `labs/lab1/raw-api.ts` and its text. */
  readonly stubs: CodeFiles;
  /** The results of an earlier run, with which these are compared. */
  readonly earlier?: ClassResults;
  /** The latest changes of stored grades. The overview shows them, unless `earlier` is given. */
  readonly changed?: readonly SubmissionChange[];
  /** The code of earlier terms, in which similar submissions are searched, too. */
  readonly earlierTerms?: ReadonlyMap<string, CodeFiles>;
}

/**
 * Writes the human-readable files beside `class.json`: `index.html`, `class.csv`, `similar.html`, and an `index.html`
 * for each submission. Their content does not depend on the time or the machine.
 *
 * @param folder has `class.json` and the folders of the submissions
 */
export function writeViews(folder: string, results: ClassResults, options: ViewOptions): void {
  const skipped: SkippedFile[] = [];
  const similar = findSimilar(classCode(folder, results, options), (file) => skipped.push(file));
  const { earlier, changed = [] } = options;
  const changes = earlier && changesSince(earlier, results);
  const lastChanges = changed.length > 0 ? changed : undefined;
  for (const submission of results.submissions) {
    const own = join(folder, submission.folder);
    if (existsSync(own)) writeFileSync(join(own, 'index.html'), studentPage(submission, results));
  }
  const named = { ...results, submissions: withDistinctNames(results.submissions) };
  writeFileSync(join(folder, 'similar.html'), similarPage(similar, named));
  writeFileSync(join(folder, 'class.csv'), classCsv(results));
  writeFileSync(
    join(folder, 'index.html'),
    overviewPage({ results: named, similar, skipped, changes, lastChanges }, htmlBundle(CLASS_PAGE_SCRIPT)),
  );
}

function classCode(
  folder: string,
  { options, submissions }: ClassResults,
  { course, stubs, earlierTerms }: ViewOptions,
): ClassCode {
  const codeOf = (home: string): CodeFiles => readCode(home, options.parts, course);
  const ofOwnLabs = course.ownParts.flatMap(({ name, reference }) =>
    options.parts.includes(name) ? Object.entries(below(name, sourcesIn(reference))) : [],
  );
  return {
    submissions: new Map(
      submissions.map((submission) => [submission.key, codeOf(join(folder, submission.folder, 'labs'))]),
    ),
    earlier: earlierTerms,
    given: new Map([...stubs, ...readGivenCode()]),
    reference: new Map([...codeOf(join(PROJECT_ROOT, 'reference')), ...ofOwnLabs]),
    released: readReleasedPrints(options.parts),
    ownReference: new Map(ofOwnLabs),
    tests: new Map([...readTestCode(options.parts), ...Object.entries(course.files?.sources ?? {})]),
  };
}
