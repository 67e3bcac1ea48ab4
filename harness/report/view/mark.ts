/** Marks at most one line of the solution. What the run has recorded comes before a guess. */
import type { BrokenClause, Clue, LineClue, Place } from '#harness/report/story/clue';

import { type FailureFacts, brokenClause, isStub } from './facts';

export interface Mark {
  /** The one marked line. */
  readonly line?: LineClue | undefined;
  /** A function that a guess points to, without a line. */
  readonly suspect?: Omit<Place, 'line'> | undefined;
}

export function chooseMark(facts: FailureFacts): Mark {
  if (isStub(facts)) return {};
  const { clues = [], earlier } = facts;
  const recorded = clues.filter((clue): clue is LineClue => clue.kind === 'fact');
  const guess = clues.find((clue): clue is LineClue => clue.kind === 'guess');
  const guessedLine = guess?.isOfFunction === true ? undefined : guess;
  const clause = brokenClause(facts);
  if (clause !== undefined) return { line: lineBesideClause(clause, recorded, guessedLine) };

  // If an earlier part fails, the lines that ran later are probably correct.
  const line = (earlier === undefined ? recorded[0] : undefined) ?? guessedLine;
  if (guess === undefined || (line !== undefined && isSameFunction(line, guess))) return { line };
  return { line, suspect: { file: guess.place.file, function: guess.place.function } };
}

function lineBesideClause(
  clause: BrokenClause,
  recorded: readonly LineClue[],
  guessedLine: LineClue | undefined,
): LineClue | undefined {
  const { effect } = clause;
  if (effect === undefined) {
    // A line that the story has found, or one in another function, may be correct code that ran later.
    const own = [...recorded.filter(({ step }) => step === undefined), ...(guessedLine ? [guessedLine] : [])];
    return own.find((clue) => isSameFunction(clue, clause));
  }
  // A fact about the same line says more than the effect: "Nothing awaits this call."
  const line = recorded.find((fact) => isSameLine(fact, effect)) ?? effect;
  // A step of the story is another call than the clause's, so it may have another caller.
  return line.step === undefined || line.step === clause.step ? line : { ...line, caller: effect.caller };
}

function isSameLine({ place: one }: Clue, { place: other }: Clue): boolean {
  return one.file === other.file && one.line === other.line;
}

function isSameFunction({ place: one }: Clue, { place: other }: Clue): boolean {
  return one.file === other.file && one.function === other.function;
}
