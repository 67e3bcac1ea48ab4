/** Finds where the search for causes begins, and the values by which it recognizes the messages that matter. */
import type { FailedRun } from '#harness/report/story/failed-run';

import { type Call, type Reaction, type Reactions, contentOf, eventsIn } from './reactions';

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

const VALUE = /"(?:[^"\\]|\\.)*"|\b(?:\d+(?:\.\d+)?|true|false)\b/g;

/** The texts, numbers and booleans in a printed value. Texts lose their quotes, because keys of the disk are texts. */
function valuesIn(text: string): string[] {
  return (text.match(VALUE) ?? []).map((value) => value.replace(/^"|"$/g, ''));
}

/** The values that a reaction receives, writes, sends or shows in the description of its node. */
export function valuesOf(reaction: Reaction): ReadonlySet<string> {
  const { input, changes } = reaction;
  const texts = [
    ...[...(input === undefined ? [] : [input.send]), ...eventsIn(reaction, 'send')].map(contentOf),
    ...eventsIn(reaction, 'write').map(({ data }) => String(data['operations'])),
    ...[...changes].flat(),
  ];
  return new Set([...texts.flatMap(valuesIn), ...changes.values()]);
}

export function focusOf(run: FailedRun, { reactions, calls }: Reactions): Focus {
  const { actors = [], what = '', comparison: [compared] = [] } = run.subject ?? {};
  const all = [...new Set(reactions.filter(({ cause }) => cause !== 'loss').map(({ node }) => node))];
  const given = actors.filter((actor) => all.includes(actor));
  const named = given.length > 0 ? given : all.filter((node) => namePattern(node).test(what));
  const call = wrongCall(run, calls, named);
  const last = lastAct(reactions);
  const culprit = call === undefined ? (endsRun(last, run, named) ? last : undefined) : call.answer?.by;
  const fallback = call?.invoke.data['to'] ?? last?.node;
  const expected = valuesIn(compared?.expected ?? '');
  const found = valuesIn(compared?.yours ?? String(call?.end?.data['result'] ?? ''));
  const checked = all.reduce((text, node) => text.replace(namePattern(node), ''), what);
  const asked = call?.invoke.data['what'] ?? '';
  const delivered = reactions.flatMap(({ cause, input }) => (cause === 'delivery' && input ? [input.send] : []));
  const carried = new Set(delivered.map(contentOf).flatMap(valuesIn));
  // A check may name a key without quotes: `the value of x`.
  const candidates = [...valuesIn(String(asked)), ...valuesIn(checked), ...checked.split(/\s+/)];
  return {
    nodes: named.length > 0 || fallback === undefined ? named : [String(fallback)],
    call,
    culprit,
    end: call?.answer?.send.index ?? run.events.length,
    topic: candidates.filter((value) => value !== '' && carried.has(value)),
    found: found.filter((value) => !expected.includes(value)),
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

function namePattern(node: string): RegExp {
  return new RegExp(`(?<!\\w)${node.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')}(?!\\w)`, 'gi');
}

/** The call that is not linearizable, or else the last call to the nodes whose result is the value that was found. */
function wrongCall(run: FailedRun, calls: readonly Call[], nodes: readonly string[]): Call | undefined {
  const [illegal] = run.illegalOperations;
  if (illegal !== undefined) return calls.find((call) => isCall(call, illegal));
  const found = run.subject?.comparison?.[0]?.yours;
  const ended = calls.filter(
    ({ invoke, end }) => end !== undefined && (nodes.length === 0 || nodes.includes(String(invoke.data['to']))),
  );
  // An older answer may be equal to the value by chance, if the check has inspected the node.
  const recent = ended.filter(({ end }) => nodes.length === 0 || end!.at === run.events.at(-1)!.at);
  return recent.findLast(({ end, answer }) => (answer === undefined ? 'no answer' : end!.data['result']) === found);
}

export function isCall({ invoke }: Call, { actor, operation }: FailedRun['illegalOperations'][number]): boolean {
  return invoke.actor === actor && invoke.data['operation'] === operation;
}
