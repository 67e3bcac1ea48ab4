import { describeIndexes, summarizeReady } from '#harness/trace/describe-ready';
import { describeProposals } from '#harness/scenario/store/describe-peer';
import { SubjectNotes } from '#harness/scenario/subject-notes';
import type { Simulation } from '#harness/simulation/simulation';
import type { StateNote } from '#harness/trace/vocabulary';
import { encodeCommand } from '#kit/store/command';
import { describeCommand } from '#kit/store/describe-command';
import type { RaftCmdRequest } from '#kit/wire/raft-command';
import type { ResultNote } from '#harness/trace/facts';
import { logFacts } from '#harness/trace/describe-state';
import { commandFacts } from '#harness/trace/record-facts';

import type { FakeCallback } from './fake-callback';
import type { FakePeer } from './fake-peer';

/**
 * Records for failure reports how a test uses a scripted store. Each fake peer has a lane in the report's timeline,
 * with its calls, their effects and its state.
 */
export class ScriptedStoreNotes {
  private readonly lanes = new Map<FakePeer, SubjectNotes>();
  private readonly moreState = new Map<FakePeer, () => StateNote>();

  constructor(
    private readonly simulation: Simulation,
    private readonly actor: string,
  ) {
    simulation.note(actor, 'subject', () => ({ name: 'store 1', kind: 'shared' }));
  }

  /** Records that `proposeCommand`, or another function that proposes a command, is about to be called. */
  proposes(peer: FakePeer, command: RaftCmdRequest, callback: FakeCallback, name = 'proposeCommand'): void {
    const lane = this.laneOf(peer);
    callback.onRecorded = (answer, data) =>
      this.simulation.note(lane.actor, 'result', () => ({
        what: `answers "${callback.what}": ${answer}`,
        deed: 'answers',
        content: answer,
        name: callback.what,
        ...data,
      }));
    this.showAll();
    const { term = 0 } = command.header ?? {};
    lane.call(
      () => `${name} ${describeCommand(encodeCommand(command))}${term === 0 ? '' : `, for term ${term}`}`,
      () => ({ name: callback.what, method: name, request: commandFacts(command) }),
    );
  }

  /** Records that another function is about to be called for a peer. */
  calls(peer: FakePeer, what: () => string, more?: Parameters<SubjectNotes['call']>[1]): void {
    const lane = this.laneOf(peer);
    this.showAll();
    lane.call(what, more);
  }

  /** Records that `handleReadies` is about to be called. */
  handles(peers: readonly FakePeer[]): void {
    for (const peer of peers) this.laneOf(peer);
    this.showAll();
    for (const [i, peer] of peers.entries())
      this.laneOf(peer).call(
        () => 'handleReadies',
        () => ({ input: summarizeReady(peer.raft.pending()), method: 'handleReadies', continues: i > 0 }),
      );
  }

  /** Records that a call has returned. @param what the name of the function, or else its result */
  returned(peers: readonly FakePeer[], what: string | (() => ResultNote)): void {
    const describe =
      typeof what === 'string' ? (): ResultNote => ({ what: `${what} returns`, deed: 'returns', content: '' }) : what;
    for (const peer of peers) this.laneOf(peer).result(describe);
    this.showAll();
  }

  /** Records an error that the test injects. */
  injects(what: string): void {
    this.simulation.note(this.actor, 'fault', () => ({ what }));
  }

  /** Adds fields to the recorded state of a peer. */
  alsoShow(peer: FakePeer, describe: () => StateNote): void {
    this.moreState.set(peer, describe);
  }

  private laneOf(peer: FakePeer): SubjectNotes {
    const known = this.lanes.get(peer);
    if (known !== undefined) return known;
    const lane = new SubjectNotes(
      this.simulation,
      `${this.actor}, peer ${this.lanes.size + 1}`,
      `region ${peer.regionId}`,
      'fake peer',
    );
    this.lanes.set(peer, lane);
    peer.raft.onCall = (note) => lane.result(typeof note === 'function' ? note : () => note);
    return lane;
  }

  private showAll(): void {
    for (const [peer, lane] of this.lanes)
      lane.show(() => ({ ...describePeer(peer), ...this.moreState.get(peer)?.() }));
  }
}

function describePeer(peer: FakePeer): StateNote {
  const { role, term, commit, applied, leader } = peer.raft.status();
  const log = { log: describeIndexes(peer.raft.entries), logFacts: logFacts(peer.raft.entries) };
  return { role, term, commit, applied, leader, ...log, ...describeProposals(peer) };
}
