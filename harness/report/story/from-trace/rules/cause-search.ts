/** Questions about the past of a failure. The rules of evidence are made from them. */
import type { Remark } from '../deliveries';
import { RequestEffects, type Silence } from './effects';
import { type Focus, isRequest, isRoutine, valuesOf } from '../focus';
import { type Reaction, changesState, eventsOfKind, isFault } from '../reactions';
import type { FailedRun, Subject } from '../subject';

export type Found = readonly (Reaction | undefined)[];

/**
 * Finds one kind of evidence, the most important first.
 * @param chosen what earlier rules have found
 * @param silence the result of `findSilence` for this search
 */
export type Rule = (search: CauseSearch, chosen: readonly Reaction[], silence: Silence | undefined) => Found;

/** Rules by what they find, the strongest first. */
export type Rules = Readonly<Record<string, Rule>>;

/** A story with fewer steps gets some context, even if no rule finds it important. */
export const SHORT_STORY = 3;

/** Applies each filter that leaves something. */
export function narrowed<Item>(items: readonly Item[], ...filters: readonly ((item: Item) => boolean)[]): Item[] {
  return filters.reduce((left, isWanted) => (left.some(isWanted) ? left.filter(isWanted) : left), [...items]);
}

/** Whether two reactions apply the same entry, and change the replicated state in the same way. */
export function hasSameEffect(one: Reaction, other: Reaction): boolean {
  if (one.entry === undefined || one.entry !== other.entry) return one === other;
  return [...one.replicated!, ...other.replicated!].every((name) => one.changes.get(name) === other.changes.get(name));
}

/** No story has room for a longer chain of causes. */
export const CHAIN_MAX = 8;

type Givens = Pick<CauseSearch, 'run' | 'subject' | 'all' | 'focus' | 'remarks'>;

export class CauseSearch {
  readonly run: FailedRun;
  readonly subject: Subject;
  readonly focus: Focus;
  /** The reactions that can be causes, in the order of the run. */
  readonly all: readonly Reaction[];
  /** The same without the culprit and the wrong request, the latest first. */
  readonly earlier: readonly Reaction[];
  /** Those of them that are not routine. */
  readonly past: readonly Reaction[];
  /** Those of them that have the first value of the topic. All of them if there is no topic. */
  readonly onTopic: readonly Reaction[];
  readonly remarks: ReadonlyMap<Reaction, Remark>;
  /** The first nodes of the focus. */
  readonly nodes: readonly string[];
  /** The requests that the check names. */
  readonly proofs: readonly Reaction[];
  readonly unanswered: RequestEffects | undefined;
  /** The updates that a wrong answer should agree with: the last one answered before, and one that the check names. */
  readonly updates: readonly RequestEffects[];

  /**
   * If a fault has hit the requests that matter, that is a better explanation than what was over before they began and
   * before a check last passed. The search then leaves out that phase.
   */
  static of(givens: Givens): CauseSearch {
    const whole = new CauseSearch(givens, 0);
    const disturbed = [whole.unanswered ?? [], whole.updates].flat().filter((each) => each.disturbances().length > 0);
    const starts = disturbed.map(({ request }) => request.events[0]!.at);
    return starts.length === 0
      ? whole
      : new CauseSearch(givens, Math.min(whole.subject.acceptedAtMicros ?? 0, ...starts));
  }

  private constructor({ run, subject, all, focus, remarks }: Givens, since: number) {
    [this.run, this.subject, this.focus, this.remarks] = [run, subject, focus, remarks];
    const { end, topic, culprit, request, nodes } = focus;
    const lastsUntil = (each: Reaction): number =>
      each.cause === 'crash' || each.cause === 'pause' ? (each.restart?.at ?? each.resumedAt ?? Infinity) : each.at;
    this.all = all.filter(({ index, events }) => (events[0]?.index ?? index) <= end);
    this.earlier = this.all.filter((each) => each !== culprit && each !== request).reverse();
    this.past = this.earlier.filter((each) => this.isNews(each) && lastsUntil(each) >= since);
    this.onTopic = this.past.filter((each) => topic.length === 0 || valuesOf(each).has(topic[0]!));
    this.nodes = nodes.slice(0, 2);
    this.proofs = (subject.requests ?? []).flatMap((name) => all.find((each) => isRequest(each, name)) ?? []);
    const follow = (each: Reaction): RequestEffects => new RequestEffects(each, this.all, remarks);
    this.unanswered =
      request !== undefined && request.answer === undefined && subject.level.opensRequests
        ? follow(request)
        : undefined;
    const isBefore = (each: Reaction): boolean =>
      each.answer !== undefined && (each.end?.index ?? Infinity) < request!.events[0]!.index;
    const updates = request?.answer && [
      this.onTopic.find(isBefore),
      this.proofs.findLast((each) => this.onTopic.includes(each)),
    ];
    this.updates = [...new Set(updates)].filter((each) => each !== undefined).map(follow);
  }

  private isNews(reaction: Reaction): boolean {
    const { cause, answer } = reaction;
    if (cause === 'start') return false;
    // In a scripted test, a change without a call is what the test prepares.
    if (cause === 'timer')
      return this.subject.isScripted ? eventsOfKind(reaction, 'write').length > 0 : changesState(reaction);
    if (cause === 'request')
      return changesState(reaction) || answer?.by !== reaction || eventsOfKind(reaction, 'send').length > 2;
    return this.remarks.get(reaction) !== 'routine' && !isRoutine(reaction, this.subject);
  }

  /** Whether a node would have repeated this by now, because it lies before the last quarter of the wait. */
  isOver({ at }: Reaction): boolean {
    const [start, end] = [this.unanswered?.request.at ?? 0, this.run.events.at(-1)!.at];
    return at < end - (end - start) / 4;
  }

  groupOf(node: string): string | undefined {
    return this.all.find((each) => each.node === node)?.group;
  }

  /**
   * Every member applies each entry, and again after a restart. This keeps one of these reactions: that of the node
   * whose state is wrong if it has another effect than the proposer's, and otherwise the one that replies.
   */
  oncePerEntry(reactions: readonly Reaction[]): Reaction[] {
    const copies = new Map<unknown, Reaction[]>();
    for (const each of reactions) copies.set(each.entry ?? each, [...(copies.get(each.entry ?? each) ?? []), each]);
    return [...copies.values()].flatMap((alike) => {
      const own = alike.findLast(({ node }) => node === this.nodes[0]);
      const [first] = narrowed(
        alike,
        (each) => eventsOfKind(each, 'send').length > 0,
        ({ node }) => node === own?.node,
      );
      return own === undefined || hasSameEffect(own, first!) ? first! : [first!, own];
    });
  }

  private actsOf(node: string): Reaction[] {
    return this.onTopic.filter((each) => each.node === node && !isFault(each));
  }

  /** The reactions from which causes are followed back: the last change, disturbed input and input of the nodes. */
  get starts(): Found {
    const { culprit, request, source = culprit } = this.focus;
    // An input may have changed variables that the run does not show, or have been ignored.
    const inputs = this.nodes.flatMap((node) => [
      this.actsOf(node).find((each) => this.remarks.has(each)),
      this.actsOf(node)[0],
    ]);
    const changes = this.nodes.map((node) => this.lastChange(node));
    return [...new Set([source === request ? undefined : source, ...changes, ...inputs])];
  }

  get chains(): Reaction[][] {
    return this.starts.map((start) => this.causesOf(start));
  }

  /** The last change of the node's state, preferably to the value that the check has found. */
  lastChange(node: string): Reaction | undefined {
    const changes = this.actsOf(node).filter(changesState);
    return changes.find((each) => this.focus.found.some((value) => valuesOf(each).has(value))) ?? changes[0];
  }

  /** The losses of messages to the node, the latest first. */
  lossesTo(node: string): Reaction[] {
    return this.onTopic.filter((each) => each.cause === 'loss' && each.node === node && each.input !== undefined);
  }

  /** The last crash and pause of the nodes that take part, preferably between their steps, or else of any node. */
  faultsAround(chosen: readonly Reaction[]): Reaction[] {
    const nodes = new Set([...this.focus.nodes, ...chosen.flatMap(({ node, input }) => [node, input?.by.node])]);
    return ['crash', 'pause'].flatMap((cause) => {
      const faults = this.past.filter((each) => each.cause === cause);
      const isBetweenSteps = (fault: Reaction): boolean => {
        const steps = chosen.filter((step) => step.node === fault.node && !isFault(step));
        // The violation is the last step of its nodes.
        const isBeforeStep = this.focus.nodes.includes(fault.node) || steps.some(({ index }) => index > fault.index);
        return isBeforeStep && steps.some(({ index }) => index < fault.index);
      };
      const own = [...nodes].flatMap((name) =>
        narrowed(
          faults.filter(({ node }) => node === name),
          isBetweenSteps,
        ).slice(0, 1),
      );
      // A node that is still down or paused is the reason why others act.
      const lasting = faults.filter(({ restart, resumedAt }) => (restart ?? resumedAt) === undefined);
      return [...new Set([...own, ...lasting, ...(own.length > 0 ? [] : faults.slice(0, 1))])].slice(0, 2);
    });
  }

  /** What a node has done last before a reaction. */
  previous({ node, index }: Reaction, isWanted: (each: Reaction) => boolean = () => true): Reaction | undefined {
    return this.actsOf(node).find((each) => each.index < index && isWanted(each));
  }

  /** The sender of a reaction's message, its sender, and so on. The cause of a timer is the node's previous act. */
  causesOf(reaction: Reaction | undefined): Reaction[] {
    const chain: Reaction[] = [];
    for (let each = reaction; each !== undefined && each.cause !== 'request' && chain.length < CHAIN_MAX;) {
      // A timer that only sends messages is shown by the steps of their receivers.
      const isRepetition = each.input?.isPeriodic === true && each.input.by.cause === 'timer';
      each = each.cause === 'timer' || each.cause === 'start' ? this.previous(each) : each.input?.by;
      if (each !== undefined && !isRepetition) chain.push(each);
    }
    return chain;
  }
}
