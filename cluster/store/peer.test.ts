import { bytesOf } from '#kit/bytes';
import { makeEntry, makeMessage } from '#kit/raft/message';
import type { Callback } from '#kit/store/callback';
import { decodeCommand, readCommand, refusal, success, writeCommand } from '#kit/store/command';
import { staleCommand } from '#kit/store/region-errors';
import type { Proposal } from '#kit/store/store-peer';
import type { Transport } from '#kit/transport';
import { type Message, MessageType } from '#kit/wire/raft';
import type { CompactLogRequest, RaftRequestHeader } from '#kit/wire/raft-command';
import type { RaftMessage } from '#kit/wire/raft-server';

import { DEFAULT_PEER_POLICY, Peer, type PeerEnvironment, type PeerPolicy } from './peer';
import type { SnapshotSender } from './snapshots/snapshot-sender';
import { storeConfigWithDefaults } from './store-config';
import { sampleRegion } from './testing/sample-region';

interface Situation {
  readonly applied: number;
  readonly truncated?: number;
  /** The match index of the slowest follower. */
  readonly slowest?: number;
  readonly compacts?: boolean;
  readonly isLeader?: boolean;
}

const THRESHOLD = 5;
const LIMIT = 10;
const TERM = 2;

/** Creates peer 11 of three, whose log has applied entries of term 1. Also returns the messages that it sends. */
function makePeer(
  { applied, truncated = 0, slowest = 0, compacts = true, isLeader = true }: Situation,
  peers = DEFAULT_PEER_POLICY,
) {
  const region = sampleRegion();
  const raftState = { hardState: { term: 1, vote: 0, commit: applied }, lastIndex: applied, lastTerm: 1 };
  const applyState = { appliedIndex: applied, truncatedIndex: truncated, truncatedTerm: 1 };
  const entries = Array.from({ length: applied - truncated }, (_, i) => makeEntry(1, truncated + 1 + i, bytesOf('x')));
  const storage = {
    hardState: () => raftState.hardState,
    confState: () => ({ nodes: [11, 12, 13] }),
    truncated: () => ({ index: truncated, term: 1 }),
    entries: () => entries,
    appliedIndex: () => applied,
  };
  const sent: RaftMessage[] = [];
  const snapshots: Message[] = [];
  const acknowledged: Proposal[] = [];
  const environment: Partial<PeerEnvironment> = {
    config: storeConfigWithDefaults({
      clusterId: 1,
      storeId: 1,
      regions: [],
      compacts,
      logEntriesThreshold: THRESHOLD,
      logEntriesLimit: LIMIT,
    }),
    transport: { send: (message: RaftMessage) => void sent.push(message) } as Transport,
    snapshots: {
      send: (_: Peer, message: Message) => void snapshots.push(message),
      bytesSent: () => 0,
    } as unknown as SnapshotSender,
    observer: { changed: () => undefined, acknowledged: (_, proposal) => acknowledged.push(proposal) },
    random: () => 0,
    policies: { peers },
  };
  const peer = new Peer({ region, raftState, applyState, storage }, environment as PeerEnvironment);
  if (isLeader) lead(peer, slowest);
  return { peer, sent, snapshots, acknowledged };
}

/**
 * Makes the peer the leader, with the vote of peer 12. Peer 12 has the whole log, and peer 13 has the log up to
 * `slowest`.
 */
function lead(peer: Peer, slowest: number): void {
  const step = (from: number, msgType: MessageType, index = 0): void =>
    peer.raft.step(makeMessage(msgType, 11, { from, term: TERM, index }));
  peer.raft.campaign();
  step(12, MessageType.MsgRequestVoteResponse);
  step(12, MessageType.MsgAppendResponse, peer.status().lastIndex);
  if (slowest > 0) step(13, MessageType.MsgAppendResponse, slowest);
}

/** The compaction that the peer proposes at its next tick. */
function compaction(situation: Situation): CompactLogRequest | undefined {
  const { peer } = makePeer(situation);
  const { lastIndex } = peer.status();
  peer.tick();
  const [entry, ...others] = peer.inspect().log.entries.filter(({ index }) => index > lastIndex);
  expect(others).toEqual([]);
  return entry && decodeCommand(entry.data).adminRequest!.compactLog;
}

describe('a leader compacts', () => {
  test.each<[string, Situation, number | undefined]>([
    ['nothing below the threshold', { applied: 4, slowest: 4 }, undefined],
    ['what everybody has, when that is enough', { applied: 7, slowest: 5 }, 5],
    ['nothing as long as a slow follower still needs it', { applied: 9, slowest: 4 }, undefined],
    ['only what is applied', { applied: 6, slowest: 7 }, 6],
    ['all applied entries at the limit, even if a member still needs them', { applied: 10, slowest: 4 }, 10],
    ['by what is there, not by what was discarded before', { applied: 14, truncated: 10, slowest: 14 }, undefined],
    ['after what was discarded before', { applied: 16, truncated: 10, slowest: 15 }, 15],
  ])('%s', (_, situation, compactIndex) => {
    expect(compaction(situation)).toEqual(compactIndex && { compactIndex, compactTerm: 1 });
  });

  test('as long as it leads, and only where logs are compacted', () => {
    expect(compaction({ applied: 10, isLeader: false })).toBeUndefined();
    expect(compaction({ applied: 10, compacts: false })).toBeUndefined();
  });
});

test('a message goes to the store of its receiver, and is dropped if the receiver is not a peer', () => {
  const { peer, sent } = makePeer({ applied: 1 });
  for (const to of [13, 99]) peer.send(makeMessage(MessageType.MsgHeartbeat, to));
  expect(sent.map(({ toPeer }) => toPeer)).toEqual([{ id: 13, storeId: 3 }]);
});

test('a snapshot goes by way of those who read it', () => {
  const { peer, sent, snapshots } = makePeer({ applied: 1 });
  peer.send(makeMessage(MessageType.MsgSnapshot, 13));
  expect([sent.length, snapshots.length]).toEqual([0, 1]);
});

test('an observer hears of each command that succeeds, before its client does, and of no other command', () => {
  const { peer, acknowledged } = makePeer({ applied: 1 });
  const heard: number[] = [];
  const callback: Callback = {
    answer: () => heard.push(acknowledged.length),
    outcomeUnknown: () => heard.push(acknowledged.length),
  };
  for (let i = 0; i < 3; i++)
    peer.request(writeCommand({ regionId: 7, peer: undefined, regionEpoch: undefined, term: 0 }, []), callback);
  const [refused, unknown, done] = peer.proposals.map((proposal) => proposal.callback);
  refused!.answer(refusal(TERM, staleCommand()));
  unknown!.outcomeUnknown();
  done!.answer(success(TERM, []));
  expect(heard).toEqual([0, 0, 1]);
  expect(acknowledged).toEqual([expect.objectContaining({ index: 5, term: TERM })]);
});

test.each<[string, Partial<RaftRequestHeader>, object | undefined]>([
  [
    'another epoch',
    { regionEpoch: { confVer: 1, version: 2 } },
    { epochNotMatch: { currentRegions: [sampleRegion()] } },
  ],
  ['another peer', { peer: { id: 99, storeId: 1 } }, { message: expect.stringContaining('for peer 99 of region 7') }],
  ['the region as it is', { regionEpoch: { confVer: 1, version: 1 }, peer: { id: 11, storeId: 1 } }, undefined],
])('where regions never change, a leader proposes no command for what is not there: %s', (_, sent, refused) => {
  const { peer } = makePeer({ applied: 1 });
  const answers: object[] = [];
  const header = { regionId: 7, peer: undefined, regionEpoch: undefined, term: 0, ...sent };
  const write = { type: 'put', cf: 'default', key: bytesOf('k'), value: bytesOf('v') } as const;
  for (const command of [writeCommand(header, [write]), readCommand(header)])
    peer.request(command, {
      answer: (response) => answers.push(response.header!.error!),
      outcomeUnknown: () => undefined,
    });
  expect(answers).toMatchObject(refused === undefined ? [] : [refused, refused]);
  expect(peer.proposals).toHaveLength(refused === undefined ? 2 : 0);
});

test('a store that has a region without a peer of it has lost its mind', () => {
  const region = sampleRegion({ peers: [{ id: 12, storeId: 2 }] });
  const { peer } = makePeer({ applied: 0 });
  const environment = { config: storeConfigWithDefaults({ clusterId: 1, storeId: 1, regions: [] }) } as PeerEnvironment;
  expect(
    () =>
      new Peer(
        { region, raftState: peer.raftState, applyState: peer.applyState, storage: undefined as never },
        environment,
      ),
  ).toThrow('has no peer on this store');
});

describe('a subscriber has a write exactly once when its client is answered', () => {
  function published(checks: number, policy?: PeerPolicy): number | undefined {
    const { peer } = makePeer({ applied: 1 }, policy);
    const subscription = peer.subscribeToWrites();
    const command = writeCommand({ regionId: 7, peer: undefined, regionEpoch: undefined, term: 0 }, [
      { type: 'delete', cf: 'lock', key: bytesOf('k') },
    ]);
    peer.request(command, { answer: () => undefined, outcomeUnknown: () => undefined });
    for (let i = 0; i < checks; i++) peer.checkApply(command);
    peer.proposals[0]!.callback.answer(success(TERM, []));
    return subscription.take()?.length;
  }

  test('even if lab2b asks checkApply twice', () => {
    expect(published(2)).toBe(1);
  });

  test('even if lab2b wraps the callback', () => {
    const drive: PeerPolicy['drive'] = (_, driver) => ({
      ...driver,
      propose: (command, callback) =>
        driver.propose(command, {
          answer: (response) => callback.answer(response),
          outcomeUnknown: () => callback.outcomeUnknown(),
        }),
    });
    expect(published(1, { raftConfig: {}, drive })).toBe(1);
  });
});
