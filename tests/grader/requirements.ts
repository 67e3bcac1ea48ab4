/** Compares the table of a page's requirements with the page, the graded tests and the mutants. */
import { readFileSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';

import type { KnownKill, KnownKills } from '#grader/mutants/known-kills';
import type { TaskSection } from '#grader/next/task-order';

import type { PageSentence } from './page-sentences';

/**
 * The row for one sentence in the table of requirements. It quotes the sentence from the lab page, without Markdown
 * marks.
 */
export type Requirement = Graded | NotGraded | NotARequirement;

interface Graded {
  readonly sentence: string;
  /** The graded tests that fail if a solution violates the requirement: `lab2b/log-on-disk`. */
  readonly tests: readonly string[];
  /** The mutants that violate the requirement. */
  readonly mutants: readonly string[];
  /**
   * One of the tests must kill one of the mutants. The zoo records only the first test that kills a mutant. If that is
   * none of `tests`, this field names such a kill, and `requirements.acceptance.test.ts` replays it.
   */
  readonly kill?: RequirementKill;
}

export interface RequirementKill extends KnownKill {
  readonly mutant: string;
}

/** A requirement that no test checks. On the page, `NOT_GRADED_MARK` follows the sentence. */
interface NotGraded {
  readonly sentence: string;
  readonly notGraded: string;
}

/** A sentence that contains a keyword such as "must", but requires nothing of a solution. */
interface NotARequirement {
  readonly sentence: string;
  readonly notARequirement: string;
}

/** The tests and the killed mutants that a page may name: those of its lab. */
export interface Known {
  readonly tests: ReadonlySet<string>;
  readonly kills: KnownKills;
  /** For each test of the page's part, the task that it ends. */
  readonly tasks: ReadonlyMap<string, Pick<TaskSection, 'text' | 'end'>>;
}

const FOLDER = join(__dirname, 'requirements');

/** The pages that have a table. */
export const PAGES: readonly string[] = readdirSync(FOLDER).map((file) => basename(file, '.json'));

export function readRequirements(page: string): readonly Requirement[] {
  return JSON.parse(readFileSync(join(FOLDER, `${page}.json`), 'utf8')) as Requirement[];
}

export const NOT_GRADED_MARK = '(Not graded.)';

const WORDS = /\b(must|may not|no (\w+ )+may|never|has to|have to|only|not allowed)\b/i;

export function isRequirement({ text }: PageSentence): boolean {
  return WORDS.test(text);
}

/** @returns one line per problem: where it is, what is wrong, and what to do */
export function problemsOf(
  page: string,
  sentences: readonly PageSentence[],
  requirements: readonly Requirement[],
  known: Known,
): string[] {
  const table = `tests/grader/requirements/${page}.json`;
  const isListed = ({ text }: PageSentence): boolean => requirements.some(({ sentence }) => sentence === text);
  // A page states most requirements without a keyword, so the table may quote any sentence of the page.
  const required = sentences.filter((sentence) => isRequirement(sentence) || isListed(sentence));
  const missing = required
    .filter((sentence) => !isListed(sentence))
    .map(
      ({ line, text }) =>
        `docs/${page}.md:${line}: "${text}" is not in ${table}. Add it with the tests and mutants that check it.`,
    );
  const obsolete = requirements
    .filter(({ sentence }) => !required.some(({ text }) => text === sentence))
    .map(
      ({ sentence }) =>
        `${table}: the sentence "${sentence}" is not on the page. Change it to the new text, or remove it.`,
    );
  if (missing.length + obsolete.length > 0) return [...missing, ...obsolete];
  return required.flatMap((sentence, index) => {
    const where = `docs/${page}.md:${sentence.line}: "${sentence.text}"`;
    const requirement = requirements[index];
    if (requirement?.sentence !== sentence.text)
      return index === 0 || requirements[index - 1]?.sentence === required[index - 1]!.text
        ? [`${where} is in ${table} at another place. Bring the table into the order of the page.`]
        : [];
    const next = sentences[sentences.indexOf(sentence) + 1];
    const problems = [...problemsOfEntry(requirement, known, next), ...problemsOfPlace(requirement, sentence, known)];
    return problems.map((problem) => `${where}: ${problem}`);
  });
}

/** A student reads the page from top to bottom, and must have read a rule before a test checks it. */
function problemsOfPlace(requirement: Requirement, { line }: PageSentence, { tasks }: Known): string[] {
  return ('tests' in requirement ? requirement.tests : []).flatMap((id) => {
    const task = tasks.get(id);
    if (task === undefined || line <= task.end) return [];
    return `${id} checks it in "${task.text}", before a student has read it. Move it into that task.`;
  });
}

function problemsOfEntry(requirement: Requirement, known: Known, next: PageSentence | undefined): string[] {
  if ('notARequirement' in requirement) return [];
  if ('notGraded' in requirement) {
    if (next?.text === NOT_GRADED_MARK) return [];
    return [`its entry says that it is not graded, but the page does not say so. Write "${NOT_GRADED_MARK}" after it.`];
  }
  const unknown = problemsOfNames(requirement, known);
  return unknown.length > 0 ? unknown : problemsOfKill(requirement, known);
}

function problemsOfNames({ tests, mutants }: Graded, known: Known): string[] {
  return [
    ...(tests.length === 0 ? ['its entry names no test. Name one, or say "notGraded" and why.'] : []),
    ...(mutants.length === 0 ? ['its entry names no mutant. Name one, or write one into grader/mutants.'] : []),
    ...tests
      .filter((id) => !known.tests.has(id))
      .map((id) => `there is no graded test ${id} in this lab. Name another one.`),
    ...mutants
      .filter((id) => known.kills[id] === undefined)
      .map(
        (id) =>
          `the mutant ${id} is not recorded as killed. Run: ` + `npx typekv zoo ${id.replace('/', ' --bug ')} --update`,
      ),
  ];
}

function problemsOfKill({ tests, mutants, kill }: Graded, { kills }: Known): string[] {
  if (kill !== undefined) {
    if (tests.includes(kill.test) && mutants.includes(kill.mutant)) return [];
    return [`its "kill" names ${kill.test} and ${kill.mutant}. Name a test and a mutant that the entry lists.`];
  }
  if (mutants.some((id) => tests.includes(kills[id]!.test))) return [];
  return [
    'none of its tests is recorded as killing one of its mutants. To see which tests kill a mutant, run: ' +
      `npx typekv zoo ${mutants[0]!.replace('/', ' --bug ')} --all. If the entry lists one of them, add ` +
      '"kill": { "mutant": …, "test": …, "seed": … }. Otherwise correct the entry, or write a mutant.',
  ];
}
