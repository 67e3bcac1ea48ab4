/** The rules of evidence that know Raft and the store. */
import { stateFieldsIn } from '#harness/report/model/event-data';

import type { CauseSearch, Rule, Rules } from './cause-search';
import { changesFields, takesPart } from '../focus';
import {
  type Reaction,
  callIn,
  endIndex,
  eventsOfKind,
  hasNotArrived,
  inputText,
  isElection,
  isFault,
  namesKey,
  requestIn,
} from '../reactions';

/** The call that the check names, and the reactions that have answered it. */
const namedCall: Rule = ({ past, subject: { call } }) => {
  const named = past.filter((each) => eventsOfKind(each, 'call', 'result').some(({ data }) => data.name === call));
  // An earlier part of the test may have a call of the same name.
  return call === undefined ? [] : named.slice(0, named.findIndex((each) => callIn(each)?.name === call) + 1);
};

/** The requests for the key of the transaction that went wrong. Of several attempts, only the last one counts. */
function requestsOfTransaction({ all, subject, focus }: CauseSearch): Reaction[] {
  const mistake = focus.clause ?? focus.request ?? focus.culprit;
  const transaction = subject.transaction ?? (mistake && requestIn(mistake).transaction);
  if (transaction === undefined) return [];
  const own = all.filter(
    (each) => requestIn(each).transaction === transaction && namesKey(requestIn(each), subject.key),
  );
  return [...new Map(own.map((each) => [inputText(each), each])).values()];
}

/** The last three are enough for a read, a prewrite, and a commit or a rollback. */
const stepsOfTransaction: Rule = (search) => requestsOfTransaction(search).slice(-3);

/**
 * The last writes of the key: of clients if there are any, and of the disk otherwise. If a transaction went wrong, they
 * are the last ones of the others before its end. If none of them has got an answer, the last one that has is added.
 */
const lastWrites: Rule = (search) => {
  const [{ key }, own] = [search.subject, requestsOfTransaction(search)];
  const end = own.length === 0 ? Infinity : endIndex(own.at(-1)!);
  const earlier = search.earlier.filter((each) => each.index < end && !own.includes(each) && !hasNotArrived(each));
  const requests = earlier.filter((each) => namesKey(requestIn(each), key) && !requestIn(each).isRead);
  const writes = earlier.filter((each) => eventsOfKind(each, 'write').some(({ data }) => namesKey(data.batch, key)));
  const isReplicated = requests.length > 0 && writes.some(({ cause }) => cause === 'delivery' || cause === 'apply');
  const both = new Set([...requests, ...(isReplicated ? [] : writes)]);
  const last = earlier.filter((each) => both.has(each)).slice(0, 2);
  const isUnknown = last.every((each) => each.end?.data.outcome === 'unknown');
  return isUnknown ? [...last, requests.find((each) => each.end?.data.outcome === 'answered')] : last;
};

/** A request of another client that may have changed the same key while the culprit ran. */
const concurrentRequest: Rule = ({ earlier, focus: { request, culprit = request }, subject: { key } }) => {
  const own = request ?? culprit;
  const isRival = (each: Reaction): boolean =>
    each.cause === 'request' &&
    !requestIn(each).isRead &&
    (each.end === undefined || endIndex(each) > own!.events[0]!.index) &&
    (key === undefined || namesKey(requestIn(each), key));
  return own?.cause === 'request' ? [earlier.find(isRival)] : [];
};

/** The last two reactions that have put an entry at the index into the log, such as a proposal and its replacement. */
const changesOfEntry: Rule = ({ all, focus: { nodes, clause }, subject: { index: named, fields } }) => {
  // A wrong commit is about the entry that was committed.
  const index = named ?? (fields[0] === 'commit' ? Number(clause?.changes.get('commit')) : undefined);
  const firsts = new Map<number, Reaction>();
  for (const each of all.filter(({ node }) => node === nodes[0])) {
    const termIn = (side: 0 | 1) => each.log?.[side]?.entries.find(([own]) => own === index)?.[1];
    if (termIn(1) !== undefined && termIn(1) !== termIn(0)) firsts.set(termIn(1)!, each);
  }
  return [...firsts.values()].slice(-2);
};

/** The last election if it has replaced a leader. A run that is stuck also needs the last change of any role. */
const lastElection: Rule = ({ past, run: { verdict } }) => {
  const changes = past.filter((each) => each.cause === 'lead' || each.changes.has('role'));
  const [last, before] = changes.filter(isElection);
  if (verdict === 'stuck') return [last, changes[0]];
  return before !== undefined && before.node !== last!.node ? [last] : [];
};

/** For each step that handles a message of Raft, the election in which the leader of its term has won. */
const electionsOfTerms: Rule = ({ all }, chosen) =>
  chosen.map((step) => {
    const { actor: sender, data } = step.input?.send ?? {};
    const isOfTerm = (each: Reaction): boolean =>
      eventsOfKind(each, 'status').some((status) => status.data.term === data?.term) &&
      regionOf(each) === (regionOf(step) ?? regionOf(each));
    const elections = all.filter((each) => isElection(each) && [sender, step.node].includes(each.node));
    return elections.findLast((each) => each.index < step.index && isOfTerm(each));
  });

/** The region whose state a reaction changes. `undefined` for a node that has only one log. */
function regionOf({ events }: Reaction): unknown {
  return events.map((event) => stateFieldsIn(event)?.region).find((region) => region !== undefined);
}

/** If the violation shows in an election, the vote that has completed the majority of each election in the story. */
const decidingVotes: Rule = ({ focus: { clause, culprit } }, chosen) =>
  [clause, culprit].some(isElection) ? chosen.filter(isElection).map(({ input }) => input?.by) : [];

/** The last change of the fields that matter most, at the nodes that the violation is about. */
const lastChanges: Rule = ({ past, focus: { nodes, request }, subject }) => {
  const { key, call, index, fields } = subject;
  if ((key ?? call ?? index ?? request) !== undefined) return [];
  const lastAt = (node: string, field: string) =>
    past.find((each) => each.node === node && changesFields(each, [field], subject));
  return fields.slice(0, 2).flatMap((field) => nodes.slice(0, 2).map((node) => lastAt(node, field)));
};

/** What a test gave to the solution before the mistake. */
const lastInputs: Rule = ({ past, subject, focus: { clause, culprit = clause, request } }, chosen) => {
  const mistake = clause ?? request ?? culprit;
  const isInput = (each: Reaction): boolean =>
    each.cause === 'call' || (each.input !== undefined && !isFault(each) && each.node === mistake?.node);
  const inputs = past.filter((each) => each.index < (mistake?.index ?? Infinity) && isInput(each));
  if (subject.key !== undefined && chosen.length > 0) return [];
  return [
    mistake?.input?.by.cause === 'request' ? undefined : mistake?.input?.by,
    ...inputs.filter((each) => subject.call === undefined || takesPart(each, subject.actors)),
  ];
};

export const STORE: Rules = { namedCall, stepsOfTransaction, lastWrites, concurrentRequest };
export const RAFT: Rules = { changesOfEntry, lastChanges, decidingVotes };
export const LOG: Rules = { changesOfEntry, electionsOfTerms };
export const LEADERS: Rules = { lastElection };
export const INPUTS: Rules = { lastInputs };
