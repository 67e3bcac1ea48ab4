import type { NoteOfCall } from '#grader/diagnosis/contracts/exam-state';
import type { BrokenClause } from '#harness/report/story/clue';
import type { Comparison } from '#harness/report/story/comparison';
import type { Story } from '#harness/report/story/story';

/** The situation in which a mutation shows. All three kinds of questions are made from it. */
export interface Scene {
  /** Its last step is the decisive one, without its effects. */
  readonly story: Story;
  /** What else decides that step. See `Details.lines`. */
  readonly givens: readonly string[];
  /** The right effects of that step, and those of the changed code. Empty if the story is the whole failing run. */
  readonly effects: Comparison;
  /** Asks for the right effects. `undefined` if the scene does not show everything that decides them. */
  readonly question: string | undefined;
}

/** The call that breaks a clause. */
export function callScene({ place, given, comparison }: BrokenClause, { question, snapshots }: NoteOfCall): Scene {
  const before = [
    ...comparison.flatMap((value) => (value.before === undefined ? [] : `${value.label}: ${value.before}`)),
    ...snapshots.map(([label, value]) => `${label}: ${value}`),
  ];
  return {
    story: { actors: [], steps: [{ say: `The function ${code(place.function)} was called. ${given}`.trim() }] },
    givens: before.length === 0 ? [] : ['Before the call:', ...before.map((line) => `  ${line}`)],
    effects: comparison,
    question,
  };
}

/** Quotes code or a value, on one line. */
export function code(text: string): string {
  return `\`${text.replaceAll('`', "'").replace(/\s*\n\s*/g, ' ')}\``;
}
