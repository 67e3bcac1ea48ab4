/** The rules that every figure keeps, and its agreement with the text of its lesson. */
import { bandStarts, boxesAt } from '#harness/report/story/boxes';
import { type Figure, playsByItself } from '#harness/report/story/figure';
import { BANDS_MAX } from '#harness/report/story/html/figure-style';
import { bundleMessages } from '#harness/report/story/routes';
import {
  ACTORS_MAX,
  type ActorState,
  MESSAGES_MAX,
  SENTENCE_MAX,
  STEPS_MAX,
  type Step,
  type Story,
} from '#harness/report/story/story';

/** A longer label does not fit on a phone. */
const LABEL_MAX = 32;
const CLIENTS_MAX = 3;

/** The rules that a figure breaks. */
export function checkFigure(figure: Figure): string[] {
  const { steps } = figure;
  const machines = boxesAt(figure, 'machine', 0);
  const waits = steps.some(({ ask, button }) => ask !== undefined || button !== undefined);
  return [
    steps.length > STEPS_MAX && `it has more than ${STEPS_MAX} steps`,
    machines.length > ACTORS_MAX && `it has more than ${ACTORS_MAX} machines`,
    figure.actors.length - machines.length > CLIENTS_MAX && `it has more than ${CLIENTS_MAX} clients`,
    bandStarts(machines).length > BANDS_MAX && `it has more than ${BANDS_MAX} ranges of keys`,
    !waits && 'it asks no question',
    steps.at(-1)!.ask !== undefined && 'no step follows its question',
    ...steps.flatMap((step, i) => checkStep(step, figure).map((problem) => problem && `step ${i + 1} ${problem}`)),
  ].filter((problem) => problem !== false);
}

function checkStep({ say, messages = [], ask }: Step, { actors }: Story): (string | false)[] {
  const labels = bundleMessages(messages).map(({ label }) => label);
  const names = messages.flatMap(({ from, to }) => [from, to]);
  const unknown = names.find((name) => !actors.some((actor) => actor.name === name));
  return [
    say.length > SENTENCE_MAX && `has more than ${SENTENCE_MAX} characters`,
    /[.?!] +\p{Lu}/u.test(say) && 'has more than one sentence',
    labels.length > MESSAGES_MAX && `has more than ${MESSAGES_MAX} messages: select some of ${labels.join('; ')}`,
    labels.some(({ length }) => length > LABEL_MAX) && `has a label of more than ${LABEL_MAX} characters`,
    unknown !== undefined && `has a message of ${unknown}, which has no box`,
    ask !== undefined && ask.choices.length < 2 && 'has fewer than two choices',
    ask !== undefined && ask.choices.filter(({ isRight }) => isRight).length !== 1 && 'needs exactly one right choice',
  ];
}

/**
 * How a figure differs from its lesson.
 * @param prose the lesson's own text, without its figures
 */
export function compareWithLesson(figure: Figure, prose: string): string[] {
  const words = new Set(prose.toLowerCase().match(/\p{L}+/gu));
  const numbers = new Set(numbersIn(prose));
  const names = [...figure.actors.map(({ name }) => name), ...statesOf(figure).map(({ title = '' }) => title)];
  const sentences = figure.steps.flatMap(({ say, ask }) => [say, ask?.question ?? '']);
  const missing = [
    ...(
      names
        .join(' ')
        .toLowerCase()
        .match(/\p{L}+/gu) ?? []
    ).filter((word) => !words.has(word) && !words.has(`${word}s`)),
    ...[...sentences, ...shownTexts(figure)].flatMap(numbersIn).filter((number) => !numbers.has(number)),
    ...(sentences.join(' ').match(/\d+@\d+/g) ?? []).filter((entry) => !prose.includes(entry)),
  ];
  return [
    ...(playsByItself(figure) ? ['it asks no question'] : []),
    ...[...new Set(missing)].map((word) => `it uses "${word}", but the lesson does not`),
  ];
}

/** The numbers in a text. Those of steps, labs and the figures of papers are not data of a run. */
export function numbersIn(text: string): string[] {
  const data = text.replace(/\b(?:steps? |lab|figure )\d+/gi, '').replace(/(?<=\d),(?=\d{3}\b)/g, '');
  return data.match(/\d+/g) ?? [];
}

/** The texts of all boxes and messages. */
export function shownTexts(story: Story): string[] {
  const states = statesOf(story);
  const regions = states.flatMap((state) => state.regions ?? []);
  const cells = [
    ...states.flatMap(({ rows = {} }) => Object.values(rows).flat()),
    ...regions.flatMap(({ facts, log = [], data = [] }) => [...facts, ...log, ...data]),
  ];
  return [
    ...[...story.actors, ...regions].map(({ name }) => name),
    ...states.flatMap(({ title, standing, detail, rows = {} }) => [title, standing, detail, ...Object.keys(rows)]),
    ...cells.flatMap(({ text, note, index }) => [text, note, index?.toString()]),
    ...story.steps.flatMap(({ messages = [] }) => messages.map(({ label }) => label)),
  ].filter((text) => text !== undefined);
}

function statesOf({ actors, steps }: Story): ActorState[] {
  return [...actors.map(({ state }) => state), ...steps.flatMap(({ state = {} }) => Object.values(state))];
}
