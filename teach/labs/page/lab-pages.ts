/** Makes the pages of the own labs of a course file: for an edition, for `docs --course`, and for a check. */
import type { LabPage, PackedLabPage } from '#cli/docs/lab-pages';
import { warnOnce } from '#cli/print';
import type { Course } from '#grader/catalogue/course';
import { extraTestsOf } from '#grader/catalogue/extra-tests';
import { UsageError } from '#grader/usage-error';
import { publicCourse } from '#teach/own-tests/own-tests';

import { readLabFile, shown } from '../lab-folder';
import type { LinkedLab } from './addresses';
import { markdownCopy } from './markdown-copy';
import { type LineProblem, type RenderedPage, renderPage } from './render-page';

export interface PageProblem extends LineProblem {
  /** The absolute path of `lab.md`. */
  readonly file: string;
}

/**
 * The broken links and images of a lab's page, its unpaired tags, and whether it is too large. It prints a
 * warning for each link to a heading that a page of TypeKV lacks.
 *
 * @param course has the source and the data of the lab
 */
export function pageProblems(name: string, course: Course): readonly PageProblem[] {
  const linked = linkedLab(name, course);
  const { source, lab } = linked;
  const text = readLabFile(source.page);
  const render = (page: string): RenderedPage => renderPage({ ...linked, lab: { ...lab, page } }, []);
  const problemsOf = ({ problems }: RenderedPage): readonly PageProblem[] =>
    problems.map((each) => ({ file: source.page, ...each }));
  const whole = render(text);
  for (const { line, message } of whole.warnings) warnOnce(`${shown(source.page)}:${line}: ${message}`);
  const problems = problemsOf(whole);
  if (problems.length > 0 || text === lab.page) return problems;
  // A link may lead into an answer. The students' page has fewer lines, so look the line up in the file.
  const [lines, ofStudents] = [text.split('\n'), lab.page.split('\n')];
  return problemsOf(render(lab.page)).map((problem) => ({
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
export function renderLabPages(course: Course, hasAnswers = false): readonly PackedLabPage[] {
  const labs = course.files?.labs ?? [];
  const problems = labs.flatMap((lab) => pageProblems(lab.name, course));
  if (problems.length > 0)
    throw new UsageError(problems.map(({ file, line, message }) => `${shown(file)}:${line}: ${message}`).join('\n'));
  const tests = extraTestsOf(course).filter(({ origin }) => !origin!.isHidden);
  return labs.map((lab) => {
    const linked = linkedLab(lab.name, course);
    const page = hasAnswers ? readLabFile(linked.source.page) : lab.page;
    const ofLab = tests.filter(({ part }) => part === lab.name);
    return { ...renderPage({ ...linked, lab: { ...lab, page } }, ofLab).page, markdown: markdownCopy(linked) };
  });
}

function linkedLab(name: string, course: Course): LinkedLab {
  const { labs = [] } = course.files!;
  const lab = labs.find((each) => each.name === name)!;
  return { source: course.part(name)!.source!, lab, labs, sources: course.sources! };
}

/** The pages for `docs --course`. */
export function labPagesOfCourse(file: string, hasAnswers: boolean): readonly LabPage[] {
  const course = publicCourse({ course: file });
  if (course.files?.labs !== undefined) return renderLabPages(course, hasAnswers);
  throw new UsageError(`--course ${file}: it lists no labs. docs uses nothing else of a course file.`);
}
