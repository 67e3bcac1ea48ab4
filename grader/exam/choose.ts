/** Rates the questions that the cases allow, and chooses three that have different ideas. */
import { inputText } from '#harness/report/story/episodes';
import { literalsIn } from '#harness/report/story/subject';
import type { Story } from '#harness/story/story';
import type { Property } from '#harness/verdict/property';

import { DETAILS_MAX, type ExamWithQuestions } from './exam';
import { FAILURES_MAX, isRandom } from './find-cases';
import { changedExcerpt, markedExcerpt } from './listing';
import { type MutationKind, isRemoval, nameOf } from './mutations';
import { type ToldCase, findBugQuestion, messageLines, nextStepQuestion, whyLineQuestion } from './questions';
import { describeDeeds } from './turning-point';

/** A number from 0 to 1 that depends only on the exam's seed and a name. */
export type Draw = (name: string) => number;

interface Rated {
  readonly found: ToldCase;
  readonly score: number;
}

/** The seed chooses among the good questions: it adds up to this much for the function, and again for the case. */
const CHANCE = 3.5;

/** "Find the bug" should print at least this many lines. */
const SEARCHED_LINES_MIN = 8;

type Three = readonly [next: ToldCase, bug: ToldCase, why: ToldCase];

export function hasThreeQuestions(cases: readonly ToldCase[]): boolean {
  return bestThree(cases, cases, () => 0) !== undefined;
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
  const three = bestThree(cases, bugs, draw);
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

function bestThree(cases: readonly ToldCase[], bugCases: readonly ToldCase[], draw: Draw): Three | undefined {
  const rated = (kind: string, among: readonly ToldCase[], rate: (found: ToldCase) => number | undefined): Rated[] =>
    among.flatMap((found) => {
      const { mutation, run } = found;
      const score = rate(found);
      const names = [
        `${mutation.source.file} ${mutation.function.name}`,
        `${nameOf(mutation)} ${run.test.id} ${run.seed}`,
      ];
      const chance = names.reduce((sum, name) => sum + CHANCE * draw(`${kind} ${name}`), 0);
      return score === undefined ? [] : [{ found, score: score + rateRun(found) + chance }];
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
  return (left.part === right.part ? 0 : 10) - (isSameProperty ? 2 : 0) - (isSameTest ? 3 : 0);
}

/** These properties are about cleaning up and about invalid arguments, and not about the idea of a lesson. */
const CHORES: ReadonlySet<string> = new Set<Property>(['open iterators', 'named errors', 'impossible commands']);

/** A line is worth a question if it serves one rule, the test's title states that rule, and the test fails soon. */
function rateRun({ mutation, run, failures, failure, point, story }: ToldCase): number {
  const { property, verdict, message } = failure;
  const delay = point === undefined ? 1.5 : Math.min(3, point.distance / 2);
  const about = `${run.test.id} ${run.test.title} ${run.test.docsAnchor}`.toLowerCase();
  const isNamed = property.split(' ').some((word) => word.length > 3 && about.includes(word.slice(0, 5)));
  const hasFault = story.steps.some(({ fault }) => fault !== undefined);
  const isChore = CHORES.has(property) || /\.close\(\)|injected by the test/.test(mutation.from + message);
  const flaws =
    (isNamed ? 0 : 1) + (isChore ? 3 : 0) + (isRandom(run) && !hasFault ? 2 : 0) + (verdict === 'stuck' ? 3 : 0);
  return -(failures - 1) * 0.7 - delay - flaws;
}

/** How well each kind of mutation stands for a decision. */
const DECISIVE: Partial<Record<MutationKind, number>> = { boundary: 2, condition: 2, guard: 2, operand: 1, value: 1 };

function rateNext({ mutation, point, next, failures }: ToldCase): number | undefined {
  if (point === undefined || next === undefined || next.state.length > DETAILS_MAX) return undefined;
  const input = inputText(point.episodes.at(-1)!);
  // The write of a request that is still in flight can appear in the step of a later call.
  if (point.aspect === 'write' && /^\w+$/.test(input) && input !== 'handleReadies') return undefined;
  const answer = describeDeeds(point, point.real, point.changed);
  const shown = [...next.story.steps.map(({ say }) => say), ...next.state].join('\n');
  // Nobody can predict a key or a value that the sheet does not show. A quotation that is cut cannot be checked.
  const isShown = (literal: string): boolean => shown.includes(literal) || literal === '""';
  if (!literalsIn(answer).every(isShown) || answer.includes('…')) return undefined;
  const reading = textLength(next.story) + next.state.join().length;
  const hasContext = next.state.length > 0 || next.story.steps.length > 1;
  const isOnlyOrder =
    new Set([...point.real, ...point.changed]).size === Math.min(new Set(point.real).size, new Set(point.changed).size);
  // A student cannot count the ticks that a story leaves out, and does not see what the entries of a ready contain.
  const isPartlyShown = input === 'tick' || input === 'handleReadies';
  const isTold = /"(?:refused|accepted|ignored)"/.test(input);
  const flaws =
    (hasContext ? 0 : 3) +
    (isTold ? 6 : 0) +
    (failures === FAILURES_MAX && !next.story.steps.some(({ fault }) => fault !== undefined) ? 3 : 0) +
    (isPartlyShown ? 4 : 0) +
    (isOnlyOrder ? 6 : 0) +
    (point.distance > 0 ? 1 : 0);
  const length = excess(answer.length, 100) / 40 + excess(reading, 500) / 150 + excess(point.real.length, 2);
  return (DECISIVE[mutation.kind] ?? 0) - flaws - length;
}

function rateBug(found: ToldCase): number | undefined {
  const { mutation, story } = found;
  if (mutation.from.includes('\n')) return undefined;
  const lines = messageLines(found);
  const reading = textLength(story) + lines.join().length;
  const size = mutation.function.last - mutation.function.first + 1;
  const bonus = (DECISIVE[mutation.kind] ?? 0) - (isRemoval(mutation) ? 5 : 0) - (size < 5 ? 1 : 0);
  return bonus - excess(reading, 600) / 150 - excess(lines.length, DETAILS_MAX);
}

function rateWhy({ mutation, failure, failures }: ToldCase): number | undefined {
  if (!isRemoval(mutation)) return undefined;
  const lines = mutation.from.split('\n').length;
  const rest = mutation.function.last - mutation.function.first + 1 - lines;
  // The name of a function already says why its only statement is there, and so does the text of an error.
  const obviousness = rest <= 2 ? 7 : /['"`](?:\S+ ){3}/.test(mutation.from) ? 3 : 0;
  return (
    (mutation.kind === 'guard' ? 1 : 0) -
    (failures === FAILURES_MAX ? 4 : 0) -
    obviousness -
    (lines - 1) / 2 -
    excess(failure.message.length, 350) / 150
  );
}

function textLength({ steps }: Story): number {
  return steps.reduce((sum, { say }) => sum + say.length, 0);
}

function excess(value: number, limit: number): number {
  return Math.max(0, value - limit);
}
