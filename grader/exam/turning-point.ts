/**
 * Finds the **turning point** of two runs: the first step in which the unchanged and the changed code get the same
 * input, and visibly do something else.
 */
import { stateFieldsIn } from '#harness/report/model/event-data';
import type { ReportEvent } from '#harness/report/report-data';
import { type ComparedValue, differs } from '#harness/report/story/comparison';
import { reactionsIn } from '#harness/report/story/from-trace/grouping';
import { type Reaction, callIn, callerOf, eventsOfKind, inputText } from '#harness/report/story/from-trace/reactions';

/** One reaction of a run. */
export interface RunStep {
  readonly events: readonly ReportEvent[];
  readonly reactions: readonly Reaction[];
  readonly reaction: Reaction;
}

export interface TurningPoint {
  /** The step in the run of the unchanged code, and in that of the changed code. */
  readonly passed: RunStep;
  readonly failed: RunStep;
  /** The first effect that differs: `result`, `messages`, `writes`, or a field of the state. */
  readonly effect: ComparedValue;
}

/** The fields of a node's state that the lessons name. How a solution sets the others is its own choice. */
const FIELDS = ['role', 'term', 'vote', 'commit', 'log', 'members'];

export function findTurningPoint(
  passedEvents: readonly ReportEvent[],
  failedEvents: readonly ReportEvent[],
): TurningPoint | undefined {
  const [real, changed] = [inputsIn(passedEvents), inputsIn(failedEvents)];
  for (const [i, failed] of changed.entries()) {
    const passed = real[i];
    if (passed === undefined || callerOf(passed.reaction) !== callerOf(failed.reaction)) return undefined;
    if (inputText(passed.reaction) !== inputText(failed.reaction)) return undefined;
    const [expected, yours] = [effectsOf(passed.reaction), effectsOf(failed.reaction)];
    const effect = [...expected].map(([label, value]) => ({ label, expected: value, yours: yours.get(label)! }));
    // A test checks the batch of a fake peer before it writes it, so the failure itself can be why a write is missing.
    const isCut = i === changed.length - 1 && isFakePeer(failed.reaction);
    const first = effect.find((each) => differs(each) && !(isCut && each.label === 'writes'));
    if (first !== undefined) return { passed, failed, effect: first };
  }
  return undefined;
}

function inputsIn(events: readonly ReportEvent[]): RunStep[] {
  const reactions = reactionsIn(events).toSorted((left, right) => left.events[0]!.index - right.events[0]!.index);
  return reactions.filter(isInput).map((reaction) => ({ events, reactions, reaction }));
}

export function isInput({ cause }: Reaction): boolean {
  return cause === 'call' || cause === 'request' || cause === 'delivery';
}

/** The test sets the state of such a peer, so its changes are no effects of the solution. */
function isFakePeer(reaction: Reaction): boolean {
  return callIn(reaction)?.actorKind === 'fake peer';
}

/** What the solution does in a reaction, by label. The effects that are easier to ask about come first. */
function effectsOf(reaction: Reaction): ReadonlyMap<string, string> {
  const isRequest = reaction.cause === 'request';
  const results = isRequest ? [reaction.end?.data.result] : callResults(reaction);
  const sends = isRequest ? [] : eventsOfKind(reaction, 'send', 'attempt');
  const writes = eventsOfKind(reaction, 'write');

  const effects = new Map<string, string>();
  effects.set('result', listOrNone(results));
  for (const field of FIELDS) effects.set(field, describeChange(reaction, field));
  effects.set('messages', listOrNone(sends.map(({ data }) => data.summary)));
  effects.set('writes', listOrNone(writes.map(({ data }) => data.operations)));
  return effects;
}

/** The results of the calls in a reaction. A returned value stands alone; any other result follows its verb. */
function callResults(reaction: Reaction): string[] {
  const results: string[] = [];
  for (const { data } of eventsOfKind(reaction, 'result')) {
    const { deed, content } = data;
    if (content === undefined || content === '') continue;
    results.push(deed === 'returns' ? content : `${deed} ${content}`);
  }
  return results;
}

function describeChange(reaction: Reaction, field: string): string {
  if (!reaction.changes.has(field) || isFakePeer(reaction)) return 'unchanged';
  return listOrNone([reaction.changes.get(field)]);
}

function listOrNone(items: readonly (string | undefined)[]): string {
  return items.join('; ') || 'none';
}

/** The fields of the actor's state that are set before a step. */
export function stateBefore({ events, reaction }: RunStep): ReadonlyMap<string, string> {
  const earlier = events.slice(0, reaction.events[0]!.index).filter(({ actor }) => actor === callerOf(reaction));
  const fields = new Map(earlier.flatMap((event) => Object.entries(stateFieldsIn(event) ?? {})));
  return new Map([...fields].flatMap(([name, value]) => (value === '' ? [] : [[name, String(value)] as const])));
}
