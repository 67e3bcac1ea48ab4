/** Makes the pages of the own labs of a course file: for an edition, for `docs --course`, and for a check. */
import type { LabPage } from '#cli/docs/lab-pages';
import { EXTRA_TESTS_FOLDER, type ExtraTestFiles } from '#grader/catalogue/extra-tests';
import { ExtraTestLoader } from '#grader/catalogue/load-extra-tests';
import { type OwnLab, ownLabSource, useOwnLabSources, useOwnLabs } from '#grader/catalogue/own-labs';
import { UsageError } from '#grader/usage-error';
import { publicTests } from '#teach/own-tests/own-tests';

import { readLabFile, shown } from '../lab-folder';
import { type LineProblem, renderPage } from './render-page';

export interface PageProblem extends LineProblem {
  /** The absolute path of `lab.md`. */
  readonly file: string;
}

/**
 * The broken links and images of a lab's page, its unpaired tags, and whether it is too large.
 *
 * @param lab a lab whose source this process knows: see `ownLabSource`
 * @param labs the labs to whose pages it may link
 */
export function pageProblems(lab: OwnLab, labs: readonly OwnLab[] = [lab]): readonly PageProblem[] {
  const source = ownLabSource(lab.name)!;
  const text = readLabFile(source.page);
  const problemsOf = (page: string): readonly PageProblem[] =>
    renderPage({ source, lab: { ...lab, page }, labs }, []).problems.map((each) => ({ file: source.page, ...each }));
  const problems = problemsOf(text);
  if (problems.length > 0 || text === lab.page) return problems;
  // A link may lead into an answer. The students' page has fewer lines, so look the line up in the file.
  const [lines, ofStudents] = [text.split('\n'), lab.page.split('\n')];
  return problemsOf(lab.page).map((problem) => ({
    ...problem,
    line: lines.indexOf(ofStudents[problem.line - 1]!) + 1 || problem.line,
    message: `without the answers, ${problem.message}`,
  }));
}

/**
 * The pages as students get them, unless `hasAnswers` is set. Their tables list only the public tests.
 *
 * @throws UsageError that lists the problems of all pages
 */
export function renderLabPages(files: ExtraTestFiles, hasAnswers = false): readonly LabPage[] {
  const { labs = [] } = files;
  const problems = labs.flatMap((lab) => pageProblems(lab, labs));
  if (problems.length > 0)
    throw new UsageError(problems.map(({ file, line, message }) => `${shown(file)}:${line}: ${message}`).join('\n'));
  const loader = new ExtraTestLoader(files, EXTRA_TESTS_FOLDER);
  const tests = files.public.flatMap((path) => loader.testsIn(path));
  return labs.map((lab) => {
    const source = ownLabSource(lab.name)!;
    const page = hasAnswers ? readLabFile(source.page) : lab.page;
    const ofLab = tests.filter(({ part }) => part === lab.name);
    return renderPage({ source, lab: { ...lab, page }, labs }, ofLab).page;
  });
}

/** The pages for `docs --course`. Afterwards the labs are no parts of this process, so our pages stay as they are. */
export function labPagesOfCourse(course: string, hasAnswers: boolean): readonly LabPage[] {
  try {
    const files = publicTests({ course });
    if (files?.labs !== undefined) return renderLabPages(files, hasAnswers);
    throw new UsageError(`--course ${course}: it lists no labs. docs uses nothing else of a course file.`);
  } finally {
    useOwnLabSources([]);
    useOwnLabs([]);
  }
}
