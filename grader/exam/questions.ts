/** Words the three questions about a case, and their keys. */
import { clipped } from '#harness/report/story/sentences';
import { capitalized } from '#harness/report/story/subject';
import type { Story } from '#harness/story/story';

import { DETAILS_MAX, type FindBugQuestion, type Key, type NextStepQuestion, type WhyLineQuestion } from './exam';
import type { Case } from './find-cases';
import type { Excerpt } from './listing';
import { type Mutation, isRemoval } from './mutations';
import { type NextStep, describeInput } from './next-step';
import { withoutPlaces } from './tell-failure';
import { FIELDS, type TurningPoint, code, describeDeeds, isFakePeer } from './turning-point';

/** A case with what its questions tell. */
export interface ToldCase extends Case {
  /** The story of the failure. */
  readonly story: Story;
  readonly point: TurningPoint | undefined;
  readonly next: NextStep | undefined;
}

/** The maximum numbers of characters of quoted code, of a line of details, and of a quotation from the run. */
const [CODE_MAX, DETAIL_MAX, QUOTED_MAX] = [110, 590, 240];

export function nextStepQuestion(found: ToldCase, point: TurningPoint, next: NextStep): NextStepQuestion {
  const { mutation, part } = found;
  const real = describeDeeds(point, point.real, point.changed);
  const lines = next.state.map((line) => clipped(line, DETAIL_MAX));
  return {
    kind: 'next',
    part,
    ask: `This is a run of your own code. ${askFor(point)} Say which check in your code decides this, and why.`,
    story: next.story,
    ...(lines.length > 0 && { details: { title: 'Before the last step', lines } }),
    key: {
      ...keyOf(found),
      answer: `It ${real}. ${capitalized(ifChanged(mutation))}, it ${describeDeeds(point, point.changed, point.real)}.`,
      mentions: [
        'The outcome, in any words. Exact numbers matter only if they differ between the two outcomes.',
        `The ${isRemoval(mutation) ? 'statement' : 'condition or value'} ${quotedCode(mutation.from)}, or its idea.`,
      ],
      story: next.whole,
    },
  };
}

function askFor({ aspect, episodes }: TurningPoint): string {
  const { actor } = episodes.at(-1)!;
  if (aspect === 'answer')
    return isFakePeer(episodes.at(-1)!)
      ? 'What does it answer or call in the last step, if anything?'
      : 'What is the result of the last step?';
  if (aspect === 'write') return 'What does it write in the last step, if anything?';
  if (aspect === 'messages') return 'What does it send in the last step, if anything?';
  return `What happens to the ${FIELDS.get(aspect)} of ${actor} in the last step, if anything?`;
}

export function findBugQuestion(found: ToldCase, { listing, number }: Excerpt): FindBugQuestion {
  const { mutation, part, story } = found;
  const lines = messageLines(found);
  const isRemoved = isRemoval(mutation);
  return {
    kind: 'bug',
    part,
    ask: isRemoved
      ? 'One line of your code below was removed, and now this run fails. What is missing, and how does that cause it?'
      : 'One line of your code below was changed, and now this run fails. Which line, and how does it cause that?',
    story: lines.length > 0 ? withShortVerdict(found) : story,
    ...(lines.length > 0 && { details: { title: 'The test says', lines: lines.slice(0, DETAILS_MAX) } }),
    code: listing,
    key: {
      ...keyOf(found),
      answer: isRemoved
        ? `After line ${number} of the sheet, ${quotedCode(mutation.from)} is missing.`
        : `Line ${number} of the sheet ${describeChange(mutation)}.`,
      mentions: [
        isRemoved ? 'What the missing line does, and about where.' : 'The line, and a repair that means the same.',
        `How it leads to the failure on the sheet. ${contrast(found) ?? ''}`.trimEnd(),
      ],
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
  const { mutation, part, failure } = found;
  const marked = mutation.from.includes('\n') ? 'statement' : 'line';
  const message = withoutPlaces(failure.message).replace(/\s*\n\s*/g, ' ');
  const report = `the test reports: ${clipped(message.replaceAll('`', "'"), QUOTED_MAX + 60)}`;
  const difference = contrast(found);
  return {
    kind: 'why',
    part,
    ask: `Suppose that the marked ${marked} is deleted. Describe a run that goes wrong, and say what goes wrong in it.`,
    code: listing,
    key: {
      ...keyOf(found),
      answer: difference ?? `Without it, ${report}`,
      mentions: [
        `A situation in which the ${marked} matters.${difference === undefined ? '' : ` Here ${report}`}`,
        'The harm that follows, not only what the code does. Another run with the same kind of harm is right too.',
      ],
    },
  };
}

function keyOf({ mutation, run, failure, story }: ToldCase): Omit<Key, 'answer' | 'mentions'> {
  const { change, function: inside } = mutation;
  const { seed, variation, property } = failure;
  return {
    place: { file: change.file, line: change.line, function: inside.name, text: change.before.split('\n')[0]!.trim() },
    property,
    rule: run.test.title,
    story,
    run: { testId: run.test.id, seed, ...(Object.keys(variation).length > 0 && { variation }), change },
  };
}

/** The step in which the two versions of the code first differ, if the run shows one. */
function contrast({ point, mutation }: ToldCase): string | undefined {
  if (point === undefined) return undefined;
  const [real, changed] = [
    describeDeeds(point, point.real, point.changed),
    describeDeeds(point, point.changed, point.real),
  ];
  if (real.length + changed.length > 1.5 * QUOTED_MAX) return undefined;
  const input = describeInput(point.episodes.at(-1)!);
  const when = input.length > CODE_MAX ? 'In this run' : `When ${input}`;
  const otherwise = isRemoval(mutation) ? 'Without the line' : 'With the change';
  return `${when}, the student's code ${real}. ${otherwise}, it ${changed}.`;
}

function describeChange({ kind, from, to }: Mutation): string {
  return kind === 'await' ? 'lacks its `await`' : `has ${quotedCode(to)} instead of ${quotedCode(from)}`;
}

function ifChanged(mutation: Mutation): string {
  const { kind, from, to } = mutation;
  if (kind === 'await') return `without the \`await\` before ${quotedCode(to)}`;
  return isRemoval(mutation) ? `without ${quotedCode(from)}` : `with ${quotedCode(to)} instead of ${quotedCode(from)}`;
}

function quotedCode(text: string): string {
  return code(clipped(text.replace(/\s+/g, ' '), CODE_MAX));
}
