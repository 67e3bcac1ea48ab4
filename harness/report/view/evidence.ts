/** Chooses what a failure shows between its heading and its actions: the symptom, and perhaps a wrong call. */
import type { BrokenClause, LineClue, ShownClause } from '#harness/report/story/clue';
import { aroundDifference } from '#harness/report/story/comparison';
import type { Story } from '#harness/report/story/story';
import type { Diagnosis } from '#harness/verdict/cause';

import { type FailureFacts, brokenClause, isStub, isSymptomFirst } from './facts';
import { type Mark, chooseMark } from './mark';
import { type Symptom, type ViewOptions, describeSymptom } from './symptom';

/** The parts of a view that point to the mistake. */
export interface Pointer extends Mark {
  /** The call that went wrong. */
  readonly clause?: ShownClause | undefined;
}

export interface Evidence extends Pointer {
  readonly symptom: Symptom;
  /** The frames of the solution that may be named as the place of the failure. */
  readonly stack: NonNullable<Diagnosis['stack']>;
  /** What the reader gets only by asking, in this order, and before the hints. Missing with full help. */
  readonly withheld?: readonly Pointer[] | undefined;
  /** The last lines that the solution has printed. */
  readonly printed?: readonly string[] | undefined;
}

/** The ways to show a failure. */
export type Layout =
  | { readonly kind: 'symptom first' }
  | { readonly kind: 'message' }
  | { readonly kind: 'story'; readonly story: Story }
  | { readonly kind: 'call'; readonly clause: BrokenClause }
  | { readonly kind: 'call in story'; readonly clause: BrokenClause; readonly story: Story };

export function chooseLayout(facts: FailureFacts): Layout {
  if (isSymptomFirst(facts)) return { kind: 'symptom first' };
  const clause = brokenClause(facts);
  const story = shownStory(facts);
  if (clause === undefined) return story === undefined ? { kind: 'message' } : { kind: 'story', story };
  if (story !== undefined && needsStory(clause, story, facts)) return { kind: 'call in story', clause, story };
  return { kind: 'call', clause };
}

/** A stub or a forbidden call fails whenever it runs, so the steps before it explain nothing. */
function shownStory(facts: FailureFacts): Story | undefined {
  return isStub(facts) || facts.property === 'forbidden call' ? undefined : facts.story;
}

/** One wrong call needs no story, unless a fault, several machines or concurrent transactions take part in its harm. */
function needsStory(clause: BrokenClause, story: Story, { isScripted }: FailureFacts): boolean {
  const { actors, steps, versionedKey } = story;
  if (versionedKey !== undefined && actors.filter(({ kind }) => kind === 'client').length > 1) return true;
  // A scripted test may reject the call at once. Then the earlier steps only prepare it, and the last repeats it.
  if (clause.step === undefined || (isScripted === true && clause.step >= steps.length - 1)) return false;
  const changed = steps.flatMap(({ state = {} }) => Object.keys(state));
  const machines = actors.filter(({ name, kind }) => kind === 'machine' && changed.includes(name));
  return machines.length > 1 || steps.some(({ fault }) => fault !== undefined);
}

export function chooseEvidence(facts: FailureFacts, layout: Layout, options: ViewOptions): Evidence {
  const { line, suspect } = chooseMark(facts);
  // A line names its step only if there is a story, and no clause that names a step.
  const places = {
    line: layout.kind === 'story' ? line : line && withoutStep(line),
    suspect,
    stack: facts.stack ?? [],
  };
  switch (layout.kind) {
    case 'symptom first':
      return symptomFirst(facts, { line, suspect }, options);
    case 'message':
      return { ...places, symptom: describeSymptom(facts, options) };
    case 'story':
      return { ...places, symptom: describeSymptom(facts, { ...options, story: layout.story }) };
    case 'call':
      return {
        ...places,
        symptom: describeSymptom(facts, { ...options, isBesideClause: true }),
        clause: showClause(layout.clause, { withInputs: true }),
      };
    case 'call in story':
      // The step says what the call got.
      return {
        ...places,
        symptom: describeSymptom(facts, { ...options, story: layout.story, isBesideClause: true }),
        clause: showClause(layout.clause, { withStep: true }),
      };
  }
}

/** Shows what the test has observed. The place of an exception belongs to that, because any tool would show it. */
function symptomFirst(facts: FailureFacts, { line, suspect }: Mark, options: ViewOptions): Evidence {
  const clause = brokenClause(facts);
  const stack = facts.verdict === 'crash' ? (facts.stack ?? []) : [];
  const isThrown = line?.kind === 'fact' && line.place.file === stack[0]?.file && line.place.line === stack[0].line;
  return {
    symptom: describeSymptom(facts, { ...options, story: shownStory(facts) }),
    line: isThrown ? line : undefined,
    stack,
    withheld: [
      ...(suspect === undefined ? [] : [{ suspect }]),
      ...(clause === undefined ? [] : [{ clause: showClause(clause, { withStep: true, withInputs: true }) }]),
      ...(line === undefined || isThrown ? [] : [{ line }]),
    ],
  };
}

function showClause(
  { step, given, comparison, ...clause }: BrokenClause,
  { withStep = false, withInputs = false },
): ShownClause {
  return {
    ...clause,
    comparison: comparison.map(aroundDifference),
    ...(withStep && { step }),
    ...(withInputs && given.length > 0 && { given }),
  };
}

function withoutStep({ step: _, ...line }: LineClue): LineClue {
  return line;
}
