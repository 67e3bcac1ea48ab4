/**
 * Goal: each ready contains exactly the new state, and `advance` marks exactly that state as done, whatever happens
 * between the two calls. Method: a follower receives random requests from successive leaders; readies, advances and
 * restarts come at any time. `ReadyRun.takeReady` compares each ready with `ReadyModel` in ready-model.ts, which tracks
 * the entries that are stable, committed and applied. Its `expected` says what a ready must contain.
 */
import { Draws } from '#grader/parts/scenarios/draws';
import { drawPadding } from '#grader/parts/scenarios/raft/drawn-padding';
import { check, checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { padding } from '#harness/scenario/padding';
import { purpose } from '#harness/simulation/choices/choices';
import { describeHardState, describeInput } from '#harness/trace/describe-ready';
import { appliesWrongEntry, forgetsVote, lacksEntry } from '#harness/checkers/raft/harm';
import { withSubject } from '#harness/verdict/subject';
import { bytesOf } from '#kit/bytes';
import type { Ready } from '#kit/raft/ready';
import { type Entry, MessageType } from '#kit/wire/raft';
import { quantity } from '#kit/quantity';
import { possibleEnd } from '#grader/parts/scenarios/raft/fake-messages';
import { listFirst } from '#grader/parts/scenarios/raft/node-among-fakes';
import { ScriptedNode, loadCode } from '#grader/parts/scenarios/raft/scripted-node';

import { ID_OFFSET, drawnEntry, logOrigin, storageAfter, tinyEntry } from './log-settings';
import { copyEntries, printPositions } from './read-log';
import { READY, expectEntries, expectHardState } from './ready-expectations';
import { ReadyModel } from './ready-model';

const RANDOM_READIES = purpose('random readies');
const STEPS = 150;
/** `ready` takes a ready, or calls `advance` if one is outstanding. */
const INPUTS = { append: 4, newLeader: 1, heartbeat: 1, voteRequest: 2, maybeRestart: 1, compact: 1, ready: 6 };
/** The number of random choices that are reserved for each step. */
const STRIDE = 16;
/** How many recent inputs a failure message lists. */
const SHOWN = 8;

export async function randomReadies(context: ScenarioContext): Promise<void> {
  const draws = new Draws(context, RANDOM_READIES, 1);
  const run = new ReadyRun(context, draws, await loadCode(context));
  for (const _ of draws.steps('inputs', STEPS, STRIDE)) run.step();
}

/**
 * As `randomReadies`, but the first ready has a backlog of real size. Any later append may have many entries, and many
 * responses may wait for one ready.
 */
export async function largeReadies(context: ScenarioContext, draws: Draws): Promise<void> {
  const run = new ReadyRun(context, draws, await loadCode(context));
  run.isLarge = true;
  run.takeBacklog();
  for (const _ of draws.steps('inputs', STEPS / 3, STRIDE)) {
    if (draws.oneIn(12)) run.voteInOwnTerm();
    else run.step();
  }
}

/** The node's members lack itself and its leader. A new node has none, and no log until a snapshot arrives. */
export async function readiesOfNonMembers(context: ScenarioContext): Promise<void> {
  const draws = new Draws(context, RANDOM_READIES, 2);
  const code = await loadCode(context);
  const run = new ReadyRun(context, draws, code, [4, 5]);
  for (const _ of draws.steps('inputs', STEPS / 5, STRIDE)) run.step();

  const node = new ScriptedNode(code, { members: [] });
  node.step(MessageType.MsgRequestVote, 2, { term: 6, index: 5, logTerm: 5 });
  const what = 'A new node, which knows no members, has answered a vote request';
  const { term, vote, commit } = node.status;
  const { hardState, messages } = node.finishNext();
  expectHardState(hardState, { term, vote, commit }, `${what}. To persist`);
  check(messages.length === 1, READY, () => `${what}. Expected 1 message in the ready, found ${messages.length}.`);
  node.expectNothing(`${what}, and its ready is done`);
}

type Code = Awaited<ReturnType<typeof loadCode>>;

class ReadyRun {
  isLarge = false;
  private readonly model: ReadyModel;
  private readonly members: readonly number[];
  private node: ScriptedNode;
  /** The ready for which `advance` has not been called yet. */
  private handedOut: Ready | undefined;
  /** The term of the current leader, whose log equals the follower's. */
  private leaderTerm = 0;
  private readonly inputs: string[] = [];

  constructor(
    private readonly context: ScenarioContext,
    private readonly draws: Draws,
    private readonly code: Code,
    /** The members according to the node, if they differ from the real ones. */
    private readonly knownMembers?: readonly number[],
  ) {
    this.model = new ReadyModel(logOrigin(context));
    this.members = [1, 2, context.setting(ID_OFFSET) + 3];
    this.node = new ScriptedNode(code, {
      members: knownMembers ?? this.members,
      storage: storageAfter(this.model.origin),
    });
  }

  step(): void {
    const what = this.draws.weighted(INPUTS);
    if (what === 'append') this.append();
    else if (what === 'newLeader') this.newLeader();
    else if (what === 'heartbeat') this.heartbeat();
    else if (what === 'voteRequest') this.requestVote();
    else if (what === 'maybeRestart' && this.draws.oneIn(4)) this.restart();
    else if (what === 'compact') this.compact();
    else if (this.handedOut === undefined) this.takeReady();
    else this.advance(this.handedOut);
  }

  /** The follower catches up within one ready. Before `advance`, a new leader often replaces the end of its log. */
  takeBacklog(): void {
    const { draws, model } = this;
    const [after, term] = [model.lastIndex, this.node.status.term + 1];
    const length = 1 + padding(this.context, 'entries of a backlog');
    this.leaderTerm = term;
    this.sendAppend(
      after,
      Array.from({ length }, (_, i) => tinyEntry({ index: after + 1 + i, term })),
    );
    this.takeReady();
    if (!draws.oneIn(4)) this.newLeader(Math.max(model.commit, model.lastIndex - draws.oneOf([1, 5, 500])));
  }

  /** Sends new entries to the follower, or a duplicate of an earlier append. */
  private append(): void {
    const { term } = this.node.status;
    if (term > this.leaderTerm || this.leaderTerm === 0) return this.newLeader();
    const { lastIndex, commit } = this.model;
    const after = this.draws.oneIn(3) ? this.draws.between(commit, lastIndex) : lastIndex;
    const count = this.draws.between(0, 3);
    const known = copyEntries(this.model.between(after, after + count));
    this.sendAppend(after, [...known, ...this.entries(after + known.length + 1, after === lastIndex ? count : 0)]);
  }

  private entries(first: number, count: number): Entry[] {
    const term = this.leaderTerm;
    const extra = this.isLarge && count > 0 ? drawPadding(this.context, this.draws, 'entries of an append', 4) : 0;
    return Array.from({ length: count + extra }, (_, i) => {
      const position = { index: first + i, term };
      return i < count
        ? drawnEntry(this.context, position, bytesOf(`${first + i} of term ${term}`))
        : tinyEntry(position);
    });
  }

  private sendAppend(after: number, entries: readonly Entry[]): void {
    const { model } = this;
    const last = after + entries.length;
    const commit = Math.min(last, this.draws.between(model.commit, Math.max(model.commit, last)));
    const afterTerm = model.termAt(after)!;
    const what = entries.length === 0 ? 'no entries' : printPositions(entries);
    this.inputs.push(`an append of ${what} after ${after}@${afterTerm}, with commit index ${commit}`);
    model.append(entries, commit);
    this.node.append(this.leaderTerm, [after, afterTerm], entries, commit);
  }

  /** A leader of a later term replaces some or all of the uncommitted entries. */
  private newLeader(after = this.draws.between(this.model.commit, this.model.lastIndex)): void {
    this.leaderTerm = Math.max(this.leaderTerm, this.node.status.term) + 1;
    this.sendAppend(after, this.entries(after + 1, this.draws.between(1, 3)));
  }

  private heartbeat(): void {
    const { model } = this;
    if (this.leaderTerm === 0 || this.node.status.term > this.leaderTerm) return;
    const commit = this.draws.between(model.origin.index, model.lastIndex);
    const extra = this.isLarge ? drawPadding(this.context, this.draws, 'more heartbeats', 3) : 0;
    this.inputs.push(`${extra === 0 ? 'a heartbeat' : `${1 + extra} heartbeats`} with commit index ${commit}`);
    for (let left = 1 + extra; left > 0; left--) {
      this.node.step(MessageType.MsgHeartbeat, 2, { term: this.leaderTerm, commit });
      model.append([], commit);
    }
  }

  private requestVote(): void {
    const { model, node } = this;
    const from = this.draws.oneOf(this.members.slice(1));
    const term = Math.max(1, node.status.term + this.draws.below(3));
    const end = possibleEnd({ index: model.lastIndex - this.draws.below(2), logTerm: model.lastTerm }, term);
    this.inputs.push(`a vote request of node ${from} in term ${term}, whose log ends with ${end.index}@${end.logTerm}`);
    node.step(MessageType.MsgRequestVote, from, { term, ...end });
    model.unanswered++;
  }

  /** The node learns a term from a response, and votes in it one ready later. So only its vote is new. */
  voteInOwnTerm(): void {
    const { model, node } = this;
    const term = node.status.term + 1;
    this.inputs.push(`a response of term ${term}`);
    node.step(MessageType.MsgHeartbeatResponse, 2, { term });
    if (this.handedOut !== undefined) this.advance(this.handedOut);
    this.takeReady();
    if (this.draws.oneIn(2)) this.advance(this.handedOut!);
    this.inputs.push(`a vote request of node 2 in term ${term}`);
    node.step(MessageType.MsgRequestVote, 2, { term, index: model.lastIndex, logTerm: model.lastTerm });
    model.unanswered++;
    if (this.handedOut !== undefined) this.advance(this.handedOut);
    this.takeReady();
  }

  private compact(): void {
    const index = this.draws.between(this.model.origin.index, this.model.applied);
    this.inputs.push(`compaction up to ${index}`);
    this.node.node.compact(index);
  }

  private takeReady(): void {
    const { node, model } = this;
    const hardState = model.hardStateOf(node.status);
    const { entries, appliedMin } = model.expected();
    const isNew = model.unanswered > 0 || entries.length > 0 || appliedMin > model.applied || hardState !== undefined;
    const hasReady = node.node.hasReady();
    withSubject(
      () => ({ unsafe: node.skipsWrite() }),
      () => this.check(hasReady === isNew, `hasReady to be ${isNew}`, `${hasReady}`),
    );
    if (!isNew) return;
    const messages = node.node.inspect().messages.map((message) => ({ ...message }));
    const ready = node.ready();
    this.inputs.push('a ready');
    withSubject(
      () => ({ unsafe: this.losesOrCorruptsData(ready) }),
      () => this.expectContents(ready, { hardState, messages }),
    );
    model.unanswered = 0;
    this.handedOut = ready;
  }

  /** Whether the host would lose a vote or an entry by handling this ready, or apply a wrong entry. */
  private losesOrCorruptsData({ hardState, entries, committedEntries }: Ready): boolean {
    const { node, model } = this;
    if (forgetsVote(node.status, hardState ?? model.disk.hardState)) return true;
    // If the node has refused an append, the model says nothing about its entries.
    if (node.status.lastIndex !== model.lastIndex || node.node.termAt(model.lastIndex) !== model.lastTerm) return false;
    const committed = model.between(model.applied, model.commit);
    return lacksEntry(entries, model.expected().entries) || appliesWrongEntry(committedEntries, committed);
  }

  private expectContents(ready: Ready, { hardState, messages }: Pick<Ready, 'hardState' | 'messages'>): void {
    const { node, model } = this;
    const { entries, appliedMin: stable, appliedMax } = model.expected();
    // A node may leave a part of a large backlog for its next readies.
    const appliedMin = this.isLarge ? Math.min(stable, model.applied + 1) : stable;
    this.expectNothingDone();
    expectHardState(ready.hardState, hardState, `${this.what()}\nTo persist`);
    expectEntries(ready.entries, entries, `${this.what()}\nTo persist`);
    const applied = ready.committedEntries.at(-1)?.index ?? model.applied;
    // A node may hand out a committed entry at once, or wait until the entry is stable.
    const inRange = applied >= appliedMin && applied <= appliedMax;
    this.check(inRange, `committed entries up to ${appliedMin} at least and ${appliedMax} at most`, `${applied}`);
    expectEntries(ready.committedEntries, model.between(model.applied, applied), `${this.what()}\nTo apply`);
    const { length } = ready.messages;
    this.check(
      length === model.unanswered,
      `${quantity(model.unanswered, 'response')}, one per request since the last ready`,
      quantity(length, 'message'),
    );
    checkSame(ready.messages, messages, READY, {
      print: (all) => listFirst(all.map(describeInput), '; '),
      message: (expected, found) => `${this.what()}\nExpected the messages of the state: ${expected}. Found: ${found}.`,
    });
    this.check(
      !node.node.inspect().messages.length,
      'no messages left in the state',
      `${node.node.inspect().messages.length}`,
    );
  }

  /** The host reads these fields to decide what it may send before a ready is durable. */
  private expectNothingDone(): void {
    const { persisted, log } = this.node.node.inspect();
    const { disk, stable, applied } = this.model;
    checkSame(
      { persisted, stable: log.stable, applied: log.applied },
      { persisted: disk.hardState, stable, applied },
      READY,
      {
        print: (done) =>
          `stable ${done.stable}, applied ${done.applied}, persisted ${describeHardState(done.persisted)}`,
        message: (expected, found) => `${this.what()}\nExpected until advance: ${expected}. Found: ${found}.`,
      },
    );
  }

  private advance(ready: Ready): void {
    this.inputs.push('advance');
    this.node.finish(ready);
    this.model.persist(ready);
    this.model.advance(ready);
    this.handedOut = undefined;
    const skipsEntries = (): boolean => this.node.status.applied > this.model.applied;
    this.node.expectStatus({ applied: this.model.applied }, this.what(), () => ({ unsafe: skipsEntries() }));
  }

  /** The node crashes before or after the ready was persisted. */
  private restart(): void {
    if (this.handedOut !== undefined && this.draws.oneIn(2)) {
      this.node.disk.persist(this.handedOut);
      this.model.persist(this.handedOut);
    }
    this.inputs.push('a restart');
    this.handedOut = undefined;
    this.model.restart();
    this.node = new ScriptedNode(this.code, {
      members: this.knownMembers ?? this.members,
      storage: this.node.disk.storage,
    });
    // After the restart, the node's log may be shorter than the leader's.
    this.leaderTerm = Math.max(this.leaderTerm, 1);
    this.newLeader();
  }

  private what(): string {
    return `The last inputs of a follower:\n${this.inputs
      .slice(-SHOWN)
      .map((input) => `  ${input}`)
      .join('\n')}`;
  }

  private check(isRight: boolean, expected: string, found: string): void {
    check(isRight, READY, () => `${this.what()}\nExpected ${expected}, found ${found}.`);
  }
}
