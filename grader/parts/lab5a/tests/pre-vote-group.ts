import { addNode } from '#grader/parts/scenarios/raft/changes';
import {
  ELECTION_TICKS,
  type GroupOptions,
  HEARTBEAT_TICKS,
  ScriptedGroup,
} from '#grader/parts/scenarios/raft/scripted-group';
import { ScriptedMember } from '#grader/parts/scenarios/raft/scripted-member';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { padding } from '#harness/scenario/padding';
import type { Property } from '#harness/verdict/property';
import { quantity } from '#kit/quantity';
import { describeConfChange, makeEntry, makeMessage } from '#kit/raft/message';
import type { RaftState, RaftStatus } from '#kit/raft/state';
import { MemoryRaftStorage } from '#kit/raft/storage';
import { ConfChange, EntryType, type Message, MessageType } from '#kit/wire/raft';
import type { CommittedEntry } from '#kit/wire/raft-server';

/** The configuration of a node with PreVote and the Raft features of the earlier labs. */
export const PRE_VOTE_CONFIG = { checkQuorum: true, changesMembers: true, preVote: 'asks' } as const;

export interface PreVoteOptions extends GroupOptions {
  /** The nodes that answer pre-votes but campaign without one. Default: none. */
  readonly onlyAnswering?: readonly number[];
}

/** A group with PreVote. The test decides which messages are delivered. */
export class PreVoteGroup extends ScriptedGroup {
  static override async start(
    context: ScenarioContext,
    { size, storage, onlyAnswering = [], ...more }: PreVoteOptions,
  ): Promise<PreVoteGroup> {
    const ids = Array.from({ length: size }, (_, i) => i + 1);
    const members: ScriptedMember[] = [];
    for (const id of ids) {
      const preVote = onlyAnswering.includes(id) ? 'answers' : 'asks';
      const ticks = { electionTicks: ELECTION_TICKS, heartbeatTicks: HEARTBEAT_TICKS };
      members.push(
        await ScriptedMember.start(
          context,
          { ...PRE_VOTE_CONFIG, ...ticks, id, members: ids, preVote, ...more },
          storage?.(id),
        ),
      );
    }
    return new PreVoteGroup(context, members);
  }

  /** Starts a group in which `leader` is elected and all others have heard from it. */
  static async led(context: ScenarioContext, options: PreVoteOptions, leader = 1): Promise<PreVoteGroup> {
    const group = await PreVoteGroup.start(context, options);
    await group.elect(leader);
    await group.run(2 * HEARTBEAT_TICKS, [leader]);
    return group;
  }

  /**
   * Ticks a node until it sends messages, for at most two election timeouts.
   * @returns the messages, sorted by receiver, because a solution may send them in any order
   */
  tickUntilItSends(id: number): readonly Message[] {
    for (let ticks = 0; ticks < 2 * ELECTION_TICKS && this.inFlight.length === 0; ticks++) this.tick(id);
    return this.takeInFlight().toSorted((left, right) => left.to - right.to);
  }

  /**
   * Lets the run's padding pass as ticks of a node that is cut off.
   * @param late answers to an earlier round, which arrive again after each tick
   * @returns the number of ticks
   */
  tickForLong(id: number, late: readonly Message[] = []): number {
    const ticks = padding(this.context, 'silent ticks');
    const what = `${quantity(ticks, 'tick')}, whose messages are lost${late.length > 0 ? ', with late answers' : ''}`;
    this.repeatUnheard(id, what, ticks, (node) => {
      node.tick();
      for (const answer of late) node.step(answer);
    });
    return ticks;
  }

  learnCommitted(id: number, entry: CommittedEntry): void {
    this.call(id, `learnCommitted: entry ${entry.index}@${entry.term}`, (node) => node.learnCommitted(entry));
  }

  /** Applies a node's committed entries, including membership changes, as its host would. */
  applyCommitted(id: number): void {
    const driver = this.driver(id);
    this.call(id, 'ready and advance, until nothing is left to apply', () => driver.settle());
  }

  apply(id: number, change: ConfChange): void {
    this.call(id, `applyConfChange: ${describeConfChange(change)}`, (node) => node.applyConfChange(change));
  }

  transfer(leader: number, target: number): void {
    this.call(leader, `transferLeader to node ${target}`, (node) => node.transferLeader(target));
  }

  /** Whether a node has started an election in a later term. That is unsafe if its members are out of date. */
  hasCampaignedAfter(id: number, term: number): boolean {
    const status = this.status(id);
    return status.term > term && status.vote === id;
  }

  /** Ticks all nodes until one leads and all of `ids` follow it. */
  async expectLeader(
    ticks: number,
    property: Property,
    when: string,
    ids: readonly number[] = this.ids,
  ): Promise<number> {
    for (let i = 0; i < ticks; i++) {
      const leader = this.leaderOf(ids);
      if (leader !== undefined) return leader;
      await this.run(1, ids);
    }
    check(
      false,
      property,
      () =>
        `${when}. Expected that nodes ${ids.join(', ')} follow one leader within ${ticks} ticks, found:\n` +
        `${this.describe()}`,
    );
  }

  private leaderOf(ids: readonly number[]): number | undefined {
    const [{ term, leader }] = ids.map((id) => this.status(id)) as [RaftStatus];
    const isLed = leader !== 0 && ids.includes(leader) && this.status(leader).role === 'leader';
    return isLed && ids.every((id) => this.status(id).term === term && this.status(id).leader === leader)
      ? leader
      : undefined;
  }
}

/** Starts a group in which node 1 has one log entry, not yet committed: a membership change that adds node 4. */
export function withChange(context: ScenarioContext): Promise<PreVoteGroup> {
  const storage = new MemoryRaftStorage();
  const data = ConfChange.encode(addNode(4)).finish();
  storage.append([makeEntry(1, 1, data, EntryType.EntryConfChange)]);
  storage.setHardState({ term: 1, vote: 0, commit: 0 });
  return PreVoteGroup.start(context, { size: 3, storage: (id) => (id === 1 ? storage : undefined) });
}

/**
 * Builds a fake pre-vote request.
 * @param term the term of the election that would follow
 */
export function preVote(
  { from, to, term }: { readonly from: number; readonly to: number; readonly term: number },
  log = { index: 0, logTerm: 0 },
  context = ROUND,
): Message {
  return makeMessage(MessageType.MsgPreVote, to, { from, term, ...log, context });
}

/** The `context` field of the pre-vote requests that tests build. It identifies the pre-vote round. */
export const ROUND: Uint8Array = Uint8Array.of(7, 0, 255);

/** Builds the response that grants a pre-vote. */
export function yesTo({ from, to, term, context }: Message): Message {
  return makeMessage(MessageType.MsgPreVoteResp, from, { from: to, term, context });
}

/** Builds the rejection of a pre-vote by a voter that is in the same term as the requester. */
export function noTo({ from, to, term, context }: Message): Message {
  return makeMessage(MessageType.MsgPreVoteResp, from, { from: to, term: term - 1, reject: true, context });
}

/** Removes the refusals of pre-votes from the messages of a node in `term`. It may send them instead of ignoring. */
export function withoutRefusals(messages: readonly Message[], term: number): readonly Message[] {
  return messages.filter((each) => !(each.msgType === MessageType.MsgPreVoteResp && each.reject && each.term === term));
}

export function ofType(messages: readonly Message[], msgType: MessageType): readonly Message[] {
  return messages.filter((message) => message.msgType === msgType);
}

/** Formats the receivers of messages: `1, 2`, or `none`. */
export function receivers(messages: readonly Message[]): string {
  return (
    messages
      .map(({ to }) => to)
      .sort((left, right) => left - right)
      .join(', ') || 'none'
  );
}

/** Whether a follower stops ignoring requests at its next tick, or has just stopped. See the test `ignoring-ends`. */
export function isNearEndOfIgnoring({ role, leader, electionElapsed, config }: RaftState): boolean {
  return role !== 'leader' && leader !== 0 && [0, 1].includes(config.electionTicks - electionElapsed);
}
