/** Questions about the past of a failure. Each finds one kind of evidence. */
import { eventsOfKind } from '#harness/report/story/episodes';

import type { Remark } from './deliveries';
import { type Focus, valuesOf } from './focus';
import { type Call, type Reaction, type Sent, changesState, contentOf, earlySend } from './reactions';

export type Found = readonly (Reaction | undefined)[];

export class CauseSearch {
  /** The reactions before the end of the focus that are not routine, the latest first. */
  private readonly past: readonly Reaction[];
  /** Those of them that have the first value of the topic. All of them if there is no topic. */
  private readonly onTopic: readonly Reaction[];

  constructor(
    private readonly all: readonly Reaction[],
    private readonly focus: Focus,
    private readonly remarks: ReadonlyMap<Reaction, Remark>,
    isLeftOut: (reaction: Reaction) => boolean = () => false,
  ) {
    const { end, topic, culprit } = focus;
    this.past = all
      .filter((each) => each.index <= end && each !== culprit && this.isNews(each) && !isLeftOut(each))
      .reverse();
    this.onTopic = this.past.filter((each) => topic.length === 0 || valuesOf(each).has(topic[0]!));
  }

  private isNews(reaction: Reaction): boolean {
    const { cause } = reaction;
    if (cause === 'start') return false;
    if (cause === 'timer') return changesState(reaction);
    if (cause === 'request')
      return changesState(reaction) || eventsOfKind(reaction, 'send').every(({ data }) => data.type !== 'response');
    return this.remarks.get(reaction) !== 'routine';
  }

  private actsOf(node: string): Reaction[] {
    return this.onTopic.filter((each) => each.node === node && !['loss', 'crash', 'pause'].includes(each.cause));
  }

  /** The last change of the node's state, preferably to the value that the check has found. */
  lastChange(node: string): Reaction | undefined {
    const changes = this.actsOf(node).filter(changesState);
    return changes.find((each) => this.focus.found.some((value) => valuesOf(each).has(value))) ?? changes[0];
  }

  /** The last input of the node. It may have changed variables that the run does not show, or have been ignored. */
  lastInput(node: string): Reaction | undefined {
    return this.actsOf(node)[0];
  }

  /** The last message that has reached the node twice, out of order or late. */
  lastDisturbed(node: string): Reaction | undefined {
    return this.actsOf(node).find((each) => this.remarks.has(each));
  }

  /** The last message that has reached the node of a reaction before it, and twice or out of order. */
  disorderBefore({ node, index }: Reaction): Reaction | undefined {
    const isOutOfOrder = (each: Reaction): boolean => ['duplicate', 'overtaken'].includes(this.remarks.get(each)!);
    return this.actsOf(node).find((each) => each.index < index && isOutOfOrder(each));
  }

  /** The last message that the test has delayed, and that has arrived after a newer one. */
  lastDelayed(): Reaction | undefined {
    return this.onTopic.find((each) => each.input?.send.data.isDelayed && this.remarks.get(each) === 'overtaken');
  }

  /** If a message was overtaken, the arrival of the first newer message on its link. */
  overtakerOf(late: Reaction): Reaction | undefined {
    if (this.remarks.get(late) !== 'overtaken') return undefined;
    const { send } = late.input!;
    const isNewer = (other: Sent['send']): boolean =>
      other.actor === send.actor && other.index > send.index && contentOf(other) !== contentOf(send);
    return this.all.find(
      ({ cause, node, input }) => cause === 'delivery' && node === late.node && input && isNewer(input.send),
    );
  }

  /** The last loss of a message to the node. */
  lastLoss(node: string): Reaction | undefined {
    return this.onTopic.find((each) => each.cause === 'loss' && each.node === node && each.input?.by !== undefined);
  }

  /** The last crash or pause of the first of the nodes that has one, or else of any node. */
  lastFault(cause: 'crash' | 'pause', nodes: readonly string[]): Reaction | undefined {
    const faults = this.past.filter((each) => each.cause === cause);
    return nodes.flatMap((name) => faults.filter(({ node }) => node === name))[0] ?? faults[0];
  }

  lastCrashOf(node: string): Reaction | undefined {
    return this.past.find((each) => each.cause === 'crash' && each.node === node);
  }

  /** The last reaction that has sent something while its write was in flight, and the crash that hit that write. */
  interruptedWrites(): Found {
    const isEarly = (each: Reaction): boolean => this.onTopic.includes(each) && earlySend(each) !== undefined;
    const crash = this.past.find(({ cause, interrupted }) => cause === 'crash' && interrupted.some(isEarly));
    return [crash?.interrupted.findLast(isEarly), crash];
  }

  /** What a node has done last before a reaction. */
  previous({ node, index }: Reaction): Reaction | undefined {
    return this.actsOf(node).find((each) => each.index < index);
  }

  /** The sender of a reaction's message, its sender, and so on. The cause of a timer is the node's previous act. */
  causesOf(reaction: Reaction | undefined): Reaction[] {
    const chain: Reaction[] = [];
    for (let each = reaction; each !== undefined;) {
      each = each.cause === 'timer' || each.cause === 'start' ? this.previous(each) : each.input?.by;
      if (each !== undefined && !this.isRepetition(each)) chain.push(each);
    }
    return chain;
  }

  /** Whether a timer only sends messages, which the steps of their receivers show. */
  private isRepetition(reaction: Reaction): boolean {
    return reaction.cause === 'timer' && this.all.some(({ input }) => input?.by === reaction && input.isPeriodic);
  }

  /** The node's last earlier message of the same type with another content, such as the only vote against. */
  dissent({ cause, node, index, input }: Reaction): Found {
    if (cause !== 'delivery' || input === undefined) return [];
    const differs = ({ send }: Sent): boolean =>
      send.data.type === input.send.data.type && contentOf(send) !== contentOf(input.send);
    return [this.actsOf(node).find((each) => each.index < index && each.input !== undefined && differs(each.input))];
  }

  /** The updates that a wrong answer should agree with: the last one answered before, and one that the proof names. */
  updatesBefore(wrong: Call, proofs: readonly Call[], calls: readonly Call[]): Call[] {
    const isUpdate = (call: Call): boolean => call !== wrong && this.onTopic.includes(call.request!);
    const answered = calls.filter(({ answer, end }) => answer !== undefined && end!.index < wrong.invoke.index);
    return [...new Set([answered.findLast(isUpdate), proofs.findLast(isUpdate)])].filter((call) => call !== undefined);
  }

  /** How far a call has come: its first effect on the nodes of the focus, or else its last one. */
  effectOf({ request }: Call): Reaction | undefined {
    if (request === undefined) return undefined;
    const effects = new Set([request]);
    for (const each of this.all) if (each.input?.by !== undefined && effects.has(each.input.by)) effects.add(each);
    return [...effects].find(({ node }) => this.focus.nodes.includes(node)) ?? [...effects].at(-1);
  }
}
