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

/** What helps with a failing test. */
export interface NextStep {
  /** Page and heading: `docs/lab1.md#requests` */
  readonly docs: string;
  /** `docs/lab1.md` */
  readonly page: string;
  /** `undefined` if the page has no such heading. */
  readonly section: PageSection | undefined;
  /** The stub that the test called. */
  readonly stub: StubPlace | undefined;
  /**
   * From a question to the algorithm in words. For a function that is not written yet, first what helps to write it.
   */
  readonly hints: readonly string[];
}

/** @param folders those of the test's part in the solution */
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

/** A hint is about a mistake, and a function that is missing is none. */
function withoutHint(section: PageSection | undefined): PageSection | undefined {
  return section && { ...section, hint: undefined };
}
