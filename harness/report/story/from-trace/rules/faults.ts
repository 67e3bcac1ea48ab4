/** Finds the faults that a story needs. Some leave no event in the trace, so they are taken from the run's plan. */
import type { ReportFault } from '#harness/report/report-data';
import { ofKind } from '#harness/trace/trace';

import type { CauseSearch } from './cause-search';
import type { FailedRun } from '../subject';
import { isRepeatedBy } from '../deliveries';
import { questionOf } from '../relays';
import { valuesOf } from '../focus';
import { type Reaction, changesState, eventsOfKind } from '../reactions';

const PARTITIONS: ReadonlySet<string> = new Set(['partition', 'asymmetric partition']);
/** The other kinds without events. A lost, repeated or reordered message is told by itself. */
const SILENT: ReadonlySet<string> = new Set(['clock', 'stall', 'slow store', 'slow disk', 'disk error']);

/** Of each sort of faults, a story has at most this many: the last ones. */
const FAULTS_MAX = 2;

/** @param chosen the other reactions of the story */
export function neededFaults(search: CauseSearch, chosen: readonly Reaction[]): Reaction[] {
  const { run, past, focus } = search;
  const end = (run.events[focus.end] ?? run.events.at(-1))?.at ?? 0;
  // The trace may have nothing of a call but its broken clause, as in the padding. No fault has a part in that step.
  const traced = chosen.filter(({ events }) => events.length !== 1 || events[0]!.kind !== 'clause');
  const start = Math.min(end, ...traced.map(({ at }) => at));
  const begun = run.faults.filter(({ fromMicros }) => fromMicros <= end).sort((a, b) => a.fromMicros - b.fromMicros);
  const cuts = ofKind(run.events, 'drop').filter(({ data }) => data.why === 'cut');
  const hasCut = (fault: ReportFault): boolean => {
    const first = cuts.find(({ at }) => at >= fault.fromMicros);
    return fault.others === undefined || (first !== undefined && first.at <= endOf(fault, run));
  };
  const partitions = begun.filter((fault) => PARTITIONS.has(fault.kind) && fault.actors.length > 0 && hasCut(fault));
  // An earlier partition may have left the state with which the story begins.
  const isOfStory = (fault: ReportFault): boolean => endOf(fault, run) > start || fault === partitions.at(-1);
  const notes = past.filter(({ cause }) => cause === 'fault');
  const hasNote = ({ fromMicros }: ReportFault): boolean => notes.some(({ at }) => at === fromMicros);
  const told = partitions.filter((fault) => isOfStory(fault) && !hasNote(fault)).slice(-FAULTS_MAX);
  const others = begun.filter((fault) => SILENT.has(fault.kind) && isOfStory(fault)).slice(-FAULTS_MAX);
  const lastStep = Math.max(...chosen.map(({ at }) => at), focus.request?.at ?? 0);
  const healed = told.slice(-1).filter((fault) => endOf(fault, run) > start && endOf(fault, run) <= lastStep);
  const held = notes.find((each) => eventsOfKind(each, 'fault')[0]!.data.heldMs !== undefined);
  // A fault of the files often shows only much later, after a crash or two.
  const isRecent = (note: Reaction, i: number): boolean =>
    note.index > Math.min(...chosen.map(({ index }) => index)) || i === 0 || !search.subject.isScripted;
  // A dropped reply may not name the key, and may be sent again. It is still the fault that the test is about.
  const drops = [...search.onTopic, ...search.earlier].filter((each) => eventsOfKind(each, 'drop')[0]?.data.byTest);
  const isMissed = (drop: Reaction): boolean => focus.missed.some((value) => valuesOf(drop).has(value));
  const retried = search.all.find((each) => causesRetry(each, chosen));
  const dropped = chosen.some(({ cause }) => cause === 'loss')
    ? undefined
    : (retried ?? drops.find(isMissed) ?? drops[0]);
  return [
    ...search.faultsAround(chosen),
    ...[...told, ...others].map((fault) => planned('fault', fault, fault.fromMicros, run)),
    ...[...new Set([held, ...notes.filter(isRecent), dropped])]
      .filter((each) => each !== undefined)
      .slice(0, FAULTS_MAX),
    // A story with times tells the end of a partition together with its beginning.
    ...(search.subject.level.tellsTimes ? [] : healed).map((fault) => planned('heal', fault, endOf(fault, run), run)),
  ];
}

/** The first `count` faults. Those that hit a node of the steps come before the others. */
export function nearestFaults(faults: readonly Reaction[], steps: readonly Reaction[], count: number): Reaction[] {
  const nodes = new Set(steps.map(({ node }) => node));
  const near = faults.filter(({ node, planned: plan }) => (plan?.actors ?? [node]).some((actor) => nodes.has(actor)));
  return [...new Set([...near, ...faults])].slice(0, count);
}

/** Whether a reaction is the loss of a reply, after which a step handles the same input again. */
function causesRetry({ cause, input }: Reaction, steps: readonly Reaction[]): boolean {
  if (cause !== 'loss' || input === undefined || questionOf(input) === undefined) return false;
  const { by } = input;
  const isRetry = (step: Reaction): boolean =>
    isRepeatedBy(by, step) || (by.serves !== undefined && step.serves === by.serves && step.index > by.index);
  return (steps.includes(by) || changesState(by)) && steps.some(isRetry);
}

/** Whether a fault has no visible part in these steps. Raft hides most faults from the code above it. */
export function isBesideStory(fault: Reaction, steps: readonly Reaction[], { run, focus }: CauseSearch): boolean {
  const { cause, node, index, resumedAt, planned: plan } = fault;
  const own = steps.filter((step) => step.node === node);
  const isInvolved = focus.nodes.includes(node) || own.length > 0;
  if (cause === 'pause') return resumedAt !== undefined && !isInvolved;
  if (steps.every(({ group }) => group === undefined)) return false;
  if (plan !== undefined) return !steps.some(({ at }) => at >= plan.fromMicros && at <= endOf(plan, run));
  if (cause === 'loss') return !causesRetry(fault, steps);
  // The step in which a node restores its own snapshot tells that its group has crashed.
  const isTold = steps.some(
    (step) =>
      step.cause === 'restore' && step.origin?.node === step.node && step.group === fault.group && step.index > index,
  );
  // What a member has applied is safe at the others.
  const isMissed =
    focus.nodes.includes(node) ||
    own.some((step) => step.cause !== 'lead' && (step.index > index || step.cause !== 'apply'));
  return !isMissed || (cause === 'crash' && isTold);
}

function endOf({ fromMicros, toMicros }: ReportFault, { events }: FailedRun): number {
  return Math.min(
    toMicros ?? Infinity,
    events.find(({ kind, at }) => kind === 'heal' && at >= fromMicros)?.at ?? Infinity,
  );
}

function planned(cause: 'fault' | 'heal', fault: ReportFault, at: number, run: FailedRun): Reaction {
  const { events } = run;
  // A test starts a fault after the call that has returned at the same moment.
  const index = events.findIndex((event) => event.at > at || (event.at === at && event.kind === 'invoke'));
  const place = { index: index < 0 ? events.length - 1 : index, at, node: fault.actors[0] ?? '' };
  const end = endOf(fault, run);
  return {
    cause,
    ...place,
    ...(end < events.at(-1)!.at && { resumedAt: end }),
    events: [],
    changes: new Map(),
    before: new Map(),
    planned: fault,
  };
}
