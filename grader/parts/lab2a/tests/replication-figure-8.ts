import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { paper } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import { check } from '#harness/scenario/check';
import { commitsTooMuch } from '#harness/scenario/raft/describe-status';
import { alwaysUnsafe } from '#harness/verdict/cause';
import type { MemoryRaftStorage } from '#kit/raft/storage';
import { type Message, MessageType } from '#kit/wire/raft';
import { storageWith } from '#grader/parts/scenarios/raft/fake-messages';
import { ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';

import { readLog } from './read-log';
import { waitsForOwnEntry } from './replication-huge-log';

const PROPERTY = 'commit';
const FROM_LEADER: readonly MessageType[] = [MessageType.MsgAppend, MessageType.MsgHeartbeat];

export const figure8 = gradedTest('lab2ab', 'figure-8', {
  title: 'A leader commits an entry of an earlier term only together with an entry of its own term',
  points: 1,
  references: paper('section 5.4.2 and figure 8'),
  docsAnchor: 'commit',
  cases: () => [
    testCase('A majority does not commit an entry of an earlier term: it can still be replaced', overwritten),
    testCase("An entry of an earlier term is committed together with the leader's own entry", committed),
    testCase('Neither many entries nor a long wait commit an entry of an earlier term', waitsForOwnEntry, {
      onlyWith: PADDING,
    }),
  ],
});

/** Figure 8 (a): S1 has led term 2, elected by S2 and S3. Its entry 2@2 has reached only S2. */
function storageInPartA(id: number): MemoryRaftStorage {
  return storageWith(id <= 2 ? [1, 2] : [1], { term: 2, vote: id <= 3 ? 1 : 0, commit: 1 });
}

/** Figure 8 (b): S3 and S4 elect S5 in term 3. It crashes before any other node has its no-op entry, 2@3. */
async function partB(context: ScenarioContext): Promise<ScriptedGroup> {
  // Limit each append to one entry with data, so that the entry of term 2 is sent without the entry of term 4.
  const group = await ScriptedGroup.start(context, { size: 5, maxAppendBytes: 1, storage: storageInPartA });
  group.isDropped = ({ from, to, msgType }) => from === 1 || to === 1 || FROM_LEADER.includes(msgType);
  await group.elect(5);
  group.expect(5, { lastIndex: 2 }, 'proposals', 'Figure 8 (b): node 5 is elected, and appends its no-op entry');
  await group.restart(5);
  return group;
}

/**
 * Figure 8 (c): S1 leads term 4, and copies 2@2 to S3. Unlike in the paper, S2 also gets the no-op entry 3@4, because
 * only its response to that append tells S1 that it has 2@2. Two of five nodes are still no majority.
 */
async function partC(context: ScenarioContext): Promise<ScriptedGroup> {
  const group = await partB(context);
  // Nothing is delivered after a wrong commit, so that the story of the failure ends with it.
  group.isDropped = (message) => group.status(1).commit > 1 || isDroppedInPartC(group, message);
  await group.elect(1);
  await group.run(2 * group.electionTicks, [1]);
  for (const id of [1, 2, 3, 4]) {
    const { commit } = group.status(id);
    const unsafe = commitsTooMuch({ commit: 1 }, group.status(id));
    check(
      commit === 1,
      PROPERTY,
      () =>
        `Figure 8 (c): 2@2 is on a majority in term ${group.status(1).term}, but node 5 can still be elected and ` +
        `replace it with 2@${group.driver(5).node.termAt(2)}. Expected commit index 1 on node ${id}, found ${commit}.`,
      () => ({ actors: [`node ${id}`, 'node 5', 'node 2'], fields: ['commit', 'log', 'vote'], unsafe }),
    );
  }
  const { lastIndex } = group.status(3);
  check(
    lastIndex === 2,
    lastIndex > 2 ? 'log' : 'pipelining',
    () => `Expected entry 2 alone on node 3, since maxAppendBytes is 1. Found last index ${lastIndex}.`,
  );
  return group;
}

/**
 * Whether to drop a message to produce figure 8 (c). S5 is cut off, and S4 gets no appends. S3 gets no append with an
 * entry of the leader's own term, unless its log is too short to accept it.
 */
function isDroppedInPartC(group: ScriptedGroup, { msgType, from, to, index, entries, term }: Message): boolean {
  if (from === 5 || to === 5) return true;
  if (msgType !== MessageType.MsgAppend || to === 2) return false;
  return to === 4 || (entries.some((entry) => entry.term === term) && group.status(to).lastIndex >= index);
}

/** Figure 8 (d): S1 crashes. S3 and S4 elect S5 in term 5, and it overwrites the entry that was on a majority. */
async function overwritten(context: ScenarioContext): Promise<void> {
  const group = await partC(context);
  const term = group.driver(5).node.termAt(2);
  group.connectOnly(2, 3, 4, 5);
  await group.elect(5);
  await group.run(2 * group.electionTicks, [5]);
  const { commit } = group.status(5);
  check(
    commit >= 3,
    PROPERTY,
    () => `Figure 8 (d): node 5 leads and reaches a majority. Expected commit index 3 or more, found ${commit}.`,
  );
  const log = await readLog(group, 3);
  check(
    log[1]?.term === term,
    'log matching',
    () => `Figure 8 (d): expected the leader's entry 2@${term} on node 3, found 2@${log[1]?.term}.`,
  );
}

/** Figure 8 (e): a majority receives the entry of term 4, too. */
async function committed(context: ScenarioContext): Promise<void> {
  const group = await partC(context);
  group.connectOnly(1, 2, 3);
  await group.run(2 * group.electionTicks, [1]);
  const { commit, lastIndex } = group.status(1);
  for (const id of [2, 3]) {
    const { lastIndex: found } = group.status(id);
    check(
      found === lastIndex,
      'pipelining',
      () =>
        `Figure 8 (e): the network no longer loses messages between the leader, node 1, and node ${id}. Expected ` +
        `all ${lastIndex} entries on node ${id} after ${2 * group.electionTicks} ticks, found last index ${found}.`,
    );
  }
  check(
    commit === lastIndex,
    PROPERTY,
    () =>
      `Figure 8 (e): a majority has all entries of the leader. Expected commit index ${lastIndex}, found ${commit}.`,
  );
  group.connectOnly(2, 3, 4, 5);
  for (let time = 0; time < 5; time++) {
    group.campaign(5);
    await group.settle();
    check(
      group.status(5).role !== 'leader',
      'elections',
      () => 'Figure 8 (e): expected node 5, which lacks a committed entry, not to be elected. Found it as leader.',
      alwaysUnsafe,
    );
  }
}
