/** Finds where the search for causes begins, and the values by which it recognizes the messages that matter. */
import type { FailedRun } from '#harness/report/story/failed-run';
import { eventsOfKind } from '#harness/report/story/episodes';
import type { DataFacts } from '#harness/trace/facts';
import { SUBJECT_LIMITS } from '#harness/verdict/subject';

import type { Call, Reaction, Reactions } from './reactions';

export interface Focus {
  /** The nodes whose state is wrong. */
  readonly nodes: readonly string[];
  /** The call whose answer is wrong. */
  readonly call: Call | undefined;
  /** The reaction in which the violation shows: it has answered that call, or the run has ended in it. */
  readonly culprit: Reaction | undefined;
  /** The position in the run after which nothing can be a cause. */
  readonly end: number;
  /** The values that say what is checked, such as a key or the id of a transaction. Only those that messages have. */
  readonly topic: readonly string[];
  /** The values that the check has found, and did not expect. */
  readonly found: readonly string[];
}

/** The values that a reaction receives, writes, sends or shows in the description of its node. */
export function valuesOf(reaction: Reaction): ReadonlySet<string> {
  const { input, changes } = reaction;
  const messages = [...(input === undefined ? [] : [input.send]), ...eventsOfKind(reaction, 'send')];
  const written = eventsOfKind(reaction, 'write').flatMap(({ data }) => data.batch ?? []);
  // A solution can describe itself only with texts and numbers, so an id is often a word in one: `transaction 7`.
  const described = [...changes].flat().flatMap((text) => [text, ...text.split(/\W+/)]);
  const facts = [...messages.map(({ data }) => data.request ?? data), ...written];
  return new Set([...facts.flatMap(textsIn), ...described]);
}

/** Values are compared as texts, because the keys of a disk are texts. */
function textsIn({ values = [] }: DataFacts = {}): string[] {
  return values.map(String);
}

export function focusOf(run: FailedRun, { reactions, calls }: Reactions): Focus {
  const { actors = [], values } = run.subject ?? {};
  const named = actors.filter((actor) => reactions.some(({ cause, node }) => cause !== 'loss' && node === actor));
  const call = wrongCall(run, calls, named);
  const last = lastAct(reactions);
  const culprit = call === undefined ? (endsRun(last, run, named) ? last : undefined) : call.answer?.by;
  const fallback = call?.invoke.data.to ?? last?.node;
  const asked = call === undefined ? (values?.asked ?? []) : textsIn(call.invoke.data.request);
  const delivered = reactions.flatMap(({ cause, input }) => (cause === 'delivery' && input ? [input.send.data] : []));
  const carried = new Set(delivered.flatMap(textsIn));
  return {
    nodes: named.length > 0 || fallback === undefined ? named : [fallback],
    call,
    culprit,
    end: call?.answer?.send.index ?? run.events.length,
    topic: asked.filter((value) => carried.has(value)),
    found: (values?.yours ?? textsIn(call?.end?.data)).filter((value) => !values?.expected.includes(value)),
  };
}

/** The reaction that has the last event. */
function lastAct(reactions: readonly Reaction[]): Reaction | undefined {
  const acts = reactions.filter(({ cause }) => cause !== 'loss');
  return acts.sort((left, right) => left.events.at(-1)!.index - right.events.at(-1)!.index).at(-1);
}

/** Whether the last reaction has thrown, does not stop, or has broken an invariant, which is checked at once. */
function endsRun(last: Reaction | undefined, { verdict, events }: FailedRun, nodes: readonly string[]): boolean {
  if (last === undefined) return false;
  if (verdict !== 'violation') return verdict === 'crash' || last.cause !== 'start';
  return last.events.at(-1)!.at === events.at(-1)!.at && (nodes.length === 0 || nodes.includes(last.node));
}

/** The call that is not linearizable, or else the last call to the nodes whose result is the value that was found. */
function wrongCall(run: FailedRun, calls: readonly Call[], nodes: readonly string[]): Call | undefined {
  const [illegal] = run.illegalOperations;
  if (illegal !== undefined) return calls.find((call) => isCall(call, illegal));
  if (run.subject?.values === undefined) return undefined;
  const { yours } = run.subject.values;
  const ended = calls.filter(
    ({ invoke, end }) => end !== undefined && (nodes.length === 0 || nodes.includes(invoke.data.to ?? '')),
  );
  // An older answer may be equal to the value by chance, if the check has inspected the node.
  const recent = ended.filter(({ end }) => nodes.length === 0 || end!.at === run.events.at(-1)!.at);
  const isFound = (found: readonly string[]): boolean =>
    found.slice(0, SUBJECT_LIMITS.items).join('\n') === yours?.join('\n');
  return recent.findLast(({ end, answer }) =>
    answer === undefined ? yours === undefined : isFound(textsIn(end!.data)),
  );
}

export function isCall({ invoke }: Call, { actor, operation }: FailedRun['illegalOperations'][number]): boolean {
  return invoke.actor === actor && invoke.data.operation === operation;
}
