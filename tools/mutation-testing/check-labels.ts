/** Compares grades with the labels of mutants, which were given from their code alone. */
import type { HarmLabel, Mutant } from '#grader/mutants/mutants-file';

import type { ZooResult } from './kill-mutant';

/** A grade must call at least this share of the harmful mutants unsafe. It says nothing in doubt, so it misses some. */
const FOUND_SHARE_MIN = 4 / 5;

/** A detail may fail the test that is about it, and one with random inputs. */
const TESTS_PER_DETAIL_MAX = 2;

const LABELS: readonly HarmLabel[] = ['harmful', 'harmless', 'detail', 'unclear'];

export interface JudgedMutant {
  readonly id: string;
  readonly label: HarmLabel | undefined;
  readonly isCalledUnsafe: boolean;
  readonly failedTests: number;
}

/** @param results in the order of `mutants` */
export function judge(mutants: readonly Mutant[], results: readonly ZooResult[]): JudgedMutant[] {
  return mutants.map(({ id, label }, i) => ({
    id,
    label,
    isCalledUnsafe: results[i]!.unsafe.length > 0,
    failedTests: results[i]!.by.length,
  }));
}

function falselyAccused(mutants: readonly JudgedMutant[]): JudgedMutant[] {
  return mutants.filter(({ label, isCalledUnsafe }) => (label === 'harmless' || label === 'detail') && isCalledUnsafe);
}

function overcharged(mutants: readonly JudgedMutant[]): JudgedMutant[] {
  return mutants.filter(({ label, failedTests }) => label === 'detail' && failedTests > TESTS_PER_DETAIL_MAX);
}

function missed(mutants: readonly JudgedMutant[]): JudgedMutant[] {
  return mutants.filter(({ label, isCalledUnsafe }) => label === 'harmful' && !isCalledUnsafe);
}

/** Whether no harmless mutant is called unsafe, enough harmful ones are, and no detail fails too many tests. */
export function agreesWithLabels(mutants: readonly JudgedMutant[]): boolean {
  const harmful = mutants.filter(({ label }) => label === 'harmful').length;
  if (falselyAccused(mutants).length > 0 || overcharged(mutants).length > 0) return false;
  return harmful - missed(mutants).length >= FOUND_SHARE_MIN * harmful;
}

/** Prints how many mutants of each lab and label are called unsafe, and those whose label differs. */
export function printLabels(mutants: readonly JudgedMutant[]): string {
  const labs = [...new Set(mutants.map(labOf))];
  const lines = [
    '',
    'Called unsafe:',
    row('', LABELS),
    ...labs.map((lab) => row(lab, countsOf(mutants.filter((mutant) => labOf(mutant) === lab)))),
    row('all', countsOf(mutants)),
    ...list('Harmful, but not called unsafe:', missed(mutants)),
    ...list('Harmless, but called unsafe:', falselyAccused(mutants)),
    ...list(`Details that fail more than ${TESTS_PER_DETAIL_MAX} tests:`, overcharged(mutants)),
  ];
  return `${lines.join('\n')}\n`;
}

function labOf({ id }: JudgedMutant): string {
  return /^lab\d+|^[^/]+/.exec(id)![0];
}

function countsOf(mutants: readonly JudgedMutant[]): string[] {
  return LABELS.map((label) => {
    const labelled = mutants.filter((mutant) => mutant.label === label);
    return `${labelled.filter(({ isCalledUnsafe }) => isCalledUnsafe).length} of ${labelled.length}`;
  });
}

function row(name: string, cells: readonly string[]): string {
  return `  ${name.padEnd(10)}${cells.map((cell) => cell.padStart(10)).join('')}`;
}

function list(heading: string, mutants: readonly JudgedMutant[]): string[] {
  return mutants.length === 0 ? [] : [heading, ...mutants.map(({ id }) => `  ${id}`)];
}
