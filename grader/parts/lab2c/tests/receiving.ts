import { ELECTION_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import {
  appendMessage,
  compactTo,
  entriesOf,
  storageWith,
  voteRequest,
} from '#grader/parts/scenarios/raft/fake-messages';
import { type ScriptedCode, loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import { CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import { equalValues } from '#harness/checkers/difference';
import { check, checkBytes, checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { bytesOf } from '#kit/bytes';
import { MessageType } from '#kit/wire/raft';
import { alwaysUnsafe } from '#harness/verdict/cause';

import { compactedLog, snapshotMessage } from './compacted-log';
import { RECEIVING_SETTINGS, drawnSnapshotCases } from './drawn-snapshots';
import { SnapshotNode, installed, installedIndexes, messagesOf } from './snapshot-node';
import { SNAPSHOT_DEFAULTS } from './snapshot-defaults';

const PROPERTY = 'receiving snapshots';

export const snapshotRestores = gradedTest('lab2c', 'snapshot-restores', {
  ...SNAPSHOT_DEFAULTS,
  title:
    "A snapshot replaces a follower's log and members. All entries up to the snapshot's index count " +
    'as committed and applied',
  points: 2,
  settings: [...RECEIVING_SETTINGS, CLUSTER_INPUTS],
  docsAnchor: 'receiving',
  casesAreParts: false,
  async cases(context) {
    const code = await loadCode(context);
    return [
      testCase("A snapshot replaces a follower's log and members", () => replacesShortLog(code)),
      testCase('A snapshot replaces a log that is already compacted', replacesCompactedLog),
      testCase('A follower with an empty log accepts a snapshot', replacesEmptyLog),
      testCase('A snapshot replaces entries that have not appeared in a ready yet', replacesUnpersistedEntries),
      testCase("A snapshot replaces the members, but keeps the follower's vote", keepsVote),
      testCase('A follower accepts entries before it has handed out the snapshot', takesEntriesWithSnapshot),
      testCase("The next append continues after the snapshot's last entry", endsWithTheSnapshot),
      testCase("A voter compares a candidate's log with the snapshot's last entry", votesByLog),
      testCase('A snapshot ends a campaign, and resets the election timer', resetsElectionTimeout),
      ...drawnSnapshotCases(code),
      testCase('A follower accepts a snapshot whatever its old members are', replacesOtherMembers, {
        onlyWith: CLUSTER_INPUTS,
        isPart: true,
      }),
    ];
  },
});

function replacesShortLog(code: ScriptedCode): void {
  const node = new SnapshotNode(code, { property: PROPERTY, storage: storageWith([1, 1, 1, 1, 1], { commit: 2 }) });
  replacesTheLog(node, 'A follower with entries 1 to 5 of term 1');
}

async function replacesCompactedLog(context: ScenarioContext): Promise<void> {
  const node = await SnapshotNode.start(context, { property: PROPERTY, storage: compactedLog(10, 12) });
  replacesTheLog(node, 'A follower whose log begins after 10@2');
}

async function replacesEmptyLog(context: ScenarioContext): Promise<void> {
  const node = await SnapshotNode.start(context, { property: PROPERTY, storage: storageWith([]) });
  replacesTheLog(node, 'A new follower');
}

/** Node 3 was removed and node 10 was added. */
const MEMBERS = [10, 2, 1];

/** The leader of term 4 sends a snapshot that lies beyond the node's log. It stands for all entries up to 20. */
function replacesTheLog(node: SnapshotNode, who: string): void {
  const data = bytesOf('everything');
  const readies = node.snapshot(4, { index: 20, term: 3, members: MEMBERS, data });
  const what = `${who} received a snapshot as of 20@3`;
  node.expectLog('nothing after 20@3', what);
  node.expectStatus({ lastIndex: 20, commit: 20, applied: 20, term: 4, role: 'follower', leader: 2 }, what);
  node.expectStatus({ members: [1, 2, 10] }, `${what} that names the members 10, 2, 1`);
  node.expectResponse(readies, 20, what);
  check(
    equalValues(installedIndexes(readies), [20]),
    PROPERTY,
    () => `${what}. Expected one snapshot in the readies, as of 20; found ${installed(readies)}.`,
    node.harm,
  );
  checkBytes(
    readies.find(({ snapshot }) => snapshot !== undefined)!.snapshot!.data,
    data,
    PROPERTY,
    `${what}. The data of the snapshot in the ready`,
    alwaysUnsafe,
  );
  const { term, commit } = readies.findLast(({ hardState }) => hardState !== undefined)?.hardState ?? {
    term: 'none',
    commit: 'none',
  };
  const forgetsTerm = term !== 4;
  check(
    term === 4 && commit === 20,
    PROPERTY,
    () =>
      `${what} in term 4. Expected a hard state with term 4 and commit 20 in the readies, found term ${term} and ` +
      `commit ${commit}.`,
    () => ({ unsafe: forgetsTerm }),
  );
  const others = readies
    .flatMap(({ entries, committedEntries }) => [...entries, ...committedEntries])
    .map(({ index, term }) => `${index}@${term}`);
  check(others.length === 0, PROPERTY, () => `${what}. Expected no entries in the readies, found ${others.join(' ')}.`);
}

/** A follower's members can lack the sender or the follower itself. A new node has none. */
async function replacesOtherMembers(context: ScenarioContext): Promise<void> {
  for (const members of [[], [1, 3], [2, 3]]) {
    const storage = members.length === 0 ? undefined : compactTo(storageWith([1, 1, 2], { commit: 3 }), 3);
    const node = await SnapshotNode.start(context, { property: PROPERTY, members, storage });
    replacesTheLog(node, `A follower without entries (members: ${members.join(', ') || 'none'})`);
  }
}

async function replacesUnpersistedEntries(context: ScenarioContext): Promise<void> {
  const node = await SnapshotNode.start(context, { property: PROPERTY, storage: storageWith([1, 1, 1]) });
  node.node.step(
    appendMessage({ from: 2, to: 1, term: 4 }, { index: 3, logTerm: 1, entries: entriesOf([2, 2], 4), commit: 4 }),
  );
  replacesTheLog(node, 'A follower with entries 4 and 5 that are not persisted yet');
}

/** A snapshot must not clear the node's vote: a second vote in the same term could elect a second leader. */
async function keepsVote(context: ScenarioContext): Promise<void> {
  const storage = storageWith([1, 1, 1], { term: 4, vote: 2 });
  const node = await SnapshotNode.start(context, { property: PROPERTY, storage });
  node.snapshot(4, { index: 20, term: 3, members: [1, 2] });
  const what = 'A follower that voted for node 2 in term 4 received a snapshot as of 20@3';
  node.expectStatus({ term: 4, vote: 2 }, what);
  node.expectStatus({ members: [1, 2] }, `${what} that names the members 1 and 2, without the former member 3`);
}

async function takesEntriesWithSnapshot(context: ScenarioContext): Promise<void> {
  const node = await SnapshotNode.start(context, { property: PROPERTY, storage: storageWith([1]) });
  const what = 'A snapshot as of 20@3 arrived, and at once entries 21@4 22@4';
  node.node.step(snapshotMessage(4, { index: 20, term: 3 }));
  const append = appendMessage(
    { from: 2, to: 1, term: 4 },
    { index: 20, logTerm: 3, entries: entriesOf([4, 4], 21), commit: 20 },
  );
  const readies = node.receive(append);
  const entries = readies.flatMap((ready) => ready.entries.map(({ index }) => index));
  const found = `snapshots ${installed(readies)}, entries ${entries.join(' ') || 'none'}`;
  check(equalValues(installedIndexes(readies), [20]) && equalValues(entries, [21, 22]), PROPERTY, () => {
    return `${what}. Expected in the readies: snapshots 20, entries 21 22. Found: ${found}.`;
  });
  node.expectResponse(readies, 22, what);
  node.expectLog('21@4 22@4 after 20@3', what);
}

async function restored(context: ScenarioContext): Promise<SnapshotNode> {
  const node = await SnapshotNode.start(context, { property: PROPERTY, storage: storageWith([1, 1, 1, 1, 1]) });
  node.snapshot(4, { index: 20, term: 3, members: [1, 2, 3, 4] });
  return node;
}

async function endsWithTheSnapshot(context: ScenarioContext): Promise<void> {
  const node = await restored(context);
  const what = 'Entries 21@4 22@4 arrived after a snapshot as of 20@3';
  const append = appendMessage(
    { from: 2, to: 1, term: 4 },
    { index: 20, logTerm: 3, entries: entriesOf([4, 4], 21), commit: 21 },
  );
  const readies = node.receive(append);
  node.expectResponse(readies, 22, what);
  node.expectLog('21@4 22@4 after 20@3', what);
  const applied = readies.flatMap(({ committedEntries }) => committedEntries.map(({ index }) => index));
  const appliesUncommittedEntry = applied.includes(22);
  check(
    equalValues(applied, [21]),
    PROPERTY,
    () => `${what}, committed to 21. Expected entry 21 to apply, found ${applied.join() || 'none'}.`,
    () => ({ unsafe: appliesUncommittedEntry }),
  );
}

async function votesByLog(context: ScenarioContext): Promise<void> {
  const node = await restored(context);
  const ask = (from: number, term: number, index: number): boolean => {
    const readies = node.receive(voteRequest({ from, to: 1, term }, { index, logTerm: 3 }));
    return messagesOf(readies).some(({ msgType, reject }) => msgType === MessageType.MsgRequestVoteResponse && !reject);
  };
  check(
    !ask(3, 5, 19),
    PROPERTY,
    () =>
      'The log ends with a snapshot as of 20@3. Expected no vote for a candidate whose log ends at 19@3, found a vote.',
    alwaysUnsafe,
  );
  check(
    ask(4, 6, 20),
    PROPERTY,
    () =>
      'The log ends with a snapshot as of 20@3. Expected a vote for a candidate whose log ends at 20@3, found none.',
  );
}

/** A snapshot shows that there is a leader, as appends and heartbeats do. */
async function resetsElectionTimeout(context: ScenarioContext): Promise<void> {
  const node = await SnapshotNode.start(context, { property: PROPERTY, storage: storageWith([1]) });
  node.node.campaign();
  node.settleUnpersisted('a campaign');
  const { term, role } = node.status;
  checkEqual(role, 'candidate', 'elections', 'Node 1 of three started an election. Expected the role');
  node.snapshot(term, { index: 20, term: 1 });
  node.expectStatus({ role: 'follower', leader: 2 }, `A candidate received a snapshot of its term ${term} from node 2`);
  for (let piece = 1; piece <= 6; piece++) {
    for (let tick = 1; tick < ELECTION_TICKS; tick++) node.node.tick();
    // Every second snapshot is a duplicate of the previous one.
    node.snapshot(term, { index: 20 + Math.ceil(piece / 2), term: 1 });
  }
  node.expectStatus(
    { role: 'follower', term },
    `A follower received a snapshot every ${ELECTION_TICKS - 1} ticks, less than an election timeout`,
  );
}
