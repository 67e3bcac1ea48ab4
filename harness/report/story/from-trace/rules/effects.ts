/** Follows a request forward: the messages that it causes, and where these chains end. */
import { type Remark, textOnLink } from '../deliveries';
import { type Reaction, eventsOfKind } from '../reactions';
import { questionOf } from '../relays';

/** After `last`, a message that has arrived or is lost, the node that wants something sends nothing to the other. */
export interface Silence {
  readonly last: Reaction;
  readonly from: string;
  readonly to: string;
}

/** @param end the virtual time at which the run ends */
export function silenceAfter(last: Reaction, all: readonly Reaction[], end: number): Silence | undefined {
  if (last.input === undefined) return undefined;
  const { send, isPeriodic } = last.input;
  const question = questionOf(last.input);
  const isReply = question !== undefined;
  if (isReply && last.cause !== 'loss') return undefined;
  const [from, to] = isReply ? [last.node, send.actor] : [send.actor, last.node];
  const sends = all.flatMap((each) => eventsOfKind(each, 'send'));
  const own = sends.filter(({ actor, data }) => actor === from && data.to === to);
  const asked = question?.send ?? send;
  const isAnswered =
    !isReply &&
    last.cause !== 'loss' &&
    sends.some(({ actor, data, index }) => actor === to && data.to === from && index > last.index);
  if (isAnswered || own.some(({ index }) => index > asked.index)) return undefined;
  // The run may have ended before the next attempt was due.
  const isAttempt = (each: typeof send): boolean =>
    isPeriodic ? each.data.type === asked.data.type : textOnLink(each) === textOnLink(asked);
  const previous = own.findLast((each) => each.at < asked.at && isAttempt(each)) ?? asked;
  return end - asked.at > 2 * (asked.at - previous.at) ? { last, from, to } : undefined;
}

export function kindOfArrival({ node, input }: Reaction): string {
  return `${node}\n${input?.send.data.type}`;
}

/** The kinds of arrivals after which a node has sent something at least once. */
export function repliedKinds(all: readonly Reaction[]): ReadonlySet<string> {
  const replying = all.filter((each) => each.cause === 'delivery' && eventsOfKind(each, 'send').length > 0);
  return new Set(replying.map(kindOfArrival));
}

export class RequestEffects {
  /** In the order of the run. A message that a timer sends again is an effect, too. */
  readonly reactions: readonly Reaction[];
  private readonly replied: ReadonlySet<string>;

  /** @param all the reactions that can be causes of the failure */
  constructor(
    readonly request: Reaction,
    private readonly all: readonly Reaction[],
    private readonly remarks: ReadonlyMap<Reaction, Remark>,
  ) {
    const [effects, texts] = [new Set<Reaction>(), new Set<string>()];
    for (const each of all) {
      const by = each.cause === 'apply' ? each.origin : each.input?.by;
      const isRetry = each.input?.by.cause === 'timer' && texts.has(textOnLink(each.input.send));
      if (each.serves !== request && !isRetry && !effects.has(by!)) continue;
      effects.add(each);
      for (const send of eventsOfKind(each, 'send')) texts.add(textOnLink(send));
    }
    this.reactions = [...effects];
    this.replied = repliedKinds(all);
  }

  /** The first message that is lost for good, and the first one that arrives after a newer one. */
  disturbances(): Reaction[] {
    const loss = this.reactions.find((each) => each.cause === 'loss' && this.remarks.get(each) !== 'routine');
    const overtaken = this.reactions.find((each) => this.remarks.get(each) === 'overtaken');
    return [loss, overtaken].filter((each) => each !== undefined);
  }

  /** Where the effects of a request without an answer end. */
  ends(): (Reaction | undefined)[] {
    return [...this.disturbances(), this.crash(), this.deadEnd()];
  }

  /** The first crash of a node that the request has reached, before the request ends. */
  private crash(): Reaction | undefined {
    const end = this.request.end?.index ?? Infinity;
    const hasReached = ({ node, index }: Reaction): boolean =>
      this.reactions.some((each) => each.node === node && each.index < index && each.cause !== 'loss');
    return this.all.find((each) => each.cause === 'crash' && each.index < end && hasReached(each));
  }

  /** A last message after which its receiver sends nothing, at the farthest node from the request that has one. */
  deadEnd(): Reaction | undefined {
    const arrivals = this.reactions.filter(({ cause }) => cause === 'delivery');
    const nodes = [...new Set(arrivals.map(({ node }) => node))];
    const silent = arrivals.filter((each) => eventsOfKind(each, 'send', 'raft').length === 0);
    // A node that has never replied to such a message may be right to ignore it.
    const unusual = silent.filter((each) => this.replied.has(kindOfArrival(each)));
    return (unusual.length > 0 ? unusual : silent)
      .sort((left, right) => nodes.indexOf(left.node) - nodes.indexOf(right.node))
      .at(-1);
  }

  /** The last `length` effects that lead to one of them, the nearest first. */
  pathTo(effect: Reaction | undefined, length: number): Reaction[] {
    const by = effect?.cause === 'request' ? undefined : effect?.input?.by;
    return length > 0 && by !== undefined && this.reactions.includes(by) ? [by, ...this.pathTo(by, length - 1)] : [];
  }
}
