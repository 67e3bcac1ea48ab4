/** Words the three questions about a case, and their keys. */
import { clipped } from '#harness/report/story/sentences';
import type { Story } from '#harness/story/story';

import type { FindBugQuestion, Key, NextStepQuestion, WhyLineQuestion } from './exam';
import { withoutPlaces } from './failed-run';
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

/** The maximum numbers of characters of quoted code, of a line of details, and of a quotation from the run. */
const [CODE_MAX, DETAIL_MAX, QUOTED_MAX] = [110, 590, 240];

export function nextStepQuestion(found: ToldCase, point: TurningPoint, next: NextStep): NextStepQuestion {
  const { mutation, part } = found;
  const step = `step ${next.story.steps.length}`;
  const lines = next.state.map((line) => clipped(line, DETAIL_MAX));
  const otherwise = `${ifChanged(mutation)}, it ${describeDeeds(point, point.changed, point.real)}.`;
  return {
    kind: 'next',
    part,
    ask:
      `This is a run of your own code. ${askFor(point, step)} ` +
      'Which line of your code decides this, and what would go wrong if it decided otherwise?',
    story: next.story,
    ...(lines.length > 0 && { details: { title: `Given for ${step}`, lines } }),
    key: {
      ...keyOf(found),
      answer: `In ${step}, it ${describeDeeds(point, point.real, point.changed)}.`,
      mentions: [`The deciding line (below), or its idea. ${otherwise}`, reasonFor(found)],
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

export function findBugQuestion(found: ToldCase, { listing, number }: Excerpt): FindBugQuestion {
  const { mutation, part, story, givens, turningStep } = found;
  const lines = messageLines(found);
  const isRemoved = isRemoval(mutation);
  const task = isRemoved
    ? 'One line of your code below was removed, and now this run fails. What is missing?'
    : 'One line of your code below was changed, and now this run fails. Which line?';
  const seen = `The test finds the violation in step ${story.steps.length}.`;
  return {
    kind: 'bug',
    part,
    ask: `${task} How does that cause the failure, and what harm would it do in a real system?`,
    story: lines.length > 0 ? withShortVerdict(found) : story,
    ...(givens.length > 0 && { givens: { title: `Given for step ${turningStep}`, lines: givens } }),
    ...(lines.length > 0 && { details: { title: 'The test says', lines } }),
    code: listing,
    key: {
      ...keyOf(found),
      answer: isRemoved
        ? `After line ${number} of the sheet, ${quotedCode(mutation.from)} is missing.`
        : `Line ${number} of the sheet ${describeChange(mutation)}. Any repair that means the same is right.`,
      mentions: [`The cause. ${contrast(found, 'of the sheet') ?? ''} ${seen}`, reasonFor(found)],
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
  return said.includes(message) ? [] : message.split('\n').map((line) => clipped(line, DETAIL_MAX));
}

export function whyLineQuestion(found: ToldCase, { listing }: Excerpt): WhyLineQuestion {
  const { mutation, part, failure, story } = found;
  const message = withoutPlaces(failure.message)
    .trim()
    .replace(/\s*\n\s*/g, ' ');
  const report = `The test reports: ${clipped(message.replaceAll('`', "'"), QUOTED_MAX + 160)}`;
  const difference = contrast(found, 'of the run below');
  return {
    kind: 'why',
    part,
    ask: `Suppose that ${supposition(mutation)}. Describe a run that goes wrong, and the harm that it does.`,
    code: listing,
    key: {
      ...keyOf(found),
      answer: difference ?? report,
      mentions: [
        `A situation in which the line matters; another one is right too. ${difference === undefined ? '' : report}`,
        reasonFor(found),
      ],
      story: messageLines(found).length > 0 ? withShortVerdict(found) : story,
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
function reasonFor({ mutation, failure: { property } }: ToldCase): string {
  const harm = harmOf(property) ?? 'What a user of this code loses if the claim of the test below does not hold.';
  // A missing wait violates whichever property the test checks first, so that property may not be the line's purpose.
  const own = mutation.kind === 'await' ? `${WITHOUT_AWAIT} ` : '';
  return `The reason. ${own}Accept any real harm of this change. Why ${code(property)} matters in general: ${harm}`;
}

const WITHOUT_AWAIT = 'The code continues before the call has ended, and does not learn of its error.';

function keyOf({ mutation, run, failure }: ToldCase): Omit<Key, 'answer' | 'mentions'> {
  const { change, function: inside } = mutation;
  const { seed, variation, property } = failure;
  return {
    place: { file: change.file, line: change.line, function: inside.name, text: change.before.split('\n')[0]!.trim() },
    property,
    rule: run.test.title,
    run: { testId: run.test.id, seed, ...(Object.keys(variation).length > 0 && { variation }), change },
  };
}

/**
 * The step in which the two versions of the code first differ, if the story shows one.
 * @param where names the story
 */
function contrast({ point, mutation, turningStep }: ToldCase, where: string): string | undefined {
  if (point === undefined || turningStep === undefined) return undefined;
  const [real, changed] = [
    describeDeeds(point, point.real, point.changed),
    describeDeeds(point, point.changed, point.real),
  ];
  const step = `step ${turningStep} ${where}`;
  if (real.length + changed.length > 1.5 * QUOTED_MAX) return `The change first shows in ${step}.`;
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
  return code(clipped(text.replace(/\s+/g, ' '), CODE_MAX));
}
