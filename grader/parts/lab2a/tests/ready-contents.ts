/**
 * How to read these cases: `entries(1, 3, 4)` are the entries of term 1 from index 3 to index 4. With
 * `node.append(2, [4, 1], …, 5)`, the leader of term 2 sends entries that follow entry 4@1, and the commit index 5.
 */
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { bytesOf } from '#kit/bytes';
import { makeEntry } from '#kit/raft/message';
import { MessageType } from '#kit/wire/raft';
import { quantity } from '#kit/quantity';
import { ScriptedNode } from '#grader/parts/scenarios/raft/scripted-node';

import { READY_TEST, READY, entries, expectEntries, toApply, toPersist } from './ready-expectations';

export const readyHoldsWhatIsNew = gradedTest('lab2ac', 'ready-holds-what-is-new', {
  ...READY_TEST,
  title: 'A ready contains all new entries and messages, and repeats none. If nothing is new, there is no ready',
  casesAreParts: false,
  cases: () => [
    testCase('A follower hands out each new entry once to persist, and once to apply', asFollower),
    testCase('The leader of a group of one hands out each entry once to persist and to apply', asLeader),
  ],
});

async function asFollower(context: ScenarioContext): Promise<void> {
  const node = await ScriptedNode.start(context);
  node.expectNothing('A new node');
  node.append(1, [0, 0], entries(1, 1, 3));
  const first = node.finishNext();
  expectEntries(first.entries, entries(1, 1, 3), 'A follower appended three entries. To persist');
  expectEntries(first.committedEntries, [], 'None of them is committed. To apply');
  const responses = first.messages.filter(
    ({ msgType, to }) => msgType === MessageType.MsgAppendResponse && (to as number) === 2,
  );
  check(
    responses.length > 0,
    READY,
    () => 'A follower appended entries. Expected a response to the leader in its ready, found none.',
  );
  node.expectNothing('After advance without changes');

  node.append(1, [3, 1], [], 2);
  const second = node.finishNext();
  expectEntries(second.entries, [], 'Only the commit index changed. To persist');
  expectEntries(second.committedEntries, entries(1, 1, 2), 'Entries 1 and 2 became committed. To apply');
  node.expectStatus({ applied: 2 }, 'Entries 1 and 2 were applied');
  node.expectNothing('After advance without changes');

  node.append(1, [3, 1], entries(1, 4, 4), 3);
  const third = node.settle();
  expectEntries(toPersist(third), entries(1, 4, 4), 'One more entry. To persist');
  expectEntries(toApply(third), entries(1, 3, 3), 'Entry 3 became committed. To apply');
  node.expectStatus({ applied: 3 }, 'Entry 3 was applied');
}

/** The leader may commit an entry immediately, or only once it is durable. So all readies are checked together. */
async function asLeader(context: ScenarioContext): Promise<void> {
  const node = await ScriptedNode.start(context, { members: [1] });
  node.node.campaign();
  const begin = node.settle();
  node.propose('a');
  node.propose('b');
  const both = node.settle();
  const all = [...begin, ...both];
  const persisted = toPersist(all);
  const expected = ['', 'a', 'b'].map((text, i) => makeEntry(1, i + 1, bytesOf(text)));
  expectEntries(persisted, expected, 'The leader of a group of one. To persist in total');
  expectEntries(toApply(all), persisted, 'The leader of a group of one. To apply in total');
  node.expectStatus({ applied: persisted.length }, `${quantity(persisted.length, 'entry', 'entries')}: all applied`);
}
