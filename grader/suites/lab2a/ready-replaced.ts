import { gradedTest } from '#grader/catalogue/define-test';
import { returningLeaders } from '#grader/scenarios/raft/returning-leaders';
import { CLUSTER_INPUTS } from '#grader/scenarios/settings';
import { check } from '#harness/scenario/check';

import { ID_OFFSET, LOG_SETTINGS } from './log-settings';
import { checkLongReady } from './long-log';
import { READY_TEST, READY, entries, expectEntries } from './ready-expectations';
import { randomReadies, readiesOfNonMembers } from './ready-random';
import { ScriptedNode } from '#grader/scenarios/raft/scripted-node';

export const changesBeforeAdvance = gradedTest('lab2ac', 'changes-between-ready-and-advance', {
  ...READY_TEST,
  seeds: 20,
  settings: [...LOG_SETTINGS, ID_OFFSET, CLUSTER_INPUTS],
  title: 'If the state changes between ready() and advance(), the next ready contains the changes',
  async run(context) {
    await moreEntries(await ScriptedNode.start(context));
    await replaced(await ScriptedNode.start(context), 2);
    await replaced(await ScriptedNode.start(context), 3);
    await replaced(await ScriptedNode.start(context), 5);
    await committed(await ScriptedNode.start(context));
    checkLongReady(await ScriptedNode.start(context));
    await randomReadies(context);
    await context.partWith(CLUSTER_INPUTS, readiesOfNonMembers);
    await returningLeaders(context, 'lab2ac', { sizes: [3], rounds: 6 });
    for (const last of [2, 3, 5])
      await context.partWith(CLUSTER_INPUTS, async () => replaced(await ScriptedNode.start(context), last, true));
  },
});

async function moreEntries(node: ScriptedNode): Promise<void> {
  node.append(1, [0, 0], entries(1, 1, 2));
  const first = node.ready();
  node.append(1, [2, 1], entries(1, 3, 4));
  node.finish(first);
  const second = node.finishNext();
  expectEntries(
    second.entries,
    entries(1, 3, 4),
    'Entries 3 and 4 were appended before entries 1 and 2 were persisted. To persist then',
  );
  check(
    second.messages.length > 0,
    READY,
    () => 'Expected a response to an append between ready and advance in the next ready, found none.',
  );
  node.expectNothing('After advance without changes');
}

/**
 * Before `advance` is called, entries 2 and 3 of a ready are replaced by new entries that end at index `last`.
 * @param knowsLeader whether the node has heard from the new leader before the ready, so that its term stays the same
 */
async function replaced(node: ScriptedNode, last: number, knowsLeader = false): Promise<void> {
  node.append(1, [0, 0], entries(1, 1, 3));
  if (knowsLeader) node.append(2, [1, 1], []);
  const first = node.ready();
  node.append(2, [1, 1], entries(2, 2, last));
  node.finish(first);
  const what =
    'A ready had entries 1 to 3 of term 1; before advance a new leader replaced the entries from 2 on by others, ' +
    `up to ${last}. To persist then`;
  expectEntries(node.finishNext().entries, entries(2, 2, last), what);
  node.expectNothing('After advance without changes');
}

async function committed(node: ScriptedNode): Promise<void> {
  node.append(1, [0, 0], entries(1, 1, 3), 1);
  const first = node.settle();
  node.append(1, [3, 1], [], 2);
  const second = node.ready();
  node.append(1, [3, 1], [], 3);
  node.finish(second);
  node.expectStatus({ applied: 2 }, 'Entry 2 was applied; entry 3 was committed before advance, and not applied');
  const applied = [...first, second, node.finishNext()].flatMap((ready) => ready.committedEntries);
  expectEntries(applied, entries(1, 1, 3), 'The commit index changed between ready and advance. To apply in total');
}
