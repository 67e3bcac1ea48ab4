/** Compares the table of a page's requirements with the page, the graded tests and the mutants. */
import type { KnownKill, KnownKills } from '#grader/mutants/known-kills';
import type { TaskSection } from '#grader/next/task-order';

import type { PageSentence } from './page-sentences';
import { readTable, tableFile } from './page-tables';

/**
 * The row for one sentence in the table of requirements. It quotes the sentence from the lab page, without Markdown
 * marks.
 */
export type Requirement = Graded | NotGraded | NotARequirement;

interface Graded {
  readonly sentence: string;
  /** The graded tests that fail if a solution violates the requirement: `lab2b/log-on-disk`. */
  readonly tests: readonly string[];
  /** A mutant that violates the requirement. One of the tests must kill it. */
  readonly mutant: string;
  /**
   * The zoo records only the first test that kills a mutant. If that is none of `tests`, this field names a kill by one
   * of them, and `requirements.acceptance.test.ts` replays it.
   */
  readonly kill?: KnownKill;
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

export function readRequirements(page: string): readonly Requirement[] {
  return readTable(tableFile(page, 'requirements'));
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
  const table = tableFile(page, 'requirements');
  const isListed = ({ text }: PageSentence): boolean => requirements.some(({ sentence }) => sentence === text);
  // A page states most requirements without a keyword, so the table may quote any sentence of the page.
  const required = sentences.filter((sentence) => isRequirement(sentence) || isListed(sentence));
  const missing = required
    .filter((sentence) => !isListed(sentence))
    .map(
      ({ line, text }) => `docs/${page}.md:${line}: "${text}" is not in ${table}. Add it with its tests and a mutant.`,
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

function problemsOfNames({ tests, mutant }: Graded, known: Known): string[] {
  const problems = tests
    .filter((id) => !known.tests.has(id))
    .map((id) => `there is no graded test ${id} in this lab. Name another one.`);
  if (tests.length === 0) problems.push('its entry names no test. Name one, or say "notGraded" and why.');
  if (typeof mutant !== 'string') problems.push('its entry names no mutant. Name one in "mutant", or write one.');
  else if (known.kills[mutant] === undefined)
    problems.push(`the mutant ${mutant} is not recorded as killed. Run: ${zooCommand(mutant)} --update`);
  return problems;
}

function problemsOfKill({ tests, mutant, kill }: Graded, { kills }: Known): string[] {
  if (kill !== undefined)
    return tests.includes(kill.test) ? [] : [`its "kill" names ${kill.test}. Name a test that the entry lists.`];
  if (tests.includes(kills[mutant]!.test)) return [];
  return [
    'none of its tests is recorded as killing its mutant. To see which tests kill the mutant, run: ' +
      `${zooCommand(mutant)} --all. If the entry lists one of them, add "kill": { "test": …, "seed": … } to it.`,
  ];
}

function zooCommand(mutant: string): string {
  return `npx typekv zoo ${mutant.replace('/', ' --bug ')}`;
}
