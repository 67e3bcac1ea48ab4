/** Selects the reactions that a story tells. It follows calls forward and causes back, and knows no protocol. */
import type { FailedRun } from '#harness/report/story/failed-run';

import { CauseSearch, type Found } from './cause-search';
import type { Remark } from './deliveries';
import { CallEffects } from './effects';
import { type Focus, isCall } from './focus';
import { type Call, type Reaction, type Reactions, changesState } from './reactions';

/** The search follows this many messages before it looks for other evidence. It continues if steps are left. */
const NEAR_CAUSES = 2;

/** A story with fewer reactions also tells what their nodes did before. */
const SHORT_STORY = 3;

/** The kinds of evidence by their names, the strongest first. Each is asked after the earlier ones were chosen. */
type Evidence = Readonly<Record<string, (chosen: readonly Reaction[]) => Found>>;

export interface Causes {
  /** In the order in which they began. */
  readonly told: readonly Reaction[];
  /** See `CallEffects.deadEnd`. Only if a call has no answer. */
  readonly deadEnd: Reaction | undefined;
}

/** Selects at most `count` reactions. */
export function findCauses(
  run: FailedRun,
  { reactions, calls }: Reactions,
  focus: Focus,
  remarks: ReadonlyMap<Reaction, Remark>,
  count: number,
): Causes {
  const { call } = focus;
  const candidates = reactions.filter(({ index }) => index <= focus.end);
  const follow = (each: Call): CallEffects => new CallEffects(each, candidates, remarks);
  const whole = new CauseSearch(reactions, focus, remarks);
  const proofs = (run.subject?.requests ?? []).flatMap((name) => calls.find((each) => isCall(each, name)) ?? []);
  const unanswered = call !== undefined && call.answer === undefined ? follow(call) : undefined;
  const updates = call === undefined || unanswered ? [] : whole.updatesBefore(call, proofs, calls).map(follow);
  const disturbed = [unanswered ?? [], updates].flat().filter((each) => each.disturbances().length > 0);
  const search = new CauseSearch(reactions, focus, remarks, isOfPassedPhase(run, disturbed));
  const evidence = { ...ofUnanswered(unanswered), ...ofNodes(search, focus, { proofs, updates }) };
  const chosen = new Set<Reaction>();
  for (const find of Object.values(evidence))
    for (const reaction of find([...chosen])) if (reaction !== undefined && chosen.size < count) chosen.add(reaction);
  return { told: [...chosen].sort((left, right) => left.index - right.index), deadEnd: unanswered?.deadEnd() };
}

/**
 * If a fault has hit the calls that matter, that is a better explanation than what was over before these calls began
 * and before a check last passed.
 */
function isOfPassedPhase(
  { subject, events }: FailedRun,
  disturbed: readonly CallEffects[],
): (each: Reaction) => boolean {
  if (subject?.acceptedAtMicros === undefined || disturbed.length === 0) return () => false;
  const end = Math.min(subject.acceptedAtMicros, ...disturbed.map(({ call }) => call.invoke.at));
  const hasRecovered = ({ node, index }: Reaction): boolean =>
    events.some(
      ({ actor, kind, at }, i) => i > index && at <= end && actor === node && ['start', 'resume'].includes(kind),
    );
  return (each) => each.at < end && (!['crash', 'pause'].includes(each.cause) || hasRecovered(each));
}

/** Evidence from following a call without an answer forward. */
function ofUnanswered(effects: CallEffects | undefined): Evidence {
  if (effects === undefined) return {};
  const ends = [...effects.disturbances(), effects.crash(), effects.deadEnd()];
  return {
    'the request without an answer': () => [effects.call.request],
    'where its effects end': () => ends,
    'the way there': () => effects.pathTo(ends.find((end) => end?.input !== undefined)).slice(0, NEAR_CAUSES),
  };
}

/**
 * Evidence from following the state of the nodes back.
 * @param proofs the calls that the message of the failure names
 * @param updates the calls that a wrong answer should agree with
 */
function ofNodes(
  search: CauseSearch,
  { nodes, call, culprit }: Focus,
  { proofs, updates }: { readonly proofs: readonly Call[]; readonly updates: readonly CallEffects[] },
): Evidence {
  // A node that answers from its state adds nothing to the last step, which shows the request and the answer.
  const isPlainAnswer = culprit !== undefined && culprit === call?.request && !changesState(culprit);
  const ends = [isPlainAnswer ? undefined : culprit, ...nodes.slice(0, 2).map((node) => search.lastChange(node))];
  const inputs = nodes.slice(0, 2).flatMap((node) => [search.lastDisturbed(node), search.lastInput(node)]);
  const starts = [...new Set([...ends, ...inputs])];
  const chains = starts.map((start) => search.causesOf(start));
  const suspects = (chosen: readonly Reaction[]) => [...nodes, ...involved(chains.flat()), ...involved(chosen)];
  return {
    'where the violation shows': () => ends,
    'the calls that prove it': () => proofs.map(({ request }) => request),
    'how far the updates have come': () =>
      updates.flatMap(({ call: each }) => [search.effectOf(each), each.answer?.by]),
    'what has disturbed the updates': () => updates.flatMap((each) => each.disturbances()),
    'an overtaken message that the test has delayed': () => [search.lastDelayed()],
    'a message out of order at the node that has caused the violation': () =>
      search
        .causesOf(culprit)
        .slice(0, 1)
        .flatMap((sender) => {
          const disorder = search.disorderBefore(sender);
          return disorder === undefined ? [] : [sender, disorder];
        }),
    'the messages that have overtaken others': (chosen) => chosen.map((each) => search.overtakerOf(each)),
    'a message sent before a write that a crash has hit': () => search.interruptedWrites(),
    'losses on the way to the nodes': () => nodes.map((node) => search.lastLoss(node)),
    'the last inputs of the nodes': () => starts,
    'the last crash and pause, and the senders of the inputs': (chosen) => {
      const [crash, pause] = [search.lastFault('crash', suspects(chosen)), search.lastFault('pause', suspects(chosen))];
      return [crash, pause, ...chains.map(([sender]) => sender), crash && search.previous(crash)];
    },
    'crashes in which a sender may have forgotten something': (chosen) =>
      involved(chosen).map((node) => search.lastCrashOf(node)),
    'messages that disagree': (chosen) => chosen.flatMap((each) => search.dissent(each)),
    'the request with the wrong answer': () => [call?.request].filter((request) => request !== culprit),
    'near causes': () => chains.flatMap((chain) => chain.slice(0, NEAR_CAUSES)),
    'losses on the way to other nodes': (chosen) => involved(chosen).map((node) => search.lastLoss(node)),
    'the senders of lost messages': (chosen) =>
      chosen.map(({ cause, input }) => (cause === 'loss' ? input?.by : undefined)),
    'distant causes': () => [...updates.map((each) => each.call.request), ...chains.flat()],
    'the past of a short story': (chosen) =>
      chosen.length < SHORT_STORY ? chosen.map((each) => search.previous(each)) : [],
  };
}

function involved(reactions: Iterable<Reaction>): string[] {
  return [...reactions].flatMap(({ node, input }) => [node, input?.by?.node ?? node]);
}
