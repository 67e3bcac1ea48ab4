/** Selects the reactions that a story tells, by the rules of its level. */
import { STEPS_MAX } from '#harness/story/story';
import { isHeartbeat } from '#harness/trace/vocabulary';

import { type Remark, remarksOn } from './deliveries';
import type { FailedRun } from './failed-run';
import { type Focus, focusOf } from './focus';
import type { RuleSet, Stage } from './levels';
import { type Reaction, eventsOfKind, isFault } from './reactions';
import { CauseSearch, type Rules, hasSameEffect } from './rules/cause-search';
import { INPUTS, LEADERS, RAFT, STORE } from './rules/database';
import type { Silence } from './rules/effects';
import { isBesideStory, neededFaults } from './rules/faults';
import { GROUPS, GROUP_CONTEXT, REPLICAS, STANDSTILL } from './rules/groups';
import { EXPECTATIONS, MESSAGES, MESSAGE_CONTEXT } from './rules/messages';
import { PROOFS } from './rules/proofs';
import { REPETITIONS, VALUES, WRITERS } from './rules/values';
import type { Subject } from './subject';

const RULES: Readonly<Record<RuleSet, Rules>> = {
  violation: PROOFS,
  values: VALUES,
  writers: WRITERS,
  repetitions: REPETITIONS,
  store: STORE,
  raft: RAFT,
  leaders: LEADERS,
  inputs: INPUTS,
  expectations: EXPECTATIONS,
  messages: MESSAGES,
  'more messages': MESSAGE_CONTEXT,
  replicas: REPLICAS,
  standstill: STANDSTILL,
  groups: GROUPS,
  'more commands': GROUP_CONTEXT,
};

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
  /** The last step of a node that waits, if the node has not sent anything since. */
  readonly lastWord?: Reaction | undefined;
}

/** @param stepsMax the limit for a story whose proofs and faults need more than `STEPS_MAX` steps */
export function findEvidence(run: FailedRun, subject: Subject, all: readonly Reaction[], stepsMax: number): Evidence {
  const [focus, remarks] = [focusOf(run, subject, all), remarksOn(all)];
  const search = CauseSearch.of({ run, subject, all, focus, remarks });
  const ranked: Reaction[] = [];
  // The step of a request tells the loss of its message.
  const isNew = (found: Reaction): boolean => !ranked.some((each) => hasSameEffect(each, found) || each.loss === found);
  const take = ({ rules, stepsMax: limit }: Stage): number => {
    for (const rule of rules.flatMap((name) => Object.values(RULES[name])))
      for (const each of ranked.length < limit ? rule(search, [...ranked]) : [])
        if (each !== undefined && ranked.length < limit && isNew(each)) ranked.push(each);
    return ranked.length;
  };
  const { level } = subject;
  const [proofs, strong] = [take(level.proofs), take(level.causes)];
  take(level.context);
  const found = neededFaults(search, ranked);
  const aside = found.filter((each) => isNew(each) && isBesideStory(each, ranked.slice(0, strong), search));
  const faults = found.filter((each) => isNew(each) && !aside.includes(each));
  // Faults take the place of the weakest causes. These stay in a report if it has room.
  const major = Math.max(proofs, Math.min(strong, STEPS_MAX - 1 - faults.length));
  const byRank = [
    ...ranked.slice(0, proofs),
    ...faults,
    ...ranked.slice(proofs),
    ...aside.filter(({ cause }) => cause !== 'loss'),
  ];
  const room = Math.min(stepsMax - 1, Math.max(STEPS_MAX - 1, faults.length + strong));
  const isDisorder = (each: Reaction): boolean => ['duplicate', 'overtaken'].includes(remarks.get(each)!);
  const needed = new Set([
    ...ranked.slice(0, proofs),
    ...[...ranked, ...faults].filter((each) => isDisorder(each) || isFault(each)),
  ]);
  const told = level.tellsEveryChange ? withChanges(byRank, needed, room, search) : byRank.slice(0, room);
  // Once the wrong call is known, a heartbeat that changes only the leader's bookkeeping explains nothing.
  const isIdle = ({ cause, input, changes }: Reaction): boolean =>
    cause === 'delivery' &&
    isHeartbeat(input?.send.data.type ?? '') &&
    [...changes.keys()].every((name) => subject.progressFields.has(name));
  const isLossOfStep = ({ cause, input }: Reaction): boolean =>
    cause === 'loss' && ranked.slice(0, strong).includes(input!.by);
  const minor = [
    ...told.filter((each) => focus.clause && each !== focus.clause && !subject.isAboutHeartbeats && isIdle(each)),
    ...ranked.slice(major, strong).filter((each) => !isFault(each) && !isDisorder(each)),
    ...ranked.slice(strong).filter((each) => !isDisorder(each) && !found.includes(each) && !isLossOfStep(each)),
    // A short screen keeps faults rather than other steps, but it must not lose a proof.
    ...faults.filter((each, i) => each.cause === 'heal' || proofs + i >= STEPS_MAX - 1),
    ...aside,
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
    deadEnd: search.deadEnd,
    silence: search.silence,
    lastWord: lastWordIn(told, search),
  };
}

function lastWordIn(told: readonly Reaction[], search: CauseSearch): Reaction | undefined {
  const { waiting, earlier } = search;
  const step = told.findLast((each) => each.node === waiting && (!isFault(each) || each.restart !== undefined));
  const sender = earlier.find((each) => each.node === waiting && eventsOfKind(each, 'send').length > 0);
  const isLast = step !== undefined && sender !== undefined && sender.index <= step.index && step.group === undefined;
  return isLast && search.isOver(step.restart ?? step) ? step : undefined;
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
