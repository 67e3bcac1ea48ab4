/** Words the three questions about a case, and their keys. */
import type { Story } from '#harness/story/story';

import {
  DETAILS_MAX,
  type Details,
  type FindBugQuestion,
  type Key,
  type NextStepQuestion,
  type WhyLineQuestion,
} from './exam';
import { RECORDS, withoutPlaces } from './failed-run';
import type { Case } from './find-cases';
import { harmOf } from './harms';
import type { Excerpt } from './listing';
import { type Mutation, isRemoval } from './mutations';
import type { NextStep } from './next-step';
import type { ToldFailure } from './tell-failure';
import { FIELDS, type TurningPoint, code, describeDeeds, isFakePeer } from './turning-point';

/** A case with what its questions tell. */
export interface ToldCase extends Case, ToldFailure {
  readonly point: TurningPoint | undefined;
  readonly next: NextStep | undefined;
}

/** The maximum number of characters of a quotation from the run. A key leaves out a longer one. */
const QUOTED_MAX = 450;

export function nextStepQuestion(found: ToldCase, point: TurningPoint, next: NextStep): NextStepQuestion {
  const { mutation, part } = found;
  const step = `step ${next.story.steps.length}`;
  const otherwise = `${ifChanged(mutation)}, it ${describeDeeds(point, point.changed, point.real)}.`;
  return {
    kind: 'next',
    part,
    ask:
      `This is a run of your own code. ${askFor(point, step)} ` +
      'Which rule does your code follow here, and what would go wrong without that rule?',
    story: next.story,
    details: shownRun(found).givens,
    key: {
      ...keyOf(found),
      answer: `In ${step}, it ${describeDeeds(point, point.real, [])}.`,
      mentions: [`The rule of the deciding line (below). ${otherwise}`, harmFor(found)],
    },
  };
}

function askFor({ aspect, passed: { episode } }: TurningPoint, step: string): string {
  if (aspect === 'answer')
    return isFakePeer(episode)
      ? `What does it answer or call in ${step}, if anything?`
      : `What is the result of ${step}?`;
  if (aspect === 'write') return `What does it write in ${step}, if anything?`;
  if (aspect === 'messages') return `What does it send in ${step}, if anything?`;
  return `What happens to the ${FIELDS.get(aspect)} of ${episode.actor} in ${step}, if anything?`;
}

/** The run that a question prints: the decisive step alone if a sheet can show it, and otherwise the whole failure. */
export function shownRun(found: ToldCase): { story: Story; step: number | undefined; givens: Details | undefined } {
  const { next, turningStep } = found;
  const [story, step, lines] =
    next === undefined
      ? [messageLines(found).length > 0 ? withShortVerdict(found) : found.story, turningStep, found.givens]
      : [next.story, next.story.steps.length, next.state];
  const isShown = lines.length > 0 && lines.length <= DETAILS_MAX;
  return { story, step, givens: isShown ? { title: `Given for step ${step}`, lines } : undefined };
}

export function findBugQuestion(found: ToldCase, { listing, number }: Excerpt): FindBugQuestion {
  const { mutation, part, point, next } = found;
  const { story, step, givens } = shownRun(found);
  // The test's message explains the right result, so a sheet has it only if it cannot show the wrong step instead.
  const lines = next === undefined ? messageLines(found) : [];
  const symptom =
    next === undefined
      ? 'Now this run fails.'
      : `In step ${step}, the changed code ${describeDeeds(point!, point!.changed, point!.real)}. That is wrong.`;
  const isRemoved = isRemoval(mutation);
  const task = isRemoved
    ? `One statement of your code below was removed. ${symptom} What is missing?`
    : `One line of your code below was changed. ${symptom} Which line is it?`;
  return {
    kind: 'bug',
    part,
    ask: `${task} What should happen instead, and what harm would the bug do in a real system?`,
    story,
    givens,
    ...(lines.length > 0 && { details: { title: 'The test says', lines } }),
    code: listing,
    key: {
      ...keyOf(found),
      answer: isRemoved
        ? `After line ${number} of the sheet, ${quotedCode(mutation.from)} is missing.`
        : `Line ${number} of the sheet ${describeChange(mutation)}. Any repair that means the same is right.`,
      mentions: [`What should happen. ${contrast(found, 'of the sheet') ?? ''}`, harmFor(found)],
    },
  };
}

/** The story, whose last step does not repeat the message. */
function withShortVerdict({ story, failure }: ToldCase): Story {
  const last = story.steps.at(-1)!;
  const say = `The test fails, because the property ${code(failure.property)} is violated.`;
  return (last.messages ?? []).length > 0 ? story : { ...story, steps: story.steps.with(-1, { ...last, say }) };
}

/** The lines of the failure's message; none if the story already says all of it. */
export function messageLines({ failure, story }: ToldCase): string[] {
  const message = withoutPlaces(failure.message).trim();
  const said = story.steps.map(({ say }) => say).join(' ');
  return said.includes(message) ? [] : message.split('\n');
}

/** The test's message for a key, without its list of records, which the givens have. */
function reportOf({ failure }: ToldCase): string | undefined {
  const message = withoutPlaces(failure.message);
  const [, records] = RECORDS.exec(message) ?? [];
  const text = (records === undefined ? message : message.slice(0, message.indexOf(records))).trim();
  const line = text
    .replace(/(?<=[.:])\s*\n\s*/g, ' ')
    .replace(/\s*\n\s*/g, '; ')
    .replaceAll('`', "'");
  return line.length > QUOTED_MAX ? undefined : line;
}

export function whyLineQuestion(found: ToldCase, { listing }: Excerpt): WhyLineQuestion {
  const { mutation, part } = found;
  const { story, givens } = shownRun(found);
  return {
    kind: 'why',
    part,
    ask: `Suppose that ${supposition(mutation)}. Describe a run that goes wrong, and the harm that it does.`,
    code: listing,
    key: {
      ...keyOf(found),
      answer: contrast(found, 'of the run below') ?? 'With the change, the run below fails.',
      mentions: [`A situation like that of the run below; another one can be right too.`, harmFor(found)],
      story,
      givens,
    },
  };
}

function supposition(mutation: Mutation): string {
  const { kind, from } = mutation;
  if (isRemoval(mutation)) return `the marked ${from.includes('\n') ? 'statement' : 'line'} is deleted`;
  if (kind === 'always') return `the marked line does not check ${quotedCode(from)}, and so acts in every case`;
  return `the marked line ${describeChange(mutation)}`;
}

/** What a student who understands the line says, beyond the symptom that the test sees. */
function harmFor(found: ToldCase): string {
  const general = found.mutation.kind === 'await' ? WITHOUT_AWAIT : 'Accept any harm that follows from this run.';
  return `The harm. ${harmOf(found, found.point) ?? general}`;
}

const WITHOUT_AWAIT =
  'The code continues before the call has ended, and does not learn of its error. So what follows relies on an ' +
  'effect that has not happened yet, and may never happen.';

function keyOf(found: ToldCase): Omit<Key, 'answer' | 'mentions'> {
  const { mutation, run, failure } = found;
  const { change, function: inside } = mutation;
  const { seed, variation, property } = failure;
  return {
    place: { file: change.file, line: change.line, function: inside.name, text: change.before.split('\n')[0]!.trim() },
    property,
    rule: run.test.title,
    report: reportOf(found),
    run: { testId: run.test.id, seed, ...(Object.keys(variation).length > 0 && { variation }), change },
  };
}

/**
 * The step in which the two versions of the code first differ, if the story shows one.
 * @param where names the story
 */
function contrast(found: ToldCase, where: string): string | undefined {
  const { point, mutation } = found;
  const turningStep = shownRun(found).step;
  if (point === undefined || turningStep === undefined) return undefined;
  const [real, changed] = [
    describeDeeds(point, point.real, point.changed),
    describeDeeds(point, point.changed, point.real),
  ];
  const step = `step ${turningStep} ${where}`;
  if (real.length + changed.length > QUOTED_MAX) return `The change first shows in ${step}.`;
  const otherwise = isRemoval(mutation) ? 'Without the line' : 'With the change';
  return `In ${step}, the student's own code ${real}. ${otherwise}, it ${changed}.`;
}

function describeChange({ kind, from, to }: Mutation): string {
  if (kind === 'await') return 'lacks its `await`';
  const dropped = from.startsWith(to) ? from.slice(to.length) : from.endsWith(to) ? from.slice(0, -to.length) : '';
  return kind === 'condition' && /&&|\|\|/.test(dropped)
    ? `lacks ${quotedCode(dropped.trim())}`
    : `has ${quotedCode(to)} instead of ${quotedCode(from)}`;
}

function ifChanged(mutation: Mutation): string {
  const { kind, from, to } = mutation;
  if (kind === 'await') return 'Without its `await`';
  if (kind === 'always') return `Without the check ${quotedCode(from)}`;
  return isRemoval(mutation) ? 'Without that line' : `With ${quotedCode(to)} instead of ${quotedCode(from)}`;
}

function quotedCode(text: string): string {
  return code(text.replace(/\s+/g, ' '));
}
