import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { extraPeers } from '#grader/parts/scenarios/regions/settings';
import { CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import { paper } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { RAFT_COLUMN_FAMILY, raftStateKey } from '#kit/store/layout';
import { decodeRaftState } from '#kit/store/records';
import type { HardState } from '#kit/wire/raft';

import { expectHostCalls } from './expectations';
import { makeRegion, splitAt } from './regions';
import { RegionStore } from './region-store';
import { VARIED_DEFAULTS } from './region-values';
import { INITIAL, expectInitialLog, expectStarted } from './split-records';

const PROPERTY = 'early right half';

interface EarlyPeer {
  /** The hard state that the store already holds for the right half. */
  readonly early: HardState;
  /** The term and the vote with which the new peer must start. */
  readonly expected: Pick<HardState, 'term' | 'vote'>;
  readonly what: string;
}

const EARLY_PEERS: readonly EarlyPeer[] = [
  { early: { term: 0, vote: 0, commit: 0 }, expected: { term: 5, vote: 0 }, what: 'no hard state' },
  { early: { term: 5, vote: 0, commit: 0 }, expected: { term: 5, vote: 0 }, what: 'no vote in the initial term' },
  {
    early: { term: 6, vote: 82, commit: 0 },
    expected: { term: 6, vote: 82 },
    what: 'a vote in the term after the initial one',
  },
  { early: { term: 60, vote: 83, commit: 0 }, expected: { term: 60, vote: 83 }, what: 'a vote in a higher term' },
  { early: { term: 60, vote: 0, commit: 0 }, expected: { term: 60, vote: 0 }, what: 'no vote in a higher term' },
  // The vote can be for a peer other than 81 to 83, which the split creates: the right half may have added peers since
  // the split.
  {
    early: { term: 7, vote: 95, commit: 0 },
    expected: { term: 7, vote: 95 },
    what: 'a vote for a peer that was added after the split',
  },
];

export const earlyRightHalf = gradedTest('lab3b', 'early-right-half', {
  ...VARIED_DEFAULTS,
  settings: [...VARIED_DEFAULTS.settings, CLUSTER_INPUTS],
  title:
    "If the right half's peer already has a term and a vote, a split keeps both. That peer still gets the initial log",
  points: 2,
  references: paper('section 5.2'),
  docsAnchor: 'a-right-half-that-is-there-already',
  cases: () => [
    testCase("The right half's peer keeps its term and vote, and gets the initial log", keepsVote),
    testCase('The peer keeps its vote in a region of two peers too', keepsVoteOfTwo, { onlyWith: CLUSTER_INPUTS }),
    testCase('A new peer does not get the vote of an earlier one', splitsTwice, { onlyWith: CLUSTER_INPUTS }),
  ],
});

/**
 * Other stores have split first, so the right half's peer on this store may have voted before its store splits. If it
 * forgot that vote, it could vote twice in one term. The hard states of other regions must not affect it.
 */
async function keepsVote(context: ScenarioContext, stores = [1, 2, 3], earlyPeers = EARLY_PEERS): Promise<void> {
  const store = await RegionStore.start(context);
  const { values } = store;
  // The terms up to the initial one stay, because the test is about their relation to it.
  const varied = ({ term, vote }: Pick<HardState, 'term' | 'vote'>): HardState => ({
    term: term > INITIAL.term ? values.term(term) : term,
    vote: values.id(vote),
    commit: 0,
  });
  const extra = stores.length === 2 ? [] : extraPeers(context);
  const rightId = values.id(8);
  for (const plain of earlyPeers) {
    const [early, expected] = [varied(plain.early), varied(plain.expected)];
    const peer = await store.variedPeer(values.region(makeRegion({ stores }), extra));
    for (const regionId of [7, 9]) peer.hardStates.set(values.id(regionId), { term: 99, vote: 71, commit: 50 });
    peer.hardStates.set(rightId, early);
    const when =
      `A split creates region ${rightId}, for which this store has ${plain.what} ` +
      `(term ${early.term}, vote ${early.vote})`;
    const { tree, finish } = store.apply(peer, values.request(splitAt('g', 8, stores), extra));
    expectInitialLog(tree, rightId, expected, PROPERTY, when);
    const { commit } = decodeRaftState(tree.get(RAFT_COLUMN_FAMILY, raftStateKey(rightId))).hardState;
    check(
      commit === INITIAL.commit,
      PROPERTY,
      () => `${when}. Expected the commit index ${INITIAL.commit} of the initial log on disk, found ${commit}.`,
    );
    await finish();
    expectHostCalls(peer, { started: [rightId] }, PROPERTY, when);
    expectStarted(peer.started[0]!, tree, PROPERTY, when);
  }
}

/** A right half of two peers cannot add a peer without this store, so only peer 82 can have asked for a vote. */
async function keepsVoteOfTwo(context: ScenarioContext): Promise<void> {
  const possible = EARLY_PEERS.filter(({ early }) => [0, 82].includes(early.vote));
  await keepsVote(context, [1, 2], possible);
}

/** One region splits twice. Only the peer of the first right half has voted. */
async function splitsTwice(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const peer = await store.peer(makeRegion());
  peer.hardStates.set(8, { term: 60, vote: 83, commit: 0 });
  await store.apply(peer, splitAt('h', 8)).finish();
  const { tree } = store.apply(peer, splitAt('f', 9));
  const when = 'A split has created region 8, whose peer had voted. Another one creates region 9, without a hard state';
  expectInitialLog(tree, 9, { term: INITIAL.term, vote: 0 }, PROPERTY, when);
}
