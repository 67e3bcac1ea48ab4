/** Rates the questions that the cases allow, and chooses three that have different ideas. */
import { recordOf } from '#grader/catalogue/properties';
import { inputText } from '#harness/report/story/episodes';
import type { Story } from '#harness/story/story';

import { DETAILS_MAX, type ExamWithQuestions } from './exam';
import { FAILURES_MAX, isRandom } from './find-cases';
import { harmOf } from './harms';
import { changedExcerpt, markedExcerpt } from './listing';
import { type MutationKind, isRemoval, nameOf, weakensGuard } from './mutations';
import { literalsIn } from './next-step';
import { type ToldCase, findBugQuestion, messageLines, nextStepQuestion, shownRun, whyLineQuestion } from './questions';
import { MORE_EFFECTS } from './tell-failure';
import { describeDeeds } from './turning-point';

/** A number from 0 to 1 that depends only on the exam's seed and a name. */
export type Draw = (name: string) => number;

interface Rated {
  readonly found: ToldCase;
  readonly score: number;
}

/**
 * The seed chooses among the good questions: it adds up to this much for the function, and again for the mutation. A
 * serious flaw costs more than both together.
 */
const CHANCE = 1.5;

/**
 * If some question must have a serious flaw, the ratings are far apart, and the least flawed ones would always win. So
 * the seed counts this many times as much, and students with equal code still get different questions.
 */
const CHANCE_FACTOR_AMONG_FLAWED = 3;

/** A question with a lower rating has a serious flaw, or several small ones. */
const GOOD_MIN = -0.5;

/** "Find the bug" should print at least this many lines. */
const SEARCHED_LINES_MIN = 8;

type Three = readonly [next: ToldCase, bug: ToldCase, why: ToldCase];

export function hasThreeQuestions(cases: readonly ToldCase[]): boolean {
  return bestThree(cases, cases, () => 0) !== undefined;
}

export function hasThreeGoodQuestions(cases: readonly ToldCase[]): boolean {
  return bestThree(cases, cases, () => 0, GOOD_MIN) !== undefined;
}

/**
 * @param bugs the cases that "Find the bug" may use
 * @returns `undefined` if no three cases differ enough
 */
export function chooseQuestions(
  cases: readonly ToldCase[],
  draw: Draw,
  bugs = cases,
): ExamWithQuestions['questions'] | undefined {
  const factor = hasThreeGoodQuestions(cases) ? 1 : CHANCE_FACTOR_AMONG_FLAWED;
  const three = bestThree(cases, bugs, (name) => factor * draw(name));
  if (three === undefined) return undefined;
  const [next, bug, why] = three;
  const hidden = three.map(({ mutation }) => mutation.function);
  const excerpt = changedExcerpt(bug.mutation, hidden, draw('window'));
  const others = bugs.filter(({ mutation }) => mutation.function !== bug.mutation.function);
  const longer = excerpt.listing.lines.length < SEARCHED_LINES_MIN ? chooseQuestions(cases, draw, others) : undefined;
  return (
    longer ?? [
      nextStepQuestion(next, next.point!, next.next!),
      findBugQuestion(bug, excerpt),
      whyLineQuestion(why, markedExcerpt(why.mutation, hidden)),
    ]
  );
}

function bestThree(
  cases: readonly ToldCase[],
  bugCases: readonly ToldCase[],
  draw: Draw,
  ratingMin = -Infinity,
): Three | undefined {
  const rated = (kind: string, among: readonly ToldCase[], rate: (found: ToldCase) => number | undefined): Rated[] =>
    among.flatMap((found) => {
      const { mutation } = found;
      const own = rate(found);
      if (own === undefined || own + rateRun(found) < ratingMin) return [];
      const names = [`${mutation.source.file} ${mutation.function.name}`, nameOf(mutation)];
      const chance = names.reduce((sum, name) => sum + CHANCE * draw(`${kind} ${name}`), 0);
      return [{ found, score: own + rateRun(found) + chance }];
    });
  const [bugs, whys] = [rated('bug', bugCases, rateBug), rated('why', cases, rateWhy)];
  let best: { readonly three: Three; readonly score: number } | undefined;
  for (const next of rated('next', cases, rateNext))
    for (const bug of bugs)
      for (const why of whys) {
        const three = [next.found, bug.found, why.found] as const;
        const variety = three.reduce((sum, each, i) => sum + rateDifference(each, three.at(i - 1)!), 0);
        const score = next.score + bug.score + why.score + variety;
        if (score > (best?.score ?? -Infinity)) best = { three, score };
      }
  return best?.three;
}

function rateDifference(left: ToldCase, right: ToldCase): number {
  const isSameProperty = left.failure.property === right.failure.property;
  const isSameTest = left.run.test === right.run.test;
  const [one, other] = [left.mutation, right.mutation];
  const isSameFunction = one.source.path === other.source.path && one.function.first === other.function.first;
  if (isSameFunction || (isSameProperty && isSameTest)) return -Infinity;
  const isSameIdea = isSameProperty || (one.kind === 'await' && other.kind === 'await');
  return (left.part === right.part ? 0 : 4) - (isSameIdea ? 3 : 0) - (isSameTest ? 3 : 0);
}

/** A line is worth a question if it serves one rule, the test's title states that rule, and the test fails soon. */
function rateRun(found: ToldCase): number {
  const { mutation, run, failures, failure, point } = found;
  const { concern } = recordOf(failure.property);
  const delay =
    point === undefined ? 2.5 : Math.min(failures === 1 && found.next !== undefined ? 1 : 6, point.distance / 2);
  const flaws =
    (harmOf(found, point) === undefined ? 6 : 0) +
    (['…', MORE_EFFECTS].some((gap) => runText(found).includes(gap)) ? 4 : 0) +
    (concern === 'chore' || /\.close\(\)|\binstanceof\b/.test(mutation.from) ? 4 : 0) +
    (concern === 'speed' ? 1.5 : 0) +
    (concern === 'sharing' ? 3 : 0) +
    (EMPTINESS_CHECK.test(mutation.from) ? 3 : 0) +
    (isRandom(run) && !hasFault(found.story) ? 2 : 0) +
    (failure.verdict === 'stuck' ? 3 : 0);
  return 1 - failures - delay - flaws;
}

/** What a sheet or a key prints of the run. */
function runText(found: ToldCase): string {
  const { story, givens } = shownRun(found);
  const { point } = found;
  const deeds = point && [
    describeDeeds(point, point.real, point.changed),
    describeDeeds(point, point.changed, point.real),
  ];
  return [...story.steps.map(({ say }) => say), ...(givens?.lines ?? []), ...(deeds ?? [])].join('\n');
}

/** A test may name a key or a value after its purpose, such as `"refused"`, and so hint at the answer. */
function hasTellingName({ point }: ToldCase): boolean {
  return point !== undefined && /"[a-z][a-z ]{4,}"/.test(inputText(point.passed.episode));
}

/** A shortcut for an empty list mostly saves work, and protects nothing. */
const EMPTINESS_CHECK = /^(?:if \()?[\w.]+\.length (?:===|>) 0(?:\) return|$)/;

function hasFault({ steps }: Story): boolean {
  return steps.some(({ fault }) => fault !== undefined);
}

/** How well each kind of mutation stands for a decision. Anybody finds an opposite operator or a missing action. */
const DECISIVE: Readonly<Record<MutationKind, number>> = {
  ...{ condition: 2, guard: 2, always: 2, await: 2 },
  ...{ boundary: 0, operand: 0, value: -3, operator: -4, removal: -5 },
};

/** A value such as `sync: true` is a guard, too, if it matters only in a run with a fault. */
function protectsAgainstFault({ mutation, story }: ToldCase): boolean {
  return mutation.kind === 'value' && hasFault(story);
}

function rateKind(found: ToldCase): number {
  return DECISIVE[protectsAgainstFault(found) ? 'guard' : found.mutation.kind];
}

function rateNext(found: ToldCase): number | undefined {
  const { point, next, failures, failure } = found;
  if (point === undefined || next === undefined || recordOf(failure.property).concern === 'sharing') return undefined;
  const answer = describeDeeds(point, point.real, []);
  const shown = [...next.story.steps.map(({ say }) => say), ...next.state].join('\n');
  // Nobody can predict a key or a value that the sheet does not show. A quotation that is cut cannot be checked.
  const isShown = (literal: string): boolean => shown.includes(literal) || literal === '""';
  if (!literalsIn(answer).every(isShown) || answer.includes('…')) return undefined;
  const reading = textLength(next.story) + next.state.join().length;
  const hasContext = next.state.length > 0 || next.story.steps.length > 1;
  const isOnlyOrder =
    new Set([...point.real, ...point.changed]).size === Math.min(new Set(point.real).size, new Set(point.changed).size);
  const flaws =
    (hasContext ? 0 : 3) +
    (hasTellingName(found) ? 4 : 0) +
    (failures === FAILURES_MAX && !hasFault(next.story) ? 3 : 0) +
    (isOnlyOrder ? 6 : 0) +
    (point.distance > 0 ? 1 : 0);
  const length = excess(answer.length, 100) / 40 + excess(reading, 700) / 150 + excess(point.real.length, 2);
  // If a whole check makes the difference, it holds the code back in this run. Anybody predicts the normal course.
  const bonus = ['guard', 'always'].includes(found.mutation.kind) ? 1.5 : 0;
  return rateKind(found) + bonus - flaws - length;
}

function rateBug(found: ToldCase): number | undefined {
  const { mutation, next, isComplete } = found;
  const lines = next === undefined ? messageLines(found) : [];
  if ((next === undefined && !isComplete) || lines.length > DETAILS_MAX) return undefined;
  // Nobody overlooks `if (true)`.
  if (mutation.from.includes('\n') || mutation.kind === 'always') return undefined;
  const reading = runText(found).length + lines.join().length;
  const size = mutation.function.last - mutation.function.first + 1;
  const flaws =
    (next === undefined ? 4 : 0) + (hasTellingName(found) ? 4 : 0) + (isRemoval(mutation) ? 3 : 0) + (size < 5 ? 1 : 0);
  return rateKind(found) - flaws - excess(reading, 700) / 150;
}

/** The line must be a guard, a part of one, or a wait. The name of a function already says why its action is there. */
function rateWhy(found: ToldCase): number | undefined {
  const { mutation, failures, next, isComplete } = found;
  const { kind, from } = mutation;
  if (!weakensGuard(mutation) && !protectsAgainstFault(found)) return undefined;
  const flaws =
    // Many tests fail without a line of the main path. Only a missing wait can break as much.
    (failures >= FAILURES_MAX - 1 && kind !== 'await' && kind !== 'value' ? 7 : 0) +
    // That a timer waits for its period needs no understanding of the protocol.
    (kind === 'always' && /Ticks|Timeout/.test(from) ? 4 : 0) +
    // The text of an error says why its line is there.
    (/['"`](?:\S+ ){3}/.test(from) ? 3 : 0) +
    // Why a comparison is strict is a smaller question than why it is there.
    (kind === 'boundary' ? 3 : 0) +
    (next !== undefined ? 0 : isComplete ? 1 : 3);
  return (
    (kind === 'condition' ? 1 : 2) -
    flaws -
    (from.split('\n').length - 1) / 2 -
    excess(runText(found).length, 700) / 150
  );
}

function textLength({ steps }: Story): number {
  return steps.reduce((sum, { say }) => sum + say.length, 0);
}

function excess(value: number, limit: number): number {
  return Math.max(0, value - limit);
}
