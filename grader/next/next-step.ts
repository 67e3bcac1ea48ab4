import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { missingExport } from '#grader/output/about-failure';
import { PROJECT_ROOT } from '#grader/root';
import type { TestResult } from '#grader/run/results';
import { decodeText } from '#kit/decode-text';

import { topicsOf } from './failure-topics';
import { type StubPlace, findStub } from './find-stub';
import { functionHints } from './function-hints';
import { type PageSection, anchorAbout, findSection } from './page-section';
import { slug } from './slug';
import { findTask } from './task-section';

/** The help that `typekv next` shows for a failing test. */
export interface NextStep {
  /** Page and heading: `docs/lab1.md#requests` */
  readonly docs: string;
  /** The page's path, for example `docs/lab1.md`. */
  readonly page: string;
  /** `undefined` if the page has no such heading. */
  readonly section: PageSection | undefined;
  /** The stub that the test called. */
  readonly stub: StubPlace | undefined;
  /**
   * The hints, from a guiding question to the algorithm in words. For an unwritten function, the help for writing it
   * comes first.
   */
  readonly hints: readonly string[];
}

/** @param folders the solution's folders for the test's part */
export function nextStep({ verdict, failure }: TestResult, folders: readonly string[]): NextStep {
  const { docs, message } = failure!;
  const [page, anchor] = docs.split('#') as [string, string];
  const text = decodeText(readFileSync(join(PROJECT_ROOT, page)));
  const stub = findStub(message, folders);
  const missing = stub?.name ?? missingExport(message);
  if (missing === undefined) {
    const section = findSection(text, anchor, { topics: topicsOf(failure!), isCrash: verdict === 'crash' });
    return { docs: `${page}#${anchor}`, page, section, stub, hints: section?.hints ?? [] };
  }
  const sections = [anchorAbout(text, anchor, missing), anchor].map((name) =>
    findSection(text, name, { isMissing: true }),
  );
  const section = findTask(text, missing) ?? withoutHint(sections[0]);
  const ofTest = sections.find((each) => each !== undefined && each.hints.length > 0)?.hints ?? [];
  const hints = [
    ...functionHints({ name: missing, stub }, page, text),
    ...ofTest.map((hint) => `For later, when ${missing} is written:\n${hint}`),
  ];
  return { docs: `${page}#${section === undefined ? anchor : slug(section.heading)}`, page, section, stub, hints };
}

/** Removes the hint from a section. Hints are about mistakes, so they do not fit a function that is not written yet. */
function withoutHint(section: PageSection | undefined): PageSection | undefined {
  return section && { ...section, hint: undefined };
}
