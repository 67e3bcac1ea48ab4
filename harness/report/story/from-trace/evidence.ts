/** Selects the reactions that a story tells, by the rules of its level. */
import { STEPS_MAX } from '#harness/report/story/story';
import { isHeartbeat } from '#harness/trace/vocabulary';

import { type Remark, remarksOn, textOnLink } from './deliveries';
import { type Focus, focusOf } from './focus';
import type { RuleSet, Stage } from './levels';
import { type Reaction, eventsOfKind, isFault } from './reactions';
import { CauseSearch, type Rules, hasSameEffect } from './rules/cause-search';
import { INPUTS, LEADERS, LOG, RAFT, STORE } from './rules/database';
import type { Silence } from './rules/effects';
import { isBesideStory, nearestFaults, neededFaults } from './rules/faults';
import { GROUPS, GROUP_CONTEXT, REPLICAS, STANDSTILL } from './rules/groups';
import { EXPECTATIONS, MESSAGES, MESSAGE_CONTEXT } from './rules/messages';
import { PROOFS } from './rules/proofs';
import { trailOf } from './rules/value-trail';
import { REPETITIONS, VALUES, WRITERS } from './rules/values';
import { findDeadEnds, findLastWord, findSilence } from './rules/waits';
import type { FailedRun, Subject } from './subject';

const RULES: Readonly<Record<RuleSet, Rules>> = {
  violation: PROOFS,
  values: VALUES,
  writers: WRITERS,
  repetitions: REPETITIONS,
  store: STORE,
  raft: RAFT,
  log: LOG,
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
  /** The arrivals after which a node should have sent something. */
  readonly deadEnds?: readonly Reaction[];
  readonly silence?: Silence | undefined;
  /** The last step of a node that waits, if the node has not sent anything since. */
  readonly lastWord?: Reaction | undefined;
  /** Whether the story follows a value that no description shows, so that a step can change it invisibly. */
  readonly hidesValues?: boolean;
  /** The arrival of the lost value, if it has had no effect. */
  readonly ignored?: Reaction | undefined;
}

/** The reactions that the rules have found, each list the strongest first. */
interface Findings {
  readonly proofs: readonly Reaction[];
  readonly causes: readonly Reaction[];
  readonly context: readonly Reaction[];
  /** The faults that these steps need, and those that have no visible part in them. */
  readonly faults: readonly Reaction[];
  readonly otherFaults: readonly Reaction[];
}

/** @param stepsMax the limit for a story whose proofs and faults need more than `STEPS_MAX` steps */
export function findEvidence(run: FailedRun, subject: Subject, all: readonly Reaction[], stepsMax: number): Evidence {
  const [focus, remarks] = [focusOf(run, subject, all), remarksOn(all)];
  const search = CauseSearch.of({ run, subject, all, focus, remarks });
  const silence = findSilence(search);
  const findings = applyRules(search, silence);
  const { proofs, causes, context, faults, otherFaults } = findings;

  // Faults take the place of the weakest causes. These stay in a report if it has room.
  const ranked = [...proofs, ...faults, ...causes, ...context];
  const room = Math.min(stepsMax - 1, Math.max(STEPS_MAX - 1, ranked.length - context.length));
  const needed = new Set([...proofs, ...ranked.filter((each) => isFault(each) || isDisorder(each, search))]);
  ranked.push(...otherFaults);
  const trail = subject.values && trailOf(search);
  const fillsGaps = subject.level.tellsEveryChange === true && trail?.isVisible !== true;
  const told = fillsGaps ? withChanges(ranked, needed, room, search) : ranked.slice(0, room);
  // A fault of the plan begins before the event that has its position.
  told.sort(
    (left, right) => left.index - right.index || left.events.length - right.events.length || left.at - right.at,
  );

  // If a step has lost the value, a remark about silence would point to correct code.
  const isLossTold = told.some((step) => trail?.isLossIn(step));
  const waits = isLossTold ? {} : { deadEnds: findDeadEnds(search), silence, lastWord: findLastWord(told, search) };
  const values = { hidesValues: trail?.isFound === true && !trail.showsValues, ignored: trail?.ignored };
  return { told, minor: minorSteps(findings, search), focus, remarks, ...waits, ...values };
}

function applyRules(search: CauseSearch, silence: Silence | undefined): Findings {
  const chosen: Reaction[] = [];
  const isNew = (found: Reaction): boolean => !chosen.some((step) => tellsToo(step, found));
  const take = ({ rules, stepsMax }: Stage): Reaction[] => {
    const start = chosen.length;
    for (const rule of rules.flatMap((name) => Object.values(RULES[name])))
      for (const each of chosen.length < stepsMax ? rule(search, [...chosen], silence) : [])
        if (each !== undefined && chosen.length < stepsMax && isNew(each)) chosen.push(each);
    return chosen.slice(start);
  };
  const { level } = search.subject;
  const [proofs, causes, context] = [take(level.proofs), take(level.causes), take(level.context)];

  const all = neededFaults(search, chosen).filter(isNew);
  const steps = [...proofs, ...causes];
  const related = all.filter((each) => !isBesideStory(each, steps, search));
  const faults = level.faultsMax === undefined ? related : nearestFaults(related, steps, level.faultsMax);
  // Any other unrelated fault would only distract, but a pause may explain a delay.
  const otherFaults = all.filter((each) => !related.includes(each) && each.cause === 'pause');
  return { proofs, causes, context, faults, otherFaults };
}

/** A step stands for the same entry at other members, for the loss of its request, and for equal losses. */
function tellsToo(step: Reaction, other: Reaction): boolean {
  const [lost, otherLost] = [step, other].map(
    ({ cause, input }) => cause === 'loss' && input && textOnLink(input.send),
  );
  return hasSameEffect(step, other) || step.loss === other || (Boolean(lost) && lost === otherLost);
}

/** The steps that a short screen leaves out. A screen would cut the earliest steps instead, which may be proofs. */
function minorSteps(findings: Findings, search: CauseSearch): Set<Reaction> {
  const { proofs, causes, context, faults, otherFaults } = findings;
  const isLossOfStep = ({ cause, input }: Reaction): boolean =>
    cause === 'loss' && [...proofs, ...causes].some((step) => step === input?.by);
  // The most important steps come first. A step that is listed twice keeps its first place.
  const ranking = new Set([
    ...proofs,
    ...causes.filter(({ cause }) => cause === 'crash'),
    ...faults,
    ...causes.filter((each) => isFault(each) || isDisorder(each, search)),
    ...causes,
    ...context.filter((each) => isLossOfStep(each) || isDisorder(each, search)),
  ]);
  const major = [...ranking].filter((each) => !addsNothing(each, faults, search)).slice(0, STEPS_MAX - 1);
  const all = [...proofs, ...causes, ...context, ...faults, ...otherFaults];
  return new Set(all.filter((each) => !major.includes(each)));
}

/** Whether a step is minor even if the screen has room for it. */
function addsNothing(step: Reaction, faults: readonly Reaction[], { focus, subject }: CauseSearch): boolean {
  if (step.cause === 'heal') return true;

  // A crash without a restart already says that the node stays down.
  if (step.cause === 'fault' && step.planned === undefined && subject.level.tellsTimes) {
    const finalCrashes = faults.filter(({ cause, restart }) => cause === 'crash' && restart === undefined);
    return finalCrashes.some(({ node, at }) => node === step.node && at === step.at);
  }

  if (focus.clause === undefined || step === focus.clause) return false;

  // Once the wrong call is known, a slow disk explains nothing. Nor does a request whose write a crash has undone.
  const undoes = (crash: Reaction): boolean =>
    crash.interrupted?.includes(step) === true && eventsOfKind(crash, 'crash')[0]?.data.inFlightSurvived === 0;
  if (step.planned?.kind === 'slow disk' || (step.end?.data.outcome === 'unknown' && faults.some(undoes))) return true;

  // Nor does a heartbeat that changes only the leader's bookkeeping.
  if (subject.isAboutHeartbeats) return false;
  const receivesHeartbeat = step.cause === 'delivery' && isHeartbeat(step.input?.send.data.type ?? '');
  return receivesHeartbeat && [...step.changes.keys()].every((name) => subject.progressFields.has(name));
}

function isDisorder(reaction: Reaction, { remarks }: CauseSearch): boolean {
  return ['duplicate', 'overtaken'].includes(remarks.get(reaction)!);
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
