/** Selects the reactions that a story tells, by one list of rules. Those in this file know no protocol. */
import { STEPS_MAX } from '#harness/story/story';
import { isHeartbeat } from '#harness/trace/vocabulary';

import { CauseSearch, type Found, type Rule } from './cause-search';
import { type Remark, remarksOn, textOnLink } from './deliveries';
import type { Silence } from './effects';
import type { FailedRun } from './failed-run';
import { neededFaults } from './faults';
import { type Focus, focusOf, takesPart, textsIn } from './focus';
import { PROTOCOL_RULES } from './protocol-rules';
import { type Reaction, changesState, contentOf, earlySend, eventsOfKind, isFault, requestIn } from './reactions';
import type { Subject } from './subject';

/** The search follows this many messages before it looks for other evidence. It continues if steps are left. */
const NEAR_CAUSES = 2;

/** The rules of a protocol find what matters, so general causes are added only up to this number of steps. */
const SHORT_STORY = 3;

/** What a story tells. */
export interface Evidence {
  /** In the order of the run. */
  readonly told: readonly Reaction[];
  /** Those of them that only give context. */
  readonly minor?: ReadonlySet<Reaction>;
  readonly focus?: Focus;
  readonly remarks?: ReadonlyMap<Reaction, Remark>;
  /** The reaction at which a request without an answer has stopped. */
  readonly deadEnd?: Reaction | undefined;
  readonly silence?: Silence | undefined;
}

/** The reactions without which the violation cannot be understood, the strongest first. */
const PROOFS: Readonly<Record<string, Rule>> = {
  'the broken clause': ({ focus }) => [focus.clause],
  'the request without an answer, and where its effects end': ({ unanswered, silence }) => {
    const last = silence?.last;
    // The last loss of a message says more than the first.
    const ends = unanswered?.ends().filter((end) => end?.cause !== 'loss' || last?.cause !== 'loss') ?? [];
    return [unanswered?.request, last, ...ends];
  },
  // A node that answers from its state adds nothing to the last step, which shows the request and the answer.
  'where the violation shows': ({ focus: { culprit, request }, subject }) =>
    request === undefined || (subject.isOwnLab && culprit && (culprit !== request || changesState(culprit)))
      ? [culprit, request]
      : [],
  'the requests that the check names': ({ proofs }) => proofs,
  'the calls whose values the check mentions': ({ earlier, subject, focus: { found, missed } }) => {
    const calls = earlier.filter((each) => each.cause === 'request' && !requestIn(each).isRead);
    const callWith = (value: string): Found => [calls.find((each) => textsIn(requestIn(each)).includes(value))];
    // Without a difference in the values, their number or order is wrong.
    const lists = missed.length + found.length > 0 ? [missed, found] : [subject.values?.expected ?? []];
    return lists.flatMap((values) => [...new Set(values.flatMap(callWith))].filter(Boolean).slice(-2));
  },
  'the answer that has promised the expected value': ({ past, unanswered, focus: { missed, topic } }) => {
    const isPromise = (each: Reaction): boolean =>
      textsIn(each.end?.data).some((value) => missed.includes(value)) &&
      topic.slice(0, 1).every((value) => textsIn(requestIn(each)).includes(value));
    return unanswered === undefined ? [past.find(isPromise)?.answer?.by] : [];
  },
  'the clients that wait': ({ earlier, run }) =>
    run.verdict === 'stuck' ? earlier.filter(({ cause, end }) => cause === 'request' && !end).slice(0, 2) : [],
};

/** What has led to those reactions, the strongest first. */
const CAUSES: Readonly<Record<string, Rule>> = {
  'the way to the end of a request without an answer': ({ unanswered }) =>
    unanswered?.pathTo(
      unanswered.ends().find((end) => end?.input !== undefined),
      NEAR_CAUSES,
    ) ?? [],
  'the message of an update that a node has received twice, as after a retry': ({ updates, earlier }) =>
    updates.flatMap(({ request }) => {
      const contents = eventsOfKind(request, 'send').map(contentOf);
      const copies = earlier.filter(
        ({ cause, input }) => cause === 'delivery' && input && contents.includes(contentOf(input.send)),
      );
      const firstOf = (again: Reaction) =>
        copies.findLast(({ node, index }) => node === again.node && index < again.index);
      return copies
        .filter(firstOf)
        .slice(0, 1)
        .flatMap((again) => [again, firstOf(again)]);
    }),
  'the sender of the message that has caused the wrong answer': ({ focus: { request, culprit } }) =>
    request !== undefined && culprit?.cause === 'delivery' ? [culprit.input?.by] : [],
  'the last changes of the nodes': (search) => search.nodes.map((node) => search.lastChange(node)),
  'a call that a crashed node has answered like a write, without writing': (search, chosen) => {
    const calls = search.earlier.filter(({ cause, answer }) => cause === 'request' && answer !== undefined);
    const writes = (each: Reaction): boolean => eventsOfKind(each, 'write').length > 0;
    const answerOf = ({ end }: Reaction): string => textsIn(end?.data).join('\n');
    const acknowledgements = new Set(calls.filter(writes).map(answerOf));
    const isUnwritten = (each: Reaction): boolean =>
      each.answer!.by === each &&
      !writes(each) &&
      textsIn(requestIn(each)).length > 0 &&
      acknowledgements.has(answerOf(each));
    return search
      .faultsAround(chosen)
      .map(
        ({ restart }) =>
          restart &&
          calls.find((each) => each.node === restart.node && each.index < restart.index && isUnwritten(each)),
      );
  },
  'how far the updates have come': ({ updates, focus }) =>
    updates.flatMap((each) => [each.reach(focus.nodes), each.request.answer?.by]),
  'what has disturbed the updates': ({ updates }) => updates.flatMap((each) => each.disturbances()),
  'a message that the test has changed, or has let another one overtake': ({ onTopic, remarks }) => [
    onTopic.find((each) => each.input?.send.data.isReplaced),
    onTopic.find((each) => each.input?.send.data.isDelayed && remarks.get(each) === 'overtaken'),
  ],
  'a message out of order at the node that has caused the violation': (search) => {
    const [sender] = search.causesOf(search.focus.culprit);
    const disorder =
      sender && search.previous(sender, (each) => ['duplicate', 'overtaken'].includes(search.remarks.get(each)!));
    return disorder === undefined ? [] : [sender, disorder];
  },
  'the messages that have overtaken others': ({ all, remarks }, chosen) =>
    chosen.filter((late) => remarks.get(late) === 'overtaken').map((late) => all.find((each) => overtakes(each, late))),
  'the first copy of a message that has changed its receiver twice': ({ earlier }, chosen) =>
    chosen.map((again) => {
      const text = (each: Reaction) =>
        each.cause === 'delivery' && changesState(each) && each.input && textOnLink(each.input.send);
      return text(again) ? earlier.find((each) => each.index < again.index && text(each) === text(again)) : undefined;
    }),
  'a message sent before a write that a crash has hit': ({ past, onTopic }) => {
    const isEarly = (each: Reaction): boolean => onTopic.includes(each) && earlySend(each) !== undefined;
    const crash = past.find(({ cause, interrupted }) => cause === 'crash' && interrupted!.some(isEarly));
    return [crash?.interrupted!.findLast(isEarly), crash];
  },
  'losses on the way to the nodes': (search) => search.nodes.map((node) => search.lastLoss(node)),
  'the last inputs of the nodes': ({ starts }) => starts,
  'the senders of the inputs': ({ chains }) => chains.map(([sender]) => sender),
  'what a node did before its crash': (search, chosen) =>
    search.faultsAround(chosen).flatMap((fault) => (fault.cause === 'crash' ? [search.previous(fault)] : [])),
  'messages that disagree, such as the only vote against': (search, chosen) =>
    chosen.map((each) => search.previous(each, (other) => disagree(each, other))),
};

/** What helps to follow the story, if it has room. */
const CONTEXT: Readonly<Record<string, Rule>> = {
  'near causes': ({ chains }) => chains.flatMap((chain) => chain.slice(0, NEAR_CAUSES)),
  'losses on the way to other nodes': (search, chosen) => chosen.map(({ node }) => search.lastLoss(node)),
  'the senders of lost messages': (search, chosen) =>
    chosen.map((each) => (each.cause === 'loss' && each !== search.silence?.last ? each.input?.by : undefined)),
  'distant causes': ({ chains, updates }) => [...updates.map(({ request }) => request), ...chains.flat()],
  'the past of a short story': (search, chosen) =>
    chosen.length < SHORT_STORY ? chosen.map((each) => search.previous(each)) : [],
};

/** Whether two messages of one type arrive with different contents. */
function disagree({ cause, input }: Reaction, { input: other }: Reaction): boolean {
  if (cause !== 'delivery' || input === undefined || other === undefined) return false;
  return input.send.data.type === other.send.data.type && contentOf(input.send) !== contentOf(other.send);
}

function overtakes({ cause, node, input }: Reaction, late: Reaction): boolean {
  const [own, old] = [input?.send, late.input!.send];
  const isOnLink = cause === 'delivery' && node === late.node && own?.actor === old.actor;
  return isOnLink && own.index > old.index && contentOf(own) !== contentOf(old);
}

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

/** @param stepsMax the limit for a story whose proofs and faults need more than `STEPS_MAX` steps */
export function findEvidence(run: FailedRun, subject: Subject, all: readonly Reaction[], stepsMax: number): Evidence {
  const [focus, remarks] = [focusOf(run, subject, all), remarksOn(all)];
  const search = CauseSearch.of({ run, subject, all, focus, remarks });
  const chosen = new Set<Reaction>();
  const take = (rules: readonly Rule[], limit: number): void => {
    for (const rule of rules)
      for (const each of chosen.size < limit ? rule(search, [...chosen]) : [])
        if (each !== undefined && chosen.size < limit) chosen.add(each);
  };
  take(Object.values(PROOFS), STEPS_MAX - 1);
  const proofs = chosen.size;
  // Without the rules of a protocol, the story follows the messages back.
  const ofProtocols = subject.protocols.flatMap((protocol) => PROTOCOL_RULES[protocol]);
  take(subject.isOwnLab ? Object.values(CAUSES) : ofProtocols, STEPS_MAX - (subject.isOwnLab ? 1 : 2));
  const strong = chosen.size;
  take(subject.isOwnLab ? Object.values(CONTEXT) : [lastInputs], subject.isOwnLab ? STEPS_MAX - 1 : SHORT_STORY);
  const ranked = [...chosen];
  const faults = neededFaults(search, ranked).filter((each) => !chosen.has(each));
  // Faults take the place of the weakest causes. These stay in a report if it has room.
  const major = Math.max(proofs, Math.min(strong, STEPS_MAX - 1 - faults.length));
  const kept = [...ranked.slice(0, proofs), ...faults, ...ranked.slice(proofs)];
  const room = Math.min(stepsMax - 1, Math.max(STEPS_MAX - 1, faults.length + strong));
  const acting = new Set([...focus.nodes, ...ranked.slice(0, strong).map(({ node }) => node)]);
  const isAside = ({ cause, node, resumedAt }: Reaction): boolean =>
    subject.isOwnLab && cause === 'pause' && resumedAt !== undefined && !acting.has(node);
  const isDisorder = (each: Reaction): boolean => ['duplicate', 'overtaken'].includes(remarks.get(each)!);
  const needed = new Set([
    ...ranked.slice(0, proofs),
    ...kept.filter((each) => isDisorder(each) || (isFault(each) && !isAside(each))),
  ]);
  const byRank = kept.toSorted((left, right) => Number(isAside(left)) - Number(isAside(right)));
  const told = subject.isOwnLab ? withChanges(byRank, needed, room, search) : kept.slice(0, room);
  // Once the wrong call is known, a heartbeat that changes only the leader's bookkeeping explains nothing.
  const isIdle = ({ cause, input, changes }: Reaction): boolean =>
    cause === 'delivery' &&
    isHeartbeat(input?.send.data.type ?? '') &&
    [...changes.keys()].every((name) => subject.progressFields.has(name));
  const minor = [
    ...told.filter((each) => focus.clause && each !== focus.clause && !subject.isAboutHeartbeats && isIdle(each)),
    ...ranked.slice(major).filter((each) => !isFault(each) && !isDisorder(each)),
    ...faults.filter((each) => each.cause === 'heal' || isAside(each)),
  ];
  // A fault of the plan begins before the event that has its position.
  told.sort(
    (left, right) => left.index - right.index || left.events.length - right.events.length || left.at - right.at,
  );
  return {
    told,
    minor: new Set(minor),
    focus,
    remarks,
    deadEnd: search.unanswered?.deadEnd(),
    silence: search.silence,
  };
}

/**
 * The strongest reactions, and those that change the same fields between them. These take the place of the weakest.
 * @param needed is never left out
 */
function withChanges(
  ranked: readonly Reaction[],
  needed: ReadonlySet<Reaction>,
  room: number,
  search: CauseSearch,
): Reaction[] {
  const told = ranked.slice(0, room);
  for (;;) {
    const changes = changesBetween(told, search);
    const weakest = told.findLastIndex((each) => !needed.has(each) && each.changes.size === 0);
    if (told.length + changes.length <= room || weakest < 0) return [...told, ...changes].slice(0, room);
    told.splice(weakest, 1);
  }
}

/** Between each two steps, and after the last, the last change of each field that a step changes. The latest first. */
function changesBetween(told: readonly Reaction[], { all, nodes }: CauseSearch): Reaction[] {
  const fieldsOf = ({ node, changes }: Reaction): string[] => [...changes.keys()].map((name) => `${node}\n${name}`);
  const shown = new Set(told.flatMap(fieldsOf));
  const start = Math.min(...told.map(({ index }) => index));
  let open = new Set(shown);
  return all.toReversed().filter((each) => {
    if (told.includes(each)) open = new Set(shown);
    // The step of a crash tells the start after it.
    if (each.index < start || told.some((step) => step === each || step.restart === each)) return false;
    const actsLater = told.some((step) => step.node === each.node && step.index > each.index);
    return (actsLater || nodes.includes(each.node)) && fieldsOf(each).filter((field) => open.delete(field)).length > 0;
  });
}
