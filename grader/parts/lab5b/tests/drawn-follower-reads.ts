/**
 * Goal: in every state and under any leader, a follower serves reads correctly. Method: one node of a random group gets
 * random inputs. The test checks what it sends, and which reads it returns.
 */
import { printDistinctly } from '#grader/parts/scenarios/awkward-data';
import { type Draws, drawnRuns } from '#grader/parts/scenarios/draws';
import { drawPadding } from '#grader/parts/scenarios/raft/drawn-padding';
import { type NodeAmongFakes, describeContext, listFirst } from '#grader/parts/scenarios/raft/node-among-fakes';
import { compareValues } from '#harness/checkers/compare';
import { equalValues } from '#harness/checkers/difference';
import { check, checkData, checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY } from '#harness/scenario/padding';
import type { Property } from '#harness/verdict/property';
import { purpose } from '#harness/simulation/choices/choices';
import { bytesOf, compareBytes, equalBytes } from '#kit/bytes';
import { quantity } from '#kit/quantity';
import { makeMessage } from '#kit/raft/message';
import type { ReadState } from '#kit/raft/reads';
import { MessageType } from '#kit/wire/raft';

import { DrawnClock, readContexts } from './drawn-clock';
import { DrawnFollower } from './drawn-follower';

const READS = purpose('reads: drawn inputs of a follower');
const RUNS = 12;
const STEPS = 120;

export function checkDrawnReads(
  context: ScenarioContext,
  property: Property,
  { hasLeases }: { readonly hasLeases: boolean },
): Promise<void> {
  return drawnRuns(context, READS, RUNS, async (draws) => {
    const { electionTicks, lease } = new DrawnClock(draws);
    const follower = await DrawnFollower.start(context, draws, property, {
      electionTicks,
      lease: hasLeases ? lease : null,
    });
    const reads = new FollowerReads(follower.node, draws, property);
    const ofReads = [() => reads.ask(), () => reads.receiveIndex(), () => reads.take()];
    const inputs = [
      ...ofReads,
      ...ofReads,
      () => follower.heartbeat(),
      () => follower.heartbeat(),
      () => follower.node.processReady(),
      () => follower.changeState(),
      () => follower.changeState(),
    ];
    for (const _ of draws.steps('inputs of follower', STEPS)) {
      if (draws.oneIn(20)) follower.forgetLeader();
      else draws.oneOf(inputs)();
      reads.askMany(drawPadding(context, draws, 'other reads', 150));
    }
  });
}

class FollowerReads {
  /** The contexts of the reads that have no index yet. */
  private readonly asked: Uint8Array[] = [];
  private confirmed: ReadState[] = [];
  private otherReads = 0;
  /** The latest result of `takeReadable`. */
  private taken: readonly Uint8Array[] = [];

  constructor(
    private readonly node: NodeAmongFakes,
    private readonly draws: Draws,
    private readonly property: Property,
  ) {}

  /**
   * Starts a new read, or repeats one whose request to the leader was lost. A context is reused after its read was
   * answered.
   */
  ask(): void {
    const { node, asked, property } = this;
    const free = readContexts().filter((context) => !this.confirmed.some((read) => equalBytes(read.context, context)));
    if (free.length === 0) return;
    const context = this.draws.oneOf(free);
    const { role, leader } = node.state;
    // A node need not repeat a request that is still queued.
    const isRepeated = includesBytes(asked, context);
    if (isRepeated) node.flush();
    const sent = node.handle(`readIndex ${printDistinctly(context)}`, property, (raft) => raft.readIndex(context));
    const expected = leader === 0 ? [] : [{ msgType: MessageType.MsgReadIndex, to: leader, context }];
    const found = sent.map((each) => ({ msgType: each.msgType, to: each.to, context: each.context }));
    const print = (all: typeof found): string =>
      all.map((each) => `${MessageType[each.msgType]} to node ${each.to} with ${describeContext(each)}`).join('; ') ||
      'no message';
    const what = `Node ${node.id}, a ${role} ${leader === 0 ? 'without a leader' : `of node ${leader}`}, wants to read`;
    checkData(found, expected, property, `${what}. Expected:`, print);
    if (leader !== 0 && !isRepeated) asked.push(context);
  }

  /**
   * Delivers a read index from the leader. It can be below the applied index, above the commit index, or beyond the end
   * of the log.
   */
  receiveIndex(): void {
    const { node, draws, asked } = this;
    const { leader, term, log } = node.state;
    if (leader === 0 || asked.length === 0) return;
    const [context] = asked.splice(draws.below(asked.length), 1) as [Uint8Array];
    const index = draws.oneIn(10)
      ? node.status(node.id).lastIndex + 1
      : Math.max(1, log.applied + draws.between(-2, 4) + drawPadding(node.context, draws, 'missing entries', 5));
    const commit = log.committed;
    node.receive(
      makeMessage(MessageType.MsgReadIndexResp, node.id, { from: leader, term, index, context }),
      this.property,
    );
    const what =
      `Node ${node.id} receives ${index} as the index of a read. ` +
      'That does not tell whether its own entries match those of the leader';
    // An entry of the leader's term came from the leader, so the logs match up to it.
    const found = node.state.log.committed;
    const isProved = found > commit && found <= index && node.driver(node.id).node.termAt(found) === term;
    if (!isProved) node.expect(node.id, { commit }, this.property, what, () => ({ unsafe: found > commit }));
    this.confirmed.push({ index, context });
  }

  /** Starts many reads, whose indexes are in no order: each is applied, committed, or far beyond the log. */
  askMany(count: number): void {
    const { node } = this;
    const { leader, term, log } = node.state;
    if (count === 0 || leader === 0 || this.confirmed.length >= MANY) return;
    const { lastIndex } = node.status(node.id);
    const indexes = [log.applied, log.committed, lastIndex + count].map((index) => Math.max(1, index));
    const drawn = [this.draws.oneOf(indexes), this.draws.oneOf(indexes)];
    const reads = Array.from({ length: count }, (_, i) => ({
      index: drawn[i % 2]!,
      context: bytesOf(`other read ${++this.otherReads}`),
    }));
    node.flush();
    node.repeat(node.id, `readIndex for ${quantity(count, 'other read')}`, count, (raft, i) => {
      raft.readIndex(reads[i]!.context);
      const lead = `Node ${node.id}, a follower of node ${leader}, wants to read. Expected as the number of messages:`;
      checkEqual(raft.takeMessages().length, 1, this.property, lead);
    });
    node.repeat(node.id, `node ${leader} sends their indexes`, count, (raft, i) =>
      raft.step(makeMessage(MessageType.MsgReadIndexResp, node.id, { from: leader, term, ...reads[i] })),
    );
    this.confirmed.push(...reads);
  }

  take(): void {
    const { node, confirmed } = this;
    const { applied } = node.state.log;
    const isInstalling = node.state.pendingSnapshot !== undefined;
    const isReadable = ({ index }: ReadState): boolean => !isInstalling && index <= applied;
    let contexts: readonly Uint8Array[] = [];
    node.handle('takeReadable', this.property, (raft) => (contexts = raft.takeReadable()));
    const readable = confirmed.filter(isReadable).map(({ context }) => context);
    const print = (all: typeof contexts): string => listFirst(all.map(printDistinctly), ', ') || 'none';
    const known = (): string[] => confirmed.map(({ index, context }) => `${printDistinctly(context)} at ${index}`);
    const what = (): string =>
      `Node ${node.id} has ${isInstalling ? 'not yet installed its snapshot of' : 'applied'} entry ${applied}. ` +
      `Its reads with an index, in the order of their arrival: ${listFirst(known(), ', ') || 'none'}`;
    // A node that returns an old read again has not answered the new read that reuses its context.
    const isEarly = ({ index, context }: ReadState): boolean =>
      index > applied && includesBytes(contexts, context) && !includesBytes(this.taken, context);
    check(
      equalValues(contexts.toSorted(compareBytes), readable.toSorted(compareBytes)),
      this.property,
      () => `${what()}. Expected from takeReadable: ${print(readable)}; found: ${print(contexts)}.`,
      () => ({ comparison: compareValues(print(readable), print(contexts)), unsafe: confirmed.some(isEarly) }),
    );
    this.taken = contexts;
    this.confirmed = confirmed.filter((read) => !isReadable(read));
  }
}

function includesBytes(list: readonly Uint8Array[], bytes: Uint8Array): boolean {
  return list.some((other) => equalBytes(other, bytes));
}
