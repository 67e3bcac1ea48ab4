/** What to do about tests without a verdict. */
import type { TestFailure } from '#grader/run/results';
import { CHECKER_BUDGET, MISTAKE_IN_TEST } from '#harness/verdict/verdict';

type Origin = Pick<TestFailure, 'rule' | 'cause'>;

interface NoVerdict {
  /** Completes "… without a verdict, ". */
  readonly reason: string;
  readonly advice: string;
}

const WRONG_TEST: NoVerdict = {
  reason: 'because of an error in the test',
  advice: "The test's author must correct it.",
};

const TOO_HARD: NoVerdict = {
  reason: 'because the history is too hard for the checker',
  advice: "The test's author must use fewer concurrent calls.",
};

const ENDLESS: NoVerdict = {
  reason: 'because a step does not end',
  advice: "Look for a loop in the failure's stack, or in the code that calls it.",
};

const BY_ACCIDENT: NoVerdict = {
  reason: 'and not because of the solution: this is no result',
  advice: 'Grade again.',
};

/** A run is a function of the code and the seed. So a second grade helps only if the machine may be the cause. */
export function explainNoVerdict(failure: Origin | undefined): NoVerdict {
  if (failure?.rule === MISTAKE_IN_TEST) return WRONG_TEST;
  if (failure?.rule === CHECKER_BUDGET) return TOO_HARD;
  return failure?.cause?.kind === 'endless loop' ? ENDLESS : BY_ACCIDENT;
}

/** The advice for some tests without a verdict, each sentence once. Without tests, the grade was cut short. */
export function adviceWithoutVerdict(tests: readonly { readonly failure?: Origin }[]): string {
  const all = new Set(tests.map(({ failure }) => explainNoVerdict(failure).advice));
  return all.size === 0 ? BY_ACCIDENT.advice : [...all].join(' ');
}
