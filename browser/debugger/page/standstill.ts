import type { StepEvent } from '#cli/debug/messages';
import { isClientActor } from '#harness/report/model/event-data';

import { type Mark, causeAt } from './mark';

/**
 * The maximum number of steps that are marked as causes of a stuck run. More would add little, because stuck clients
 * usually all wait for the same thing.
 */
const MARKS_MAX = 3;

/**
 * Marks where a stuck run stopped making progress: at an answer that never came, at a store that never got its entries,
 * or else at the last step that made progress.
 */
export function standstill(trace: readonly StepEvent[]): readonly Mark[] {
  const stores = behind(trace);
  const found = stores.length > 0 ? stores : unanswered(trace);
  const marks = found.length > 0 ? found : lastProgress(trace);
  return [...marks].sort((left, right) => left.step - right.step).slice(0, MARKS_MAX);
}

interface Peer {
  readonly actor: string;
  readonly region: unknown;
  readonly commit: number;
  readonly role: unknown;
}

/**
 * For each store whose commit index stays below its leader's, marks the last message with entries that was sent to it.
 */
function behind(trace: readonly StepEvent[]): readonly Mark[] {
  const peers = new Map<string, Peer>();
  /** What each leader knows about its followers, keyed by peer and follower. */
  const followers = new Map<string, unknown>();
  for (const { kind, actor, data } of trace) {
    const { region, role, commit } = data;
    if (kind === 'status') peers.set(`${actor} ${region}`, { actor, region, commit: Number(commit ?? 0), role });
    if (kind === 'state')
      for (const [name, value] of Object.entries(data))
        if (name.startsWith('store ')) followers.set(`${actor} ${region} ${name}`, value);
  }
  const all = [...peers.values()];
  return all
    .filter(({ role }) => role === 'leader')
    .flatMap((leader) =>
      all
        .filter(
          ({ actor, region }) =>
            region === leader.region && (followers.get(`${leader.actor} ${region} ${actor}`) ?? '') !== '',
        )
        .filter(({ commit }) => commit < leader.commit)
        .flatMap((follower) => lastEntriesTo(follower, leader, trace)),
    );
}

function lastEntriesTo({ actor, commit }: Peer, leader: Peer, trace: readonly StepEvent[]): readonly Mark[] {
  const ofEntries = ({ kind, data }: StepEvent): boolean =>
    kind === 'send' && data['to'] === actor && (data['type'] === 'append' || data['type'] === 'snapshot');
  const last = trace.findLast(ofEntries);
  if (last === undefined) return [];
  // If the message is resent until the end of the run, mark its first copy.
  const sent = trace.findIndex((event) => ofEntries(event) && event.data['summary'] === last.data['summary']);
  const often = trace[sent] === last ? 'for the last time' : 'again and again';
  const text =
    `sends entries to ${actor} ${often}. ${actor} stays at commit ${commit}, and ${leader.actor} is at ` +
    `${leader.commit}`;
  return [causeAt(trace[sent]!, text), ...lossOf(trace, sent)];
}

/** Marks the loss of a message or of its answer. */
function lossOf(trace: readonly StepEvent[], sent: number): readonly Mark[] {
  const { actor: sender, data } = trace[sent]!;
  const answer = trace
    .slice(sent)
    .find(
      ({ kind, actor, data: { to, type } }) =>
        kind === 'send' && actor === data['to'] && to === sender && type === `${data['type']} response`,
    );
  const lost = (message: StepEvent['data'][string] | undefined): StepEvent | undefined =>
    trace.find((event) => event.kind === 'drop' && event.data['message'] === message);
  const [ofMessage, ofAnswer] = [lost(data['message']), answer && lost(answer.data['message'])];
  if (ofMessage !== undefined) return [causeAt(ofMessage, 'these entries are lost')];
  return ofAnswer === undefined ? [] : [causeAt(ofAnswer, 'the answer to these entries is lost')];
}

/** Marks the client calls that still have no answer at the end of the run. */
function unanswered(trace: readonly StepEvent[]): readonly Mark[] {
  const open = new Map<string, number>();
  trace.forEach(({ kind, actor, data }, index) => {
    if (kind === 'invoke') open.set(`${actor} ${data['operation']}`, index);
    if (kind === 'return') open.delete(`${actor} ${data['operation']}`);
  });
  return [...open.values()].flatMap((index) => reasonOf(trace.slice(index)));
}

/**
 * Marks why a call got no answer.
 * @param trace begins with that call
 */
function reasonOf(trace: readonly StepEvent[]): readonly Mark[] {
  const { actor: client, data } = trace[0]!;
  const what = String(data['what'] ?? 'the request');
  /** The first unanswered request to each store. */
  const requests = new Map<string, StepEvent>();
  /** The answers that did not complete the call, keyed by their text, with their counts. */
  const answers = new Map<string, { readonly first: StepEvent; count: number }>();
  for (const event of trace) {
    const { kind, actor } = event;
    if (kind === 'crash') requests.delete(actor);
    if (kind === 'receive' && event.data['from'] === client && !requests.has(actor)) requests.set(actor, event);
    if (kind !== 'send' || event.data['to'] !== client) continue;
    requests.delete(actor);
    const text = `${actor} ${String(event.data['summary'])}`;
    const same = answers.get(text);
    if (same === undefined) answers.set(text, { first: event, count: 1 });
    else same.count++;
  }
  const missing = [...requests.values()].map((event) =>
    causeAt(event, `gets the request ${what}, and never answers it`),
  );
  if (missing.length > 0) return missing;
  const repeated = [...answers.values()].filter(({ count }) => count > 1);
  if (repeated.length === 0) return [causeAt(trace[0]!, `calls ${what}, and never gets an answer`)];
  return repeated.map(({ first }) =>
    causeAt(first, `gives an answer to ${what} that it repeats until the end: ${String(first.data['summary'])}`),
  );
}

/**
 * Marks the last step at which a commit index increased. In a run without Raft, marks the last answer to a client
 * instead.
 */
function lastProgress(trace: readonly StepEvent[]): readonly Mark[] {
  const commits = new Map<string, unknown>();
  let last: StepEvent | undefined;
  for (const event of trace) {
    const { kind, actor, data } = event;
    if (kind !== 'status') continue;
    const peer = `${actor} ${data['region']}`;
    if (commits.get(peer) !== data['commit']) last = event;
    commits.set(peer, data['commit']);
  }
  if (last !== undefined)
    return [causeAt(last, `has commit ${last.data['commit']}. After this step, no commit index increases`)];
  const answer = trace.findLast(({ kind, actor }) => kind === 'return' && isClientActor(actor));
  return answer === undefined ? [] : [causeAt(answer, 'gets the last answer of the run')];
}
