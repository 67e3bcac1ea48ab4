/**
 * How to read these cases: `entries(1, 3, 4)` are the entries of term 1 from index 3 to index 4. With
 * `node.append(2, [4, 1], …, 5)`, the leader of term 2 sends entries that follow entry 4@1, and the commit index 5.
 */
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { check } from '#harness/scenario/check';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { MemoryRaftStorage } from '#kit/raft/storage';
import { MessageType } from '#kit/wire/raft';
import { ScriptedNode, loadCode } from '#grader/parts/scenarios/raft/scripted-node';

import { READY_TEST, READY, entries, expectEntries, expectHardState, toApply, toPersist } from './ready-expectations';

type Code = Awaited<ReturnType<typeof loadCode>>;

export const restartFromStorage = gradedTest('lab2ac', 'ready-after-restart', {
  ...READY_TEST,
  title: 'After a restart, a ready does not ask the host to store or apply anything a second time',
  casesAreParts: false,
  async cases(context) {
    const code = await loadCode(context);
    return [
      testCase('A restarted node does not persist or apply anything a second time', () => repeatsNothing(code)),
      testCase('A vote that a ready has made durable still holds after a restart', () => keepsVote(code)),
    ];
  },
});

function repeatsNothing(code: Code): void {
  const storage = new MemoryRaftStorage();
  fill(new ScriptedNode(code, { storage }));

  const again = new ScriptedNode(code, { storage });
  const readies = again.settle();
  expectEntries(toPersist(readies), [], 'After a restart all entries are durable. To persist');
  expectEntries(
    toApply(readies),
    entries(1, 3, 4),
    'Before the crash, entry 2 was applied, and the commit index was 4. To apply',
  );
  for (const { hardState } of readies) expectHardState(hardState, undefined, 'After a restart without changes');
  again.expectStatus({ applied: 4 }, 'After a restart, all entries up to 4 were applied');

  again.append(2, [4, 1], entries(2, 5, 6), 5);
  const next = again.settle();
  const replaced = 'A new leader replaced entry 5 and added entry 6';
  expectEntries(toPersist(next), entries(2, 5, 6), `${replaced}. To persist`, 'log matching');
  expectEntries(toApply(next), entries(2, 5, 5), 'Entry 5 was committed. To apply');
}

/**
 * Entries 1 to 5 are durable, 1 and 2 are applied. Entries 3 and 4 are committed, but the node crashes before it
 * applies them.
 */
function fill(node: ScriptedNode): void {
  node.append(1, [0, 0], entries(1, 1, 5), 2);
  node.settle();
  node.append(1, [5, 1], [], 4);
  node.disk.persist(node.ready());
}

function keepsVote(code: Code): void {
  const voter = new ScriptedNode(code);
  voter.step(MessageType.MsgRequestVote, 3, { term: 7 });
  voter.disk.persist(voter.ready());

  const node = new ScriptedNode(code, { storage: voter.disk.storage });
  node.step(MessageType.MsgRequestVote, 2, { term: 7 });
  const responses = node.settle().flatMap(({ messages }) => messages.filter(({ to, reject }) => to === 2 && !reject));
  const granted = responses.some(({ msgType }) => msgType === MessageType.MsgRequestVoteResponse);
  check(
    !granted,
    READY,
    () =>
      'A node voted for node 3 in term 7 and restarted. Expected it to reject node 2 in term 7, found a granted ' +
      'vote: the hard state of its ready lacked the vote.',
    alwaysUnsafe,
  );
}
