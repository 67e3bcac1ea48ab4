/**
 * How to read these cases: `entries(1, 3, 4)` are the entries of term 1 from index 3 to index 4. With
 * `node.append(2, [4, 1], …, 5)`, the leader of term 2 sends entries that follow entry 4@1, and the commit index 5.
 */
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { largeRunsCase } from '#grader/parts/scenarios/raft/drawn-padding';
import { returningLeadersCase } from '#grader/parts/scenarios/raft/returning-leaders';
import { CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import { check, checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { makeEntry } from '#kit/raft/message';
import { ScriptedNode } from '#grader/parts/scenarios/raft/scripted-node';

import { ID_OFFSET, LOG_SETTINGS } from './log-settings';
import { checkLongReady } from './long-log';
import { READY_TEST, READY, entries, expectEntries, toApply } from './ready-expectations';
import { largeReadies, randomReadies, readiesOfNonMembers } from './ready-random';

/** A log of three entries becomes shorter, keeps its length, or becomes longer. */
const LAST_INDEXES = [2, 3, 5];

export const changesBeforeAdvance = gradedTest('lab2ac', 'changes-between-ready-and-advance', {
  ...READY_TEST,
  seeds: 20,
  settings: [...LOG_SETTINGS, ID_OFFSET, CLUSTER_INPUTS],
  title: 'If the state changes between ready() and advance(), the next ready contains the changes',
  casesAreParts: false,
  cases: () => [
    testCase('Entries that arrive before advance are in the next ready', moreEntries),
    testCase('Entries that replace others before advance are in the next ready', replaced, { each: LAST_INDEXES }),
    testCase('An entry that is committed before advance is applied by the next ready', committed),
    testCase('A long log is handed out completely, even if its end changes before advance', longLog),
    testCase('After any inputs, a ready has exactly the new state, and advance marks only that', randomReadies),
    testCase('A node that is not a member has the same readies as a member', readiesOfNonMembers, {
      onlyWith: CLUSTER_INPUTS,
      isPart: true,
    }),
    returningLeadersCase('lab2ac', { sizes: [3], rounds: 6 }),
    testCase('Replaced entries are in the next ready even if the term stays the same', replacedInSameTerm, {
      each: LAST_INDEXES,
      onlyWith: CLUSTER_INPUTS,
      isPart: true,
    }),
    testCase("A leader's readies neither depend on pendingConfIndex nor change it", pendingChange, {
      onlyWith: CLUSTER_INPUTS,
      isPart: true,
    }),
    largeRunsCase('The readies are right after any large inputs', 5, largeReadies),
  ],
});

async function moreEntries(context: ScenarioContext): Promise<void> {
  const node = await ScriptedNode.start(context);
  node.append(1, [0, 0], entries(1, 1, 2));
  const first = node.ready();
  node.append(1, [2, 1], entries(1, 3, 4));
  node.finish(first);
  const second = node.finishNext();
  const what = 'Entries 3 and 4 were appended before entries 1 and 2 were persisted. To persist then';
  expectEntries(second.entries, entries(1, 3, 4), what, READY, () => ({ unsafe: node.skipsWrite() }));
  check(
    second.messages.length > 0,
    READY,
    () => 'Expected a response to an append between ready and advance in the next ready, found none.',
  );
  node.expectNothing('After advance without changes');
}

/**
 * Before `advance` is called, entries 2 and 3 of a ready are replaced by new entries that end at index `last`. The
 * host has persisted only the old entries, so `advance` must not mark the new ones as stable.
 * @param knowsLeader whether the node has heard from the new leader before the ready, so that its term stays the same
 */
async function replaced(context: ScenarioContext, last: number, { knowsLeader = false } = {}): Promise<void> {
  const node = await ScriptedNode.start(context);
  node.append(1, [0, 0], entries(1, 1, 3));
  if (knowsLeader) node.append(2, [1, 1], []);
  const first = node.ready();
  node.append(2, [1, 1], entries(2, 2, last));
  node.finish(first);
  const what =
    'A ready had entries 1 to 3 of term 1; before advance a new leader replaced the entries from 2 on by others, ' +
    `up to ${last}. To persist then`;
  expectEntries(node.finishNext().entries, entries(2, 2, last), what, READY, () => ({ unsafe: node.skipsWrite() }));
  node.expectNothing('After advance without changes');
}

async function replacedInSameTerm(context: ScenarioContext, last: number): Promise<void> {
  await replaced(context, last, { knowsLeader: true });
}

async function committed(context: ScenarioContext): Promise<void> {
  const node = await ScriptedNode.start(context);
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

async function longLog(context: ScenarioContext): Promise<void> {
  checkLongReady(await ScriptedNode.start(context));
}

/** lab3a sets `pendingConfIndex` of a new leader to its last index, and refuses changes until that entry is applied. */
async function pendingChange(context: ScenarioContext): Promise<void> {
  const node = await ScriptedNode.start(context);
  node.append(1, [0, 0], entries(1, 1, 3), 1);
  const readies = [...node.settle()];
  node.append(1, [3, 1], [], 2);
  node.win();
  const state = Object.assign(node.node.inspect(), { pendingConfIndex: 3 });
  const what = 'The test has set pendingConfIndex of a new leader to 3';
  readies.push(...node.settle());
  checkEqual(state.pendingConfIndex, 3, READY, `${what}, and entry 3 is not applied yet. Expected it to stay`);
  node.acknowledge(2, 4);
  readies.push(...node.settle());
  const committed = [...entries(1, 1, 3), makeEntry(node.status.term, 4)];
  expectEntries(toApply(readies), committed, `${what}. Then its no-op was committed. To apply in total`);
}
