/** The story of "What happens next?": the run up to the input of a turning point, and the state before it. */
import { type Episode, STATE_KINDS, eventsOfKind, inputText } from '#harness/report/story/episodes';
import { fakeMessageIn, withoutEmptyItems } from '#harness/report/story/sentences';
import { capitalized, subjectIn } from '#harness/report/story/subject';
import { tellStory } from '#harness/report/story/tell-story';
import { findWitness } from '#harness/report/story/witness';
import { SENTENCE_MAX, type Story } from '#harness/story/story';

import { RECORDS, isSelfContained } from './tell-failure';
import { DESCRIBED_COMMAND, READY_NOTE, type TurningPoint, code } from './turning-point';

export interface NextStep {
  /** Its last step is the input, without its effects. */
  readonly story: Story;
  /** The same story, with a further step that has the effects. */
  readonly whole: Story;
  /** See `Details.lines`. */
  readonly state: readonly string[];
}

const EARLIER_STEPS_MAX = 3;

export function nextStep(point: TurningPoint): NextStep {
  const { episodes } = point;
  const culprit = episodes.at(-1)!;
  const start = culprit.events[0]!.index;
  const run = { ...point.run, verdict: 'violation' as const, illegalOperations: [], anomaly: undefined };
  const subject = subjectIn({ ...run, events: run.events.slice(0, start + 1) });
  const ended = episodes.filter((each) => each.events.at(-1)!.index < start);
  const related = findWitness(run, subject, [...ended, culprit]).episodes.filter((each) => each !== culprit);
  const earlier = point.distance === 0 && isSelfContained(run.message) ? [] : related.slice(-EARLIER_STEPS_MAX);
  const tell = (last: Episode): Story => {
    const events = run.events.slice(0, last.events.at(-1)!.index + 1);
    // Without a culprit, no step is told as a wrong answer.
    const witness = { episodes: [...earlier, last], culprit: undefined };
    const { actors, steps } = tellStory({ ...run, events }, subject, witness, [...ended, last]).story;
    return { actors, steps: steps.slice(0, -1) };
  };
  const cut = tell({ ...culprit, events: culprit.events.slice(0, 1), changes: new Map() });
  const input = describeInput(culprit);
  const isLong = input.length >= SENTENCE_MAX || inputText(culprit).includes('\n');
  const [, name, rest] = /^(\w*):?(?: of)? ?(.*)$/s.exec(inputText(culprit))!;
  const told = cut.steps.at(-1)!.say.replace(/, and waits\.$/, '.');
  // The story may leave out the column family of all its requests.
  const short = culprit.cause === 'request' && !told.includes('…') ? told : `${capitalized(input)}.`;
  const say = isLong ? `The test calls ${code(name!)} with the input that is listed here.` : short;
  const listed = isLong ? ['The input:', ...rest!.split('\n').map((line) => `  ${line}`)] : [];
  const steps = cut.steps.with(-1, { ...cut.steps.at(-1)!, say });
  const whole = tell(culprit);
  return {
    story: { ...cut, steps },
    whole: { ...whole, steps: [...steps, whole.steps.at(-1)!] },
    state: [...stateBefore(point), ...listed],
  };
}

/** The input of an episode, as a clause: ``node 1 receives `vote …` from node 2``. */
export function describeInput(episode: Episode): string {
  const { cause, actor, origin } = episode;
  const [fake, text] = [fakeMessageIn(episode), inputText(episode)];
  if (fake !== undefined) return `${actor} receives ${code(`${fake.type}, ${fake.content}`)} from ${fake.from}`;
  if (cause === 'delivery')
    return `${actor} receives ${code(text.replace(/ \d+→\d+/, ','))} from ${origin?.send.actor}`;
  if (cause === 'request') return `${actor} calls ${code(text)}`;
  return `the test calls ${code(text)}${actor.startsWith('node') ? ` of ${actor}` : ''}`;
}

function stateBefore({ run, episodes, distance, aspect }: TurningPoint): string[] {
  const culprit = episodes.at(-1)!;
  const fields = new Map<string, string>();
  for (const { actor, kind, data } of run.events.slice(0, culprit.events[0]!.index))
    if (actor === culprit.actor && STATE_KINDS.has(kind))
      for (const [name, value] of Object.entries(data)) fields.set(name, String(value));
  if (inputText(culprit) !== 'tick') fields.delete('timer');
  for (const name of ['lastIndex', ...(aspect === 'write' ? [] : ['raftState', 'applyState'])]) fields.delete(name);
  const notes = eventsOfKind(culprit, 'result').map(({ data }) => String(data['what']));
  const command = notes
    .flatMap((note) => DESCRIBED_COMMAND.exec(note)?.[1] ?? [])
    .map((text) => `The command: ${text}.`);
  const ready = notes
    .filter((note) => READY_NOTE.test(note))
    .map((note) => `Its ready has ${withoutEmptyItems(note.replace(READY_NOTE, ''))}`);
  // The message describes the moment of the failure.
  const described = distance === 0 ? situationIn(run.message) : [];
  const isNews = (line: string): boolean => !inputText(culprit).includes(line.replace(/\.$/, ''));
  return [
    ...described.filter(isNews),
    ...command.slice(0, 1),
    ...describeFields(culprit.actor, fields),
    ...ready.slice(0, 1),
  ];
}

const SHORT_VALUE_MAX = 12;

/** One line for the short fields together, and one for each long field. */
function describeFields(actor: string, fields: ReadonlyMap<string, string>): string[] {
  const set = [...fields].filter(([, value]) => value !== '');
  const isShort = ([, value]: readonly string[]): boolean => value!.length <= SHORT_VALUE_MAX;
  const short = set.filter(isShort).map(([name, value]) => `${name} ${value}`);
  const long = set.filter((field) => !isShort(field)).map(([name, value]) => `  ${name}: ${value}`);
  return set.length === 0
    ? []
    : [`The state${/\d$/.test(actor) ? ` of ${actor}` : ''}: ${short.join('; ')}`.trimEnd(), ...long];
}

/** Words that give the reason for the right answer, and words that tell what the changed code did. */
const REASON = /\b(?:because|which|must|should|[Ss]o)\b/;
const RESULT = /\b(?:return(?:s|ed)|answered|thr[eo]ws?|got|gave|sent|became|wrote|accepted|refused|failed)\b/;

/** What a failure's message says before it judges, and its list of the records on the disk. */
function situationIn(message: string): string[] {
  const lines = message.split('\n');
  const [before = ''] = message.split(/\b(?:[Ee]xpected|The response is|[Ff]ound)\b/, 1);
  const isNeutral = before !== message && /^[A-Z]/.test(before) && !REASON.test(before) && !RESULT.test(before);
  const situation = isNeutral ? before.replace(/[:,]\s*$/, '.').split('\n') : [];
  const first = lines.findIndex((line) => RECORDS.test(line));
  const end = lines.findIndex((line, i) => i > first && !line.startsWith(' '));
  const records = first < 0 ? [] : lines.slice(first + 1, end < 0 ? undefined : end);
  const title =
    first < 0
      ? []
      : [
          RECORDS.exec(lines[first]!)![1]!
            .replace(/^Before, the region had/, 'The region has')
            .replace(' of these keys', ', for these keys'),
        ];
  return [...situation.map((line) => line.trimEnd()).filter((line) => line !== ''), ...title, ...records];
}
