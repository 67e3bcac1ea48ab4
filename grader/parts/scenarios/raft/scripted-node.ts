import type { DescribeSubject } from '#harness/verdict/subject';
import type { Property } from '#harness/verdict/property';
import type { RaftNode } from '#cluster/raft-node';
import { check } from '#harness/scenario/check';
import type { NodeCode } from '#harness/scenario/node-code';
import type { ScenarioContext } from '#harness/scenario/context';
import { describeHardState, describeReady, fakeMessageCall, returnsReady } from '#harness/trace/describe-ready';
import { describeState, describeTimer } from '#harness/trace/describe-state';
import { aboutStatus, commitsTooMuch, compareStatus } from '#harness/scenario/raft/describe-status';
import { RaftDisk } from '#harness/scenario/raft/raft-disk';
import { RaftDriver } from '#harness/scenario/raft/raft-driver';
import { SubjectNotes } from '#harness/scenario/subject-notes';
import type { MethodTexts } from '#harness/scenario/traced-calls';
import type { StateNote } from '#harness/trace/vocabulary';
import type { ModuleName, Modules } from '#harness/simulation/modules';
import { bytesOf, printBytes } from '#kit/bytes';
import { quantity } from '#kit/quantity';
import { describeConfChange, makeMessage } from '#kit/raft/message';
import type { RaftConfig } from '#kit/raft/config';
import type { Ready } from '#kit/raft/ready';
import type { RaftStatus, Role } from '#kit/raft/state';
import type { MemoryRaftStorage } from '#kit/raft/storage';
import { type Entry, type Message, MessageType } from '#kit/wire/raft';
import { type CallNote, returns } from '#harness/trace/facts';

import { withLongQueue, withoutLongQueue } from './long-queue';
import { ELECTION_TICKS } from './scripted-group';

/**
 * The solution's code, loaded in its own simulated store. Reports show each object that the test creates with this code
 * as a separate participant.
 */
export class ScriptedCode implements NodeCode {
  private constructor(
    readonly context: ScenarioContext,
    private readonly store: { readonly actor: string; subjects: number },
    private readonly code: NodeCode,
  ) {}

  static async start(context: ScenarioContext): Promise<ScriptedCode> {
    const store = context.store(async (_, code) => code);
    await store.start();
    return new ScriptedCode(context, { actor: store.actor, subjects: 0 }, store.service!);
  }

  load<Name extends ModuleName>(name: Name): Modules[Name] {
    return this.code.load(name);
  }

  fresh(): ScriptedCode {
    return new ScriptedCode(this.context, this.store, this.code.fresh());
  }

  /**
   * Returns a recorder that adds the calls and state of an object that the test creates to the failure report. `name`
   * identifies the object in messages.
   */
  subject(name: string, kind?: CallNote['actorKind']): SubjectNotes {
    return new SubjectNotes(
      this.context.simulation,
      `${this.store.actor}, subject ${++this.store.subjects}`,
      name,
      kind,
    );
  }
}

/** Loads the solution's code, in a store of its own. */
export function loadCode(context: ScenarioContext): Promise<ScriptedCode> {
  return ScriptedCode.start(context);
}

export interface ScriptedNodeOptions {
  /** Whether the node uses the membership changes of lab3a. Default: false. */
  readonly changesMembers?: boolean;
  /** Default: 1, 2 and 3. */
  readonly members?: readonly number[];
  /** Default: the empty storage of a new node. */
  readonly storage?: MemoryRaftStorage;
  /** The property that the test checks. Default: `ready`. */
  readonly property?: Property;
  /** Further fields of the node's configuration. */
  readonly config?: Partial<RaftConfig>;
}

/** With pre-vote, an election has two rounds. */
const VOTE_ROUNDS_MAX = 2;

/** A report shows the calls of this many last repetitions. */
const SHOWN_REPETITIONS = 3;

/** Node 1 of a group, whose readies the test handles step by step. The messages of the other members are fake. */
export class ScriptedNode extends RaftDriver {
  declare node: RaftNode;
  private readonly untraced: RaftNode;
  private readonly notes: SubjectNotes;
  private readonly checked: Property;
  private readonly code: NodeCode;

  constructor(
    code: ScriptedCode,
    {
      members = [1, 2, 3],
      storage,
      property = 'ready',
      changesMembers = false,
      config: more,
    }: ScriptedNodeOptions = {},
  ) {
    const ownCode = code.fresh();
    const Node = withLongQueue(code.context, ownCode.load('#cluster/raft-node').RaftNode);
    const config = {
      id: 1,
      members,
      electionTicks: ELECTION_TICKS,
      heartbeatTicks: 1,
      changesMembers,
      random: () => 0,
      ...more,
    };
    const notes = code.subject('node 1', 'node');
    super(Node, config, new RaftDisk(storage), property);
    this.untraced = this.node;
    this.node = notes.traced(this.untraced, NODE_CALLS, () => describeNode(this.untraced));
    this.notes = notes;
    this.checked = property;
    this.code = ownCode;
  }

  static async start(context: ScenarioContext, options?: ScriptedNodeOptions): Promise<ScriptedNode> {
    return new ScriptedNode(await loadCode(context), options);
  }

  /** Node 2, the leader of `term`, sends entries that follow the one at `after`. */
  append(term: number, after: readonly [index: number, term: number], entries: readonly Entry[], commit = 0): void {
    this.step(MessageType.MsgAppend, 2, { term, index: after[0], logTerm: after[1], entries: [...entries], commit });
  }

  step(msgType: MessageType, from: number, fields: Partial<Message>): void {
    this.node.step(makeMessage(msgType, 1, { from, ...fields }));
  }

  tick(times: number): void {
    for (let i = 0; i < times; i++) this.node.tick();
  }

  /** Calls `action` with the numbers from 1 to `times`. A report shows all but the last few of them as one step. */
  repeat(times: number, action: (count: number) => void): void {
    const { node: traced, notes } = this;
    let count = 1;
    if (times > SHOWN_REPETITIONS) {
      notes.tell(() => `The test repeats the next inputs ${quantity(times - SHOWN_REPETITIONS, 'time')} in advance.`);
      this.node = this.untraced;
      withoutLongQueue(this.node, () => {
        for (; count <= times - SHOWN_REPETITIONS; count++) {
          action(count);
          notes.simulation.reportProgress();
        }
      });
      this.node = traced;
      notes.show(() => describeNode(this.untraced));
    }
    for (; count <= times; count++) action(count);
  }

  /** The others grant all votes that the node requests. */
  win(): void {
    this.campaignUntil('leader');
  }

  /** Starts an election. Its vote requests stay queued. */
  becomeCandidate(): void {
    this.campaignUntil('candidate');
  }

  private campaignUntil(role: Role): void {
    this.node.campaign();
    this.skipOwnPreVote();
    for (let round = 0; round < VOTE_ROUNDS_MAX && this.status.role !== role; round++)
      for (const { msgType, to, term, context } of this.node.takeMessages()) {
        if (msgType === MessageType.MsgPreVote) this.step(MessageType.MsgPreVoteResp, to, { term, context });
        if (msgType === MessageType.MsgRequestVote) this.step(MessageType.MsgRequestVoteResponse, to, { term });
      }
  }

  /** A solution of lab2a may have a pre-vote of its own, whose responses the test cannot fake. */
  private skipOwnPreVote(): void {
    const state = this.node.inspect();
    if (state.role !== 'follower' || state.config.changesMembers) return;
    const asks = state.messages.some(({ msgType }) => msgType === MessageType.MsgRequestVote);
    if (!asks) return;
    this.code.load('#labs/lab2a/election').becomeCandidate(state);
    for (const message of state.messages) if (message.msgType === MessageType.MsgRequestVote) message.term = state.term;
  }

  /** Delivers a message from node `from` in the current term. */
  answer(msgType: MessageType, from: number, fields: Partial<Message> = {}): void {
    this.step(msgType, from, { term: this.status.term, ...fields });
  }

  /** Node `from` acknowledges the log up to `index`. */
  acknowledge(from: number, index: number): void {
    this.answer(MessageType.MsgAppendResponse, from, { index });
  }

  propose(text: string): void {
    this.node.propose(bytesOf(text));
  }

  /** @param about can decide whether a difference is unsafe. By default, only a commit index that is too high is */
  expectStatus(expected: Partial<RaftStatus>, what: string, about?: DescribeSubject): void {
    const differs = compareStatus(expected, this.status);
    this.check(
      differs === undefined,
      () => `${what}. Expected of node 1: ${differs!.expected}; found: ${differs!.found}.`,
      () => ({ ...aboutStatus(expected, this.status), unsafe: commitsTooMuch(expected, this.status), ...about?.() }),
    );
  }

  ready(): Ready {
    this.check(
      this.node.hasReady(),
      () => 'Expected hasReady to return true, since there is something to do. Found false.',
      () => ({ fields: ['stable'] }),
    );
    return this.node.ready();
  }

  expectNothing(when: string): void {
    this.check(
      !this.node.hasReady(),
      () => `${when}: expected hasReady to return false, found a ready with ${describeReady(this.node.ready())}.`,
      () => ({ fields: ['stable'] }),
    );
  }

  /** Takes the next ready and handles it completely. */
  finishNext(): Ready {
    const ready = this.ready();
    this.finish(ready);
    return ready;
  }

  /** Like `settle`, for a node that may hand out thousands of committed entries in small readies. */
  applyBacklog(): void {
    const { commit, applied } = this.status;
    for (let left = commit - applied; left > 0 && this.status.applied < commit; left--) this.finishNext();
    this.settle();
  }

  protected check(isRight: boolean, message: () => string, about?: DescribeSubject): asserts isRight {
    check(isRight, this.checked, message, () => ({ actors: ['node 1'], ...about?.() }));
  }
}

const NODE_CALLS: MethodTexts<RaftNode> = {
  tick: { call: () => 'tick' },
  campaign: { call: () => 'campaign' },
  step: { call: fakeMessageCall },
  propose: { call: (data) => `propose ${printBytes(data)}`, result: ({ index, term }) => returns(`${index}@${term}`) },
  proposeConfChange: {
    call: (change) => `proposeConfChange: ${describeConfChange(change)}`,
    result: ({ index, term }) => returns(`${index}@${term}`),
  },
  applyConfChange: { call: (change) => `applyConfChange: ${describeConfChange(change)}` },
  learnCommitted: { call: ({ index, term }) => `learnCommitted: entry ${index}@${term}` },
  transferLeader: { call: (target) => `transferLeader to node ${target}` },
  hasReady: { call: () => 'hasReady', result: returns },
  ready: { call: () => 'ready', result: returnsReady },
  advance: { call: () => 'advance' },
  compact: { call: (index) => `compact ${index}` },
};

function describeNode(node: RaftNode): StateNote {
  const { role, term, commit, applied, leader } = node.status();
  const state = node.inspect();
  const persisted = describeHardState(state.persisted);
  return { role, term, commit, applied, leader, ...describeState(state), persisted, timer: describeTimer(state) };
}
