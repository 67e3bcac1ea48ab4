/**
 * Decides what a failure shows. The terminal, `next`, the head of a report, the playground and the debugger only draw
 * the result, so they all say the same.
 */
import type { BrokenClause, Clue, LineClue, Place } from '#harness/story/clue';
import { type Comparison, aroundDifference } from '#harness/story/comparison';
import { STEPS_MAX, type Story } from '#harness/story/story';
import type { CauseKind, Diagnosis } from '#harness/verdict/cause';
import { describeCourseRule, isCourseRule } from '#harness/verdict/course-rules';

import { abridge } from './abridge';
import { type FailureReport, NO_REPLAY } from './report-data';

type Optional = 'headline' | 'story' | 'clues' | 'earlier' | 'settings' | 'isShrunk' | 'isScripted' | 'help';

/** Everything that is known about a failure. A `FailureReport` has this shape. */
export interface FailureFacts
  extends
    Pick<FailureReport, 'title' | 'verdict' | 'property' | 'message'>,
    Partial<Pick<FailureReport, Optional | 'hint' | 'hintCommands' | 'replay' | 'debug' | 'docs'>>,
    Pick<Diagnosis, 'cause' | 'stack'> {
  /** The path of the report, if one was written. */
  readonly reportPath?: string | undefined;
}

export interface ViewOptions {
  /** A story shows at most this many steps, apart from those that it needs. Default: `STEPS_MAX`. */
  readonly stepsMax?: number;
}

/** What a failure shows, in this order. It has a symptom, a clause, or both. */
export interface FailureView {
  /** Whether the test has only called a stub. That is work to do, and no mistake. */
  readonly isStub: boolean;
  readonly title: string;
  /** Whether the values come from a smaller run than that of the seed. */
  readonly isShrunk: boolean;
  readonly notices: readonly string[];
  readonly symptom?: Symptom | undefined;
  /** The call that went wrong. It has a `step` only if the view has a story. */
  readonly clause?: BrokenClause | undefined;
  /** The one marked line. */
  readonly line?: LineClue | undefined;
  /** A function that a guess points to, without a line. */
  readonly suspect?: Omit<Place, 'line'> | undefined;
  /** The frames of the solution that may be named as the place of the failure. */
  readonly stack: NonNullable<Diagnosis['stack']>;
  /** The place that an editor underlines: the marked line, the function of the clause, or the first frame. */
  readonly underlined?: { readonly file: string; readonly line: number; readonly isGuess: boolean } | undefined;
  /** What the reader gets only by asking, in this order, and before the hints. Missing with full help. */
  readonly withheld?: readonly Pointer[] | undefined;
  /** The hint, and the commands that help. */
  readonly actions: readonly Action[];
}

/** The parts of a view that point to the mistake. */
export type Pointer = Pick<FailureView, 'clause' | 'line' | 'suspect'>;

/** What the test has observed. */
export interface Symptom {
  /** The verdict and the property: `violation: durability`. */
  readonly name: string;
  /** The whole story, whose last step is the violation. Missing if the message is enough. */
  readonly story?: Story | undefined;
  /** The numbers of the steps that a short screen shows before the violation, from 1. */
  readonly steps: readonly number[];
  /** Whole sentences and lines that say what went wrong. */
  readonly message: string;
  /** Whether the failure's own message has more. */
  readonly isAbridged: boolean;
  /** The values that differ, if `message` may have lost them. */
  readonly comparison?: Comparison | undefined;
}

/** Something that the reader can do next. */
export interface Action {
  readonly label: 'First' | 'Hint' | 'More' | 'Read' | 'Repeat' | 'Debug' | 'Report';
  /** The words that introduce a command, if its label is not enough. */
  readonly purpose?: string;
  readonly text: string;
  readonly isCommand: boolean;
}

/** A report begins like the terminal, but has room for the rest. */
export interface ReportView extends FailureView {
  /** The inputs of the clause's call, if the head leaves them out. */
  readonly wholeCall?: Section | undefined;
  /** The failure's own message, if the head does not have all of it. */
  readonly wholeMessage?: Section | undefined;
  /** Whether the story has steps that are not among those of the symptom. */
  readonly hasMoreSteps: boolean;
  /** Missing if the test has no hints, or if they would mislead. They are not among the `actions`. */
  readonly hintCommands?: FailureReport['hintCommands'];
}

interface Section {
  readonly title: string;
  readonly text: string;
}

export function failureView(facts: FailureFacts, { stepsMax = STEPS_MAX }: ViewOptions = {}): FailureView {
  const clause = facts.clues?.find((clue) => clue.kind === 'clause');
  const view = (facts.help === 'symptom-first' && hasRun(facts) ? symptomFirstView : fullView)(facts, clause, stepsMax);
  const clue = view.line ?? view.clause;
  const place = clue?.place ?? view.stack[0];
  return { ...view, underlined: place && { file: place.file, line: place.line, isGuess: clue?.kind === 'guess' } };
}

export function reportView(report: FailureReport): ReportView {
  const { verdict, property, message, story, clues, seed, shownSeed } = report;
  const view = failureView(report);
  const { clause, withheld } = view;
  // A summary takes the place of the message.
  const symptom =
    view.symptom?.story?.summary === undefined ? view.symptom : { ...view.symptom, message: story.steps.at(-1)!.say };
  const given = clues?.find((clue) => clue.kind === 'clause')?.given ?? '';
  const title = symptom
    ? 'The whole message'
    : `What the test found in this run, which may have another cause (${verdict}: ${property})`;
  const labelled = (label: Action['label']): Action[] => view.actions.filter((each) => each.label === label);
  const shrunk = seed !== shownSeed && {
    purpose: `This is a smaller run with the same failure (seed ${shownSeed}). To repeat it:`,
  };
  return {
    ...view,
    symptom,
    wholeCall: clause && given !== clause.given ? { title: `The call in step ${clause.step}`, text: given } : undefined,
    wholeMessage: !symptom || symptom.isAbridged || story.summary !== undefined ? { title, text: message } : undefined,
    hasMoreSteps: story.actors.length > 0 && symptom?.steps.length !== story.steps.length - 1,
    hintCommands: withheld !== undefined || labelled('Hint').length > 0 ? report.hintCommands : undefined,
    actions: [
      ...labelled('First'),
      ...repeatAction(report.replay).map((each) => ({ ...each, ...shrunk })),
      ...labelled('Debug'),
    ],
  };
}

function fullView(facts: FailureFacts, clause: BrokenClause | undefined, stepsMax: number): FailureView {
  const isStub = facts.property === 'not implemented';
  const story = isStub ? undefined : chooseStory(facts, clause);
  // Unless the clause's call is in the story or has thrown the error, the violation may be a second bug.
  const hasSymptom = clause === undefined || story !== undefined || hasThrown(clause, facts);
  const { line, suspect } = isStub ? NO_MARK : chooseMark(facts, clause);
  const actions = chooseHelp(facts, story !== undefined || line !== undefined || (hasSymptom && clause !== undefined));
  return {
    isStub,
    title: titleOfCause(facts) ?? (hasSymptom ? facts.headline : undefined) ?? facts.title,
    isShrunk: facts.isShrunk === true,
    notices: [...earlierTestNotice(facts), ...settingsNotice(facts), ...courseRuleNotice(facts, clause)],
    symptom: hasSymptom ? describeSymptom(facts, story, clause, stepsMax) : undefined,
    clause: clause && {
      ...clause,
      comparison: clause.comparison.map(aroundDifference),
      // The step says what the call got.
      ...(story === undefined ? { step: undefined } : { given: '' }),
    },
    line: line && (story === undefined || clause !== undefined ? { ...line, step: undefined } : line),
    suspect,
    stack: facts.stack ?? [],
    actions,
  };
}

/** Code that is missing or does not load has no mistake to search for. */
function hasRun({ property, cause }: FailureFacts): boolean {
  return property !== 'not implemented' && property !== 'does not load' && cause?.kind !== 'missing export';
}

/** Shows what the test has observed. The place of an exception belongs to that, because any tool would show it. */
function symptomFirstView(facts: FailureFacts, clause: BrokenClause | undefined, stepsMax: number): FailureView {
  const stack = facts.verdict === 'crash' ? (facts.stack ?? []) : [];
  const { line, suspect } = chooseMark(facts, clause);
  const isThrown = line?.kind === 'fact' && line.place.file === stack[0]?.file && line.place.line === stack[0].line;
  const earlier = facts.earlier && { ...facts.earlier, isCause: false };
  return {
    isStub: false,
    title: titleOfCause(facts) ?? facts.headline ?? facts.title,
    isShrunk: facts.isShrunk === true,
    notices: [
      ...earlierTestNotice({ ...facts, earlier }),
      ...settingsNotice(facts),
      ...courseRuleNotice(facts, clause),
    ],
    symptom: describeSymptom(facts, facts.story, undefined, stepsMax, clause?.step),
    line: isThrown ? line : undefined,
    stack,
    withheld: [
      ...(suspect === undefined ? [] : [{ suspect }]),
      ...(clause === undefined ? [] : [{ clause: { ...clause, comparison: clause.comparison.map(aroundDifference) } }]),
      ...(line === undefined || isThrown ? [] : [{ line }]),
    ],
    actions: chooseTools(facts, clause),
  };
}

const ENDLESS = new Map<CauseKind, string>([
  ['endless loop', 'The code runs in an endless loop'],
  ['endless messages', 'The nodes send too many messages'],
  ['endless run', 'The run does not finish within its limits'],
]);

export function isEndless({ cause }: Pick<Diagnosis, 'cause'>): boolean {
  return cause !== undefined && ENDLESS.has(cause.kind);
}

/** If the code is missing or does not terminate, the test's own title would be misleading. */
function titleOfCause({ cause, property }: FailureFacts): string | undefined {
  if (property === 'does not load') return 'The code does not load';
  if (cause?.kind === 'missing export') return `The solution does not export ${cause.name}`;
  // A loop that has reached a limit of the run may be finite. Only one that never waits is taken to be endless.
  if (cause?.kind === 'endless loop' && property === 'liveness') return 'The code does too much work';
  return cause && ENDLESS.get(cause.kind);
}

function earlierTestNotice({ earlier }: FailureFacts): string[] {
  if (earlier === undefined) return [];
  const [part, name] = earlier.testId.split('/');
  return [
    earlier.isCause
      ? `The cause is in ${part}, whose test ${name} fails too.`
      : `This run uses your ${part}, which fails its own test ${name}. Correct that first.`,
  ];
}

function settingsNotice({ settings = [] }: FailureFacts): string[] {
  const named = settings.map(({ name, value, default: usual }) => `${name} is ${value} instead of ${usual}`);
  return named.length === 0 ? [] : [`In this run, ${named.join(', and ')}.`];
}

/** It is shown even if the clause is withheld, because a student cannot find such a rule by debugging. */
function courseRuleNotice({ cause }: FailureFacts, clause: BrokenClause | undefined): string[] {
  const rule = clause?.courseRule ?? (cause?.kind === 'course rule' ? cause.name : undefined);
  return isCourseRule(rule) ? [describeCourseRule(rule)] : [];
}

/** One wrong call needs no story, unless a fault or several machines take part in its harm. */
function chooseStory({ story, isScripted }: FailureFacts, clause: BrokenClause | undefined): Story | undefined {
  if (story === undefined || clause === undefined) return story;
  const { actors, steps } = story;
  // A scripted test may reject the call at once. Then the earlier steps only prepare it, and the last repeats it.
  if (clause.step === undefined || (isScripted === true && clause.step >= steps.length - 1)) return undefined;
  const changed = steps.flatMap(({ state = {} }) => Object.keys(state));
  const machines = actors.filter(({ name, kind }) => kind === 'machine' && changed.includes(name));
  return machines.length > 1 || steps.some(({ fault }) => fault !== undefined) ? story : undefined;
}

function hasThrown({ place }: BrokenClause, { verdict, stack = [] }: FailureFacts): boolean {
  return verdict === 'crash' && stack.some(({ file, method }) => file === place.file && method === place.function);
}

/** The room for a message, in lines of a standard terminal. */
const MESSAGE_LINES = { besideClause: 3, afterSteps: 6, alone: 14 };

function describeSymptom(
  facts: FailureFacts,
  story: Story | undefined,
  clause: BrokenClause | undefined,
  stepsMax: number,
  decisive = clause?.step,
): Symptom {
  const name = `${facts.verdict}: ${facts.property}`;
  const steps = story === undefined ? [] : chooseSteps(story, decisive, clause !== undefined, stepsMax);
  // A story with a summary tells the violation in its own words, which are shorter.
  if (clause !== undefined && story?.summary !== undefined)
    return { name, story, steps, message: story.steps.at(-1)!.say, isAbridged: false };
  const room = MESSAGE_LINES[clause !== undefined ? 'besideClause' : steps.length > 0 ? 'afterSteps' : 'alone'];
  const message = abridge(facts.message, room);
  const isAbridged = message !== facts.message.trimEnd();
  const comparison = isAbridged && clause === undefined ? story?.comparison?.map(aroundDifference) : undefined;
  return { name, story, steps, message, isAbridged, comparison };
}

/** Leaves out minor steps first, then the earliest. The decisive step and the faults stay as long as possible. */
function chooseSteps(
  { actors, steps }: Story,
  decisive: number | undefined,
  hasClause: boolean,
  stepsMax: number,
): number[] {
  // A story without actors only repeats the sentences of the message.
  if (actors.length === 0) return [];
  const ranked = steps.slice(0, -1).map(({ isMinor, fault }, i) => ({
    number: i + 1,
    rank: i + 1 === decisive ? 3 : isMinor === true ? 0 : fault === undefined ? 1 : 2,
  }));
  // Without a clause, any step that is not minor may be the decisive one.
  const needed = ranked.filter(({ rank }) => rank >= (hasClause ? 2 : 1)).length;
  return ranked
    .sort((one, other) => other.rank - one.rank || other.number - one.number)
    .slice(0, Math.min(STEPS_MAX - 1, Math.max(stepsMax - 1, needed)))
    .map(({ number }) => number)
    .sort((one, other) => one - other);
}

type Mark = Pick<FailureView, 'line' | 'suspect'>;

const NO_MARK: Mark = {};

/** Marks at most one line. What the run has recorded comes before a guess. */
function chooseMark({ clues = [], earlier }: FailureFacts, clause: BrokenClause | undefined): Mark {
  const facts = clues.filter((clue): clue is LineClue => clue.kind === 'fact');
  const guess = clues.find((clue): clue is LineClue => clue.kind === 'guess');
  const guessedLine = guess?.isOfFunction === true ? undefined : guess;
  if (clause !== undefined) {
    const { effect } = clause;
    // A fact about the same line says more than the effect: "Nothing awaits this call."
    if (effect !== undefined) {
      const line = facts.find((fact) => isSameLine(fact, effect)) ?? effect;
      // A step of the story is another call than the clause's, so it may have another caller.
      return { line: line.step === undefined || line.step === clause.step ? line : { ...line, caller: effect.caller } };
    }
    // A line that the story has found, or one in another function, may be correct code that ran later.
    const own = [...facts.filter(({ step }) => step === undefined), ...(guessedLine ? [guessedLine] : [])];
    return { line: own.find((clue) => isSameFunction(clue, clause)) };
  }
  // If an earlier part fails, the lines that ran later are probably correct.
  const line = (earlier === undefined ? facts[0] : undefined) ?? guessedLine;
  if (guess === undefined || (line !== undefined && isSameFunction(line, guess))) return { line };
  return { line, suspect: { file: guess.place.file, function: guess.place.function } };
}

function isSameLine({ place: one }: Clue, { place: other }: Clue): boolean {
  return one.file === other.file && one.line === other.line;
}

function isSameFunction({ place: one }: Clue, { place: other }: Clue): boolean {
  return one.file === other.file && one.function === other.function;
}

/** The first hint, or else where to find help. A long failure has no room for the command that shows more hints. */
function chooseHelp(facts: FailureFacts, isLong: boolean): Action[] {
  const { earlier, replay, debug, docs, cause, reportPath } = facts;
  // If the cause may be in an earlier part, the hints of this test would mislead.
  const { hint, hintCommands } = earlier?.isCause === false ? ({} as Partial<FailureFacts>) : facts;
  const needsPage = (hint === undefined || reportPath === undefined) && cause?.kind !== 'missing export';
  return [
    ...action('First', earlier?.command),
    ...(hint === undefined ? action('Hint', hintCommands?.next) : action('Hint', hint.text, false)),
    ...(hint !== undefined && hint.count > 1 && !isLong ? action('More', hintCommands?.next) : []),
    ...(needsPage ? action('Read', docs, false) : []),
    ...repeatAction(replay),
    ...action('Debug', debug),
    ...action('Report', reportPath, false),
  ];
}

/** The tools with which the reader can find the mistake, and the command that shows what is withheld. */
function chooseTools(facts: FailureFacts, clause: BrokenClause | undefined): Action[] {
  const { earlier, replay, debug, docs, reportPath, hintCommands } = facts;
  const explained = (purpose: string, actions: Action[]): Action[] => actions.map((each) => ({ ...each, purpose }));
  const withBreakpoint = action('Debug', replay && `${replay} --in-process`);
  return [
    ...action('First', earlier?.command),
    ...action('Read', docs, false),
    ...(replay === '' || debug !== undefined ? repeatAction(replay) : []),
    ...(debug === undefined
      ? explained('Set a breakpoint, and press F5 in VS Code. Or run this in a debugger:', withBreakpoint)
      : action('Debug', debug)),
    ...action('Report', reportPath, false),
    ...explained(clause ? 'To see which call went wrong:' : 'To get more help:', action('More', hintCommands?.next)),
  ];
}

function repeatAction(replay: string | undefined): Action[] {
  return replay === '' ? action('Repeat', NO_REPLAY, false) : action('Repeat', replay);
}

function action(label: Action['label'], text: string | undefined, isCommand = true): Action[] {
  return text === undefined || text === '' ? [] : [{ label, text, isCommand }];
}
