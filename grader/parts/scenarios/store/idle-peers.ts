import { checkEqual } from '#harness/scenario/check';
import { assert } from '#kit/assert';
import { makeMessage } from '#kit/raft/message';
import type { RaftStatus } from '#kit/raft/state';
import type { PeerRaft, StorePeer } from '#kit/store/store-peer';
import { MessageType } from '#kit/wire/raft';

import { wholeRegion } from './fake-peer';

/** Most cases use lower region ids, so their peers come first in a round. A case with higher ids has its peers last. */
const FIRST_ID = 2_001;

/**
 * Followers that answer one heartbeat per round, as most peers of a large store do. They write nothing, so they can
 * join the rounds of any case. Unlike a `FakePeer`, they cost almost no time, and do not appear in a report.
 */
export class IdlePeers {
  private readonly peers: readonly IdlePeer[];

  constructor(count: number) {
    this.peers = Array.from({ length: count }, (_, i) => idlePeer(FIRST_ID + i));
  }

  /** Begins a round. @returns all peers of that round, in the order of their region ids */
  join(others: readonly StorePeer[]): StorePeer[] {
    for (const { calls } of this.peers) calls.ready = calls.send = calls.advance = 0;
    return [
      ...others.filter(({ regionId }) => regionId < FIRST_ID),
      ...this.peers.map(({ view }) => view),
      ...others.filter(({ regionId }) => regionId >= FIRST_ID),
    ];
  }

  expectHandled(): void {
    for (const name of ['send', 'advance'] as const) {
      const wrong = this.peers.find(({ calls }) => calls[name] !== 1);
      if (wrong === undefined) continue;
      const what = `The round also had region ${wrong.view.regionId}, whose ready had just one message`;
      checkEqual(wrong.calls[name], 1, 'group commit', `${what}. Expected as the number of its calls of ${name}`);
    }
  }
}

interface IdlePeer {
  readonly view: StorePeer;
  /** The calls in the current round. */
  readonly calls: Record<'ready' | 'send' | 'advance', number>;
}

function idlePeer(regionId: number): IdlePeer {
  const region = wholeRegion(regionId, 2);
  const [id, leader] = [region.peers[0]!.id, region.peers[1]!.id];
  const calls = { ready: 0, send: 0, advance: 0 };
  const response = makeMessage(MessageType.MsgHeartbeatResponse, leader, { from: id, term: 1 });
  const indexes = { commit: 1, applied: 1, lastIndex: 1 };
  const raft: PeerRaft = {
    hasReady: () => calls.ready === 0,
    ready() {
      const messages = calls.ready++ === 0 ? [response] : [];
      return { hardState: undefined, snapshot: undefined, entries: [], committedEntries: [], messages };
    },
    advance: () => void calls.advance++,
    status: (): RaftStatus => ({ id, role: 'follower', term: 1, vote: 0, leader, members: [id, leader], ...indexes }),
    propose: unexpected,
    compact: unexpected,
  };
  const view: StorePeer = {
    regionId,
    region,
    self: region.peers[0]!,
    raft,
    raftState: { hardState: { term: 1, vote: 0, commit: 1 }, lastIndex: 1, lastTerm: 1 },
    applyState: { appliedIndex: 1, truncatedIndex: 1, truncatedTerm: 1 },
    proposals: [],
    send: () => void calls.send++,
    checkApply: unexpected,
    applyAdmin: unexpected,
    installSnapshot: unexpected,
  };
  return { view, calls };
}

function unexpected(): never {
  assert(false, 'a peer whose ready has only a message was asked to propose, apply or install something');
}
