/** The contracts of the functions in `joint-consensus.ts` that decide commits and elections, and handle snapshots. */
import type { Clause, Contracts } from '#grader/diagnosis/contracts/contract';
import { showList } from '#grader/diagnosis/contracts/values';
import { REPLICATING } from '#grader/parts/lab2a/contracts/leading';
import { describeNode, onNode } from '#grader/parts/lab2a/contracts/node-call';
import { ROLE_CHANGE } from '#grader/parts/lab2a/contracts/roles';
import { findUnappliedChange, knownTerm } from '#grader/parts/scenarios/raft/log-facts';
import { ascending, describeConfState, newConfState } from '#kit/raft/conf-state';
import type * as JointConsensus from '#labs/lab5c/joint-consensus';

import { isJointMajority, votersOf } from '../tests/drawn-configurations';
import { nodesOf } from '../tests/joint-group';
import { CHANGES, MEMBERS_FOLLOW } from './changes';
import { copyConfiguration, describeConfiguration, expectConfiguration, isValid } from './configuration';

const COMMITS_SAFELY: Clause = {
  broken: 'committed an entry that is not yet safe',
  hint: 'Whose copies count in this configuration, and which term must the entry have?',
};
const COMMITS_AT_ONCE: Clause = {
  broken: 'did not commit the highest entry of its term that a majority has',
  hint: 'Which indexes can be the highest one on a majority? Does your code try each, and compare them as numbers?',
};
const DECIDES_ELECTION: Clause = {
  broken: 'chose the wrong role after counting the votes',
  hint: 'Whose votes count in this configuration? When has a candidate won, and when can it no longer win?',
};
const KEEPS_TERM: Clause = {
  broken: 'changed the term or the vote',
  hint: 'Does the end of an election start a new term?',
};
const MAY_CAMPAIGN: Clause = {
  broken: 'gave the wrong answer about whether the node may campaign',
  hint: 'Does this node vote in either group? Which entries, of which types, could make its configuration out of date?',
};
const SAVES: Clause = {
  broken: 'did not return the members and the whole configuration',
  hint: 'The receiver of a snapshot skips the entries of all changes. What does it need to know instead?',
};
const RESTORES: Clause = {
  broken: 'did not adopt the configuration of the snapshot',
  hint: "What may remain of the node's old configuration? Who votes if the snapshot has no `v2`?",
};

export const JOINT_CONSENSUS: Contracts<typeof JointConsensus> = {
  ...CHANGES,

  maybeCommitJoint(call, state) {
    const { confState, log, term } = state;
    call.requires(isValid(confState));
    const voters = votersOf(confState);
    const matchOf = (id: number): number => state.progress.get(id)?.match ?? 0;
    const holders = (index: number): number[] => voters.filter((id) => matchOf(id) >= index);
    const isSafe = (index: number): boolean =>
      knownTerm(log, index) === term && isJointMajority(confState, holders(index));
    const expected = Math.max(log.committed, ...voters.map(matchOf).filter(isSafe));
    onNode(call, state, {
      got({ members }) {
        const index = Math.max(expected, log.committed);
        const matches = members.map((id) => `${id}: ${matchOf(id)}`).join(', ');
        const entry = `Entry ${index} has term ${knownTerm(log, index)}.`;
        return `${describeConfiguration(confState)} The \`match\` of each member was ${matches}. ${entry}`;
      },
      changes: REPLICATING,
      ensure: (before) =>
        call.expect(log.committed > expected ? COMMITS_SAFELY : COMMITS_AT_ONCE, {
          committed: [expected, log.committed, before.log.committed],
        }),
    });
  },

  countVotesJoint(call, state) {
    const { confState, votes, config } = state;
    call.requires(isValid(confState));
    const answering = (answer: boolean): number[] => ascending(votes.keys()).filter((id) => votes.get(id) === answer);
    const [granted, rejected] = [answering(true), answering(false)];
    const expected = isJointMajority(confState, [config.id, ...granted]) ? 'leader' : 'candidate';
    const possible = votersOf(confState).filter((id) => !rejected.includes(id));
    onNode(call, state, {
      got: () =>
        `${describeConfiguration(confState)} The votes were: ${showList(granted)}. ` +
        `The rejections were: ${showList(rejected)}.`,
      changes: () => (state.role === 'candidate' ? [] : ROLE_CHANGE),
      ensure({ term, vote }) {
        const hasLost = state.role === 'follower' && !isJointMajority(confState, possible);
        if (!hasLost) call.expect(DECIDES_ELECTION, { role: [expected, state.role] });
        call.expect(KEEPS_TERM, { term: [term, state.term], vote: [vote, state.vote] });
      },
    });
  },

  mayCampaignJoint(call, state) {
    const { confState, config, log } = state;
    call.requires(isValid(confState));
    const change = findUnappliedChange(log);
    call.given(
      () =>
        `${describeNode(config.id, state)} ${describeConfiguration(confState)} It had applied ${log.applied} and ` +
        `committed ${log.committed}, with ${change ? `a change at ${change.index}` : 'no change'} in between.`,
    );
    const expected = votersOf(confState).includes(config.id) && change === undefined;
    // As in lab3a, a node may also wait until its snapshot is installed.
    if (expected && state.pendingSnapshot !== undefined) return;
    call.onReturn((result) => call.expect(MAY_CAMPAIGN, { result: [expected, Boolean(result)] }));
  },

  saveConfState(call, state) {
    const [confState, members] = [copyConfiguration(state.confState), ascending(state.members)];
    call.given(() => describeConfiguration(confState));
    call.onReturn((result) => {
      call.expect(SAVES, { nodes: [members, result?.nodes && ascending(result.nodes)] });
      expectConfiguration(call, SAVES, confState, result?.v2);
    });
  },

  restoreConfState(call, state, { nodes, v2 }) {
    const expected = copyConfiguration(v2 ?? newConfState(nodes));
    call.requires(isValid(expected));
    const old = copyConfiguration(state.confState);
    call.given(
      () =>
        `${describeConfiguration(old)} The snapshot had the nodes ${showList(nodes)}, and ` +
        `${v2 ? `the configuration "${describeConfState(expected)}"` : 'no `v2`'}.`,
    );
    call.onReturn(() => {
      expectConfiguration(call, RESTORES, expected, state.confState);
      call.expect(MEMBERS_FOLLOW, { members: [nodesOf(expected), state.members] });
    });
  },
};
