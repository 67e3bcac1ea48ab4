/** The scene of a mutation that breaks no clause with a note: the run up to its turning point. */
import { recordOf } from '#grader/catalogue/properties';
import { type NodeFacts, isPossible } from '#grader/diagnosis/contracts/exam-state';
import type { ExplainedFailure } from '#grader/worker/task';
import { type FailingPart, failingPart } from '#harness/report/failing-part';
import { isSimulation } from '#harness/report/model/event-data';
import type { ReportEvent } from '#harness/report/report-data';
import { reportEvents, withoutIdle } from '#harness/report/report-events';
import { reportFault } from '#harness/report/report-fault';
import { explainRun } from '#harness/report/story/from-trace/explain-run';
import {
  type Reaction,
  callIn,
  callerOf,
  endIndex,
  eventsOfKind,
  inputText,
  isFault,
} from '#harness/report/story/from-trace/reactions';
import { sentenceFor } from '#harness/report/story/from-trace/sentences';
import { type FailedRun, subjectIn } from '#harness/report/story/from-trace/subject';
import { tellStory } from '#harness/report/story/from-trace/tell-story';
import { capitalized } from '#harness/report/story/from-trace/wording';
import { STEPS_MAX, type Story } from '#harness/report/story/story';
import { messageDetail } from '#harness/trace/facts';
import type { TraceEvent } from '#harness/trace/trace';

import { DETAILS_MAX } from './exam';
import type { Mutation } from './mutations';
import { type Scene, code } from './scene';
import { type RunStep, type TurningPoint, findTurningPoint, isInput, stateBefore } from './turning-point';

/** The names in a line of Raft whose values no scene shows: the settings, and the size of the group. */
const UNSHOWN = /\b(?:max[A-Z]\w*|\w+Ticks|checkQuorum|preVote|members|quorum)\b/;

const QUESTIONS: Readonly<Record<string, string>> = {
  result: 'What is the result of the last step?',
  messages: 'What does it send in the last step, if anything?',
  writes: 'What does it write in the last step, if anything?',
};

/**
 * @param passed the trace of the failure's run with the unchanged code, and `failed` with the changed code
 * @returns `undefined` if the test has put a node into an impossible state
 */
export function traceScene(
  mutation: Mutation,
  failure: ExplainedFailure,
  passed: readonly TraceEvent[],
  failed: readonly TraceEvent[],
): Scene | undefined {
  const run = runOf(failure, failingPart(withSubjectsOf(failed, passed)));
  const point = findTurningPoint(run.events, runOf(failure, failingPart(failed)).events);
  if (failure.part.isScripted && hasImpossibleState(run.events.slice(0, point?.passed.reaction.events[0]!.index)))
    return undefined;
  const story = point && storyUpTo(point.passed, run);
  const givens = point === undefined ? [] : describeGivens(point, run);
  if (point === undefined || story === undefined || givens.length > DETAILS_MAX)
    return {
      story: explainRun(runOf(failure, failure.part), STEPS_MAX).story,
      givens: [],
      effects: [],
      question: undefined,
    };
  const { effect } = point;
  const question = QUESTIONS[effect.label] ?? `What happens to ${code(effect.label)} in the last step, if anything?`;
  return { story, givens, effects: [effect], question: isPredictable(point, mutation) ? question : undefined };
}

export function hasImpossibleState(events: readonly ReportEvent[]): boolean {
  const nodes = new Map<string, NodeFacts>();
  return events.some((event, i) => {
    if (event.kind !== 'status' && event.kind !== 'state') return false;
    const name = `${event.actor} ${event.data.region}`;
    const log = event.kind === 'state' ? event.data.logFacts : undefined;
    const [lastIndex, lastTerm] = log?.entries.at(-1) ?? log?.snapshot ?? [0, 0];
    nodes.set(name, { ...nodes.get(name), ...(event.data as NodeFacts), ...(log && { lastIndex, lastTerm }) });
    // One change is recorded as a status and then a state, so the facts are complete only after both.
    return events[i + 1]?.kind !== 'state' && !isPossible(nodes.get(name)!);
  });
}

function runOf(failure: ExplainedFailure, { events, isScripted, names }: FailingPart): FailedRun {
  const { verdict, property, faults, operations = [], anomaly, subject } = failure;
  // The step of the broken clause would give the answer away.
  const shown = reportEvents(events).filter(({ kind }) => kind !== 'clause');
  return {
    verdict,
    property,
    anomaly,
    subject,
    illegalOperations: operations,
    topic: recordOf(property).topic,
    // The test's own message would explain the right result.
    message: `The test fails, because the property ${code(property)} is violated.`,
    events: isScripted ? withoutIdle(shown) : shown,
    faults: isScripted ? [] : faults.map((fault) => reportFault(fault, names)),
  };
}

/** A run that passes continues with further nodes or stores. This ends it before those that the other run lacks. */
function withSubjectsOf(failed: readonly TraceEvent[], passed: readonly TraceEvent[]): readonly TraceEvent[] {
  const isSubject = ({ kind }: TraceEvent): boolean => kind === 'subject';
  const next = passed.filter(isSubject)[failed.filter(isSubject).length];
  return next === undefined ? passed : passed.slice(0, passed.indexOf(next));
}

/** The earlier steps that can decide a step, and then its input. `undefined` if they do not fit into a story. */
function storyUpTo(step: RunStep, whole: FailedRun): Story | undefined {
  const { reaction, reactions } = step;
  const start = reaction.events[0]!.index;
  const ended = reactions.filter((each) => endIndex(each) < start);
  // If the trace has the state of a node, earlier steps matter only through that state.
  const earlier = stateBefore(step).has('log') ? [] : ended.filter(leavesTraces);
  if (earlier.length >= STEPS_MAX - 1) return undefined;
  const run = { ...whole, events: whole.events.slice(0, start + 1), illegalOperations: [] };
  const [first] = reaction.events;
  const input = { ...reaction, index: start, events: [first!], changes: new Map(), answer: undefined, end: undefined };
  // Without a focus, no step is told as a wrong answer.
  const told = tellStory(run, subjectIn(run), { told: [...earlier, input] }, [...ended, input]);
  const steps = told.story.steps.slice(0, -1);
  const say = `${capitalized(describeInput(reaction))}.`;
  return { actors: told.story.actors, steps: steps.with(-1, { ...steps.at(-1)!, say }) };
}

function leavesTraces(reaction: Reaction): boolean {
  return isFault(reaction) || reaction.changes.size > 0 || eventsOfKind(reaction, 'write').length > 0;
}

/** Unlike the sentence of a report, it is never cut, because the reader of a sheet cannot open the trace. */
function describeInput(reaction: Reaction): string {
  const [{ cause, input }, actor] = [reaction, callerOf(reaction)];
  const { fake, actorKind } = callIn(reaction) ?? {};
  const message = fake ?? (cause === 'delivery' && input ? { ...input.send.data, from: input.send.actor } : undefined);
  if (message !== undefined)
    return `${actor} receives ${code(`${message.type}, ${messageDetail(message)}`)} from ${message.from}`;
  if (cause === 'request') return `${actor} calls ${code(inputText(reaction))}`;
  return `the test calls ${code(inputText(reaction))}${actorKind === undefined ? '' : ` in ${actor}`}`;
}

/** The state before the turning point, what fakes return in it, and the faults that the test injects meanwhile. */
function describeGivens({ passed, failed }: TurningPoint, run: FailedRun): string[] {
  const state = [...stateBefore(passed)].map(([name, value]) => `${name} ${value}`);
  // The changed code may call a fake that the unchanged code does not.
  const during = [passed, failed].flatMap((step) => [
    ...eventsOfKind(step.reaction, 'result').flatMap(({ data: { method, gave } }) =>
      gave === undefined ? [] : `If it is called, ${method} ${gave.deed} ${gave.content}.`,
    ),
    ...faultsDuring(step).map(
      (fault) => `In this step: ${sentenceFor(fault, { subject: subjectIn(run), told: [], all: [] })}`,
    ),
  ]);
  return [...(state.length === 0 ? [] : [`The state: ${state.join('; ')}`]), ...new Set(during)];
}

function faultsDuring({ reactions, reaction }: RunStep): Reaction[] {
  const later = reactions.slice(reactions.indexOf(reaction) + 1);
  // A call that an injected error ends has no event after that error.
  const next = later.find(isInput)?.events[0]!.index ?? Infinity;
  const end = (fault: Reaction): number => Math.max(endIndex(reaction), fault.cause === 'fault' ? next : 0);
  return later.filter((each) => isFault(each) && !isSimulation(each.node) && endIndex(each) < end(each));
}

function isPredictable({ passed, failed }: TurningPoint, { change }: Mutation): boolean {
  const state = stateBefore(passed);
  // If the states differ, the changed line has run earlier, and is not what decides this step.
  if (String([...state]) !== String([...stateBefore(failed)])) return false;
  // The settings decide which timers a tick ends, and the size of the group decides an election.
  if (callIn(passed.reaction)?.method === 'tick' || state.has('votes') || state.has('pre-votes')) return false;
  return !state.has('role') || !UNSHOWN.test(change.before);
}
