import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { commonPrefixLength } from '#grader/parts/scenarios/raft/extremes';
import { ALL_FIELDS } from '#grader/parts/scenarios/settings';
import { paper } from '#grader/parts/scenarios/references';
import { describeIndexes } from '#harness/trace/describe-ready';
import type { CheckSubject, ComparedValues } from '#harness/verdict/subject';
import { compareFields } from '#harness/checkers/compare';
import { equalValues, printBoth } from '#harness/checkers/difference';
import { check } from '#harness/scenario/check';
import { quantity } from '#kit/quantity';
import { makeEntry } from '#kit/raft/message';
import type { DurableRaftState } from '#kit/store/records';
import { type Entry, EntryType } from '#kit/wire/raft';
import { encodeWriteCommand, putOperation } from '#grader/parts/scenarios/store/commands';
import { compareItems } from '#grader/parts/scenarios/store/compare-items';
import { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import { ScriptedStore, sharedStore } from '#grader/parts/scenarios/store/scripted-store';
import { printCommands, readRegion } from '#grader/parts/scenarios/store/read-disk';
import { SCRIPTED_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { isHarmfulLog } from '#harness/checkers/store/harm';

import { expectOnlyChanged } from './changed-records';
import { persistsEveryField } from './ready-fields';
import { FIELD_SETTINGS } from './settings';

const PROPERTY = 'log on disk';

/** This early check needs no other function of the part. `log-on-disk` has the points for this work. */
export const persistReadyAlone = gradedTest('lab2b', 'persist-ready', {
  ...SCRIPTED_DEFAULTS,
  title: 'persistReady adds the new entries and the hard state to a batch, and deletes replaced entries',
  points: 0,
  seeds: 1,
  references: paper('figure 2 and section 5.3'),
  docsAnchor: 'disk-layout',
  async run(context) {
    const store = await ScriptedStore.start(context);
    const peer = new FakePeer(7);
    for (const { what, change } of STEPS) {
      change(peer);
      await store.persist(peer);
      expectDurableExceptCommit(store, peer, what);
    }
  },
});

export const logOnDisk = gradedTest('lab2b', 'log-on-disk', {
  ...SCRIPTED_DEFAULTS,
  title:
    'After each round, the log and the hard state on disk are the same as in Raft. lastIndex and ' +
    'lastTerm are correct too',
  points: 2,
  settings: FIELD_SETTINGS,
  references: paper('figure 2 and section 5.3'),
  docsAnchor: 'disk-layout',
  casesAreParts: false,
  cases() {
    const onStore = sharedStore();
    return [
      testCase('After each round, the log and the hard state on disk equal those of Raft', onStore(followsRaft)),
      testCase('The entries and the hard state of a ready are stored after its snapshot', onStore(snapshotWithEntries)),
      testCase('No record is written again with the content that it already has', onStore(wroteOnlyChanges)),
      testCase('Entries and the hard state keep all fields on disk', persistsEveryField, { onlyWith: ALL_FIELDS }),
    ];
  },
});

/** Each step changes the Raft node of region 7. A restart finds only the disk, so it must have each change. */
async function followsRaft(store: ScriptedStore): Promise<void> {
  // The log of another region must stay unchanged.
  const [peer, other] = [new FakePeer(7), new FakePeer(8)];
  other.raft.follow(other.on(3), 9, entriesOf(9, 1, 6, other.regionId));
  await store.handle(other);
  for (const { what, change } of [...STEPS, ...longLogSteps(6 + store.inputs.size('entries', MANY))]) {
    change(peer);
    await store.handle(peer);
    expectDurableExceptCommit(store, peer, what);
    expectDurableExceptCommit(store, other, `${what} in region 7, and nothing happened in region 8`);
  }
}

/** Looks at all writes of the two cases before it. A ready has only new data, so no record needs a second write. */
function wroteOnlyChanges(store: ScriptedStore): void {
  expectOnlyChanged(store.engine.writes);
}

/** Enough entries to exceed any limit that a solution is likely to have for persisting or deleting them. */
const MANY = 1_104;

interface Step {
  readonly what: string;
  readonly change: (peer: FakePeer) => void;
}

const STEPS: readonly Step[] = [
  {
    what: 'entries 1 to 3 of term 1 arrived',
    change: (peer) => {
      peer.raft.vote = 0;
      peer.raft.follow(peer.on(2), 1, entriesOf(1, 1, 3));
    },
  },
  { what: 'only the vote changed', change: ({ raft }) => Object.assign(raft, { vote: 72 }) },
  { what: 'only the commit index changed', change: ({ raft }) => raft.commit(2) },
  { what: 'only entries 4 to 6 arrived', change: (peer) => peer.raft.follow(peer.on(2), 1, entriesOf(1, 4, 6)) },
  { what: 'only the term changed', change: (peer) => peer.raft.follow(0, 2) },
  {
    what: 'entry 4 of term 3 replaced entries 4 to 6',
    change: (peer) => peer.raft.follow(peer.on(3), 3, entriesOf(3, 4, 4)),
  },
  { what: 'entries 5 and 6 of term 3 arrived', change: (peer) => peer.raft.follow(peer.on(3), 3, entriesOf(3, 5, 6)) },
  {
    what: 'entries 6 to 8 of term 4 arrived, and entry 6 replaced another',
    change: (peer) => peer.raft.follow(peer.on(2), 4, entriesOf(4, 6, 8)),
  },
  {
    what: 'entries 3 and 4 of term 5 replaced entries 3 to 8',
    change: (peer) => peer.raft.follow(peer.on(3), 5, entriesOf(5, 3, 4)),
  },
  { what: 'entry 4 of term 6 replaced another', change: (peer) => peer.raft.follow(peer.on(2), 6, entriesOf(6, 4, 4)) },
  {
    what: 'entry 5 of term 6 and entry 6 of term 8 arrived together in term 9',
    change: (peer) => peer.raft.follow(peer.on(2), 9, [...entriesOf(6, 5, 5), ...entriesOf(8, 6, 6)]),
  },
  {
    what: 'entry 5 of term 7 replaced entries 5 and 6 in term 10, of which the last one had the later term 8',
    change: (peer) => peer.raft.follow(peer.on(3), 10, entriesOf(7, 5, 5)),
  },
  {
    what: 'entries 6 and 7 of term 10 arrived',
    change: (peer) => peer.raft.follow(peer.on(3), 10, entriesOf(10, 6, 7)),
  },
  { what: 'only the term changed, to 11', change: (peer) => peer.raft.follow(0, 11) },
  {
    what: 'entry 4 of term 11 replaced entries 4 to 7, in a ready without a hard state',
    change: (peer) => peer.raft.follow(peer.on(2), 11, entriesOf(11, 4, 4)),
  },
  { what: 'all entries were committed', change: ({ raft }) => raft.commit() },
  { what: 'this peer became leader and proposed an entry', change: ({ raft }) => raft.lead(12) },
];

/** @param last the last index of the long log: at least 7 */
const longLogSteps = (last: number): readonly Step[] => [
  {
    what: `entries 6 to ${last} of term 13 arrived together`,
    change: (peer) => peer.raft.follow(peer.on(2), 13, entriesOf(13, 6, last)),
  },
  {
    what: `entry 7 of term 14 replaced entries 7 to ${last}`,
    change: (peer) => peer.raft.follow(peer.on(3), 14, entriesOf(14, 7, 7)),
  },
  {
    what: 'entry 8 of term 14 arrived, which is a conf change',
    change: (peer) =>
      peer.raft.follow(
        peer.on(3),
        14,
        entriesOf(14, 8, 8).map((entry) => ({ ...entry, entryType: EntryType.EntryConfChange })),
      ),
  },
];

function entriesOf(term: number, from: number, to: number, regionId = 7): Entry[] {
  return Array.from({ length: to - from + 1 }, (_, i) =>
    makeEntry(term, from + i, encodeWriteCommand(regionId, putOperation(`${from + i}`, `of term ${term}`))),
  );
}

/**
 * A ready has a snapshot and entries after it. While the snapshot is installed, the node of another region accepts one
 * more entry.
 */
async function snapshotWithEntries(store: ScriptedStore): Promise<void> {
  const [installing, other] = [new FakePeer(9), new FakePeer(10)];
  installing.raft.restore(installing.on(2), 2, { index: 3, term: 1 });
  installing.raft.follow(installing.on(2), 2, entriesOf(2, 4, 5, installing.regionId));
  other.raft.append();
  installing.onInstall = () => void other.raft.append();
  await store.handle(installing, other);
  const lastOnDisk = (regionId: number): [index: number, term: number] => {
    const { lastIndex, lastTerm } = readRegion(store.disk.durableTree, regionId).raftState;
    return [lastIndex, lastTerm];
  };
  const { term } = readRegion(store.disk.durableTree, 9).raftState.hardState;
  const installed = lastOnDisk(9);
  const what = 'A ready had a snapshot as of 3@1 and entries 4@2 and 5@2';
  check(
    equalValues(installed, [5, 2]),
    PROPERTY,
    () => `${what}. Expected the last entry 5@2 in the RaftLocalState on disk, found ${installed.join('@')}.`,
    alwaysUnsafe,
  );
  const forgetsTerm = term < 2;
  check(
    term === 2,
    PROPERTY,
    () => `${what}, and a hard state with term 2. Expected term 2 in the RaftLocalState on disk, found ${term}.`,
    () => ({ unsafe: forgetsTerm }),
  );
  const { length } = readRegion(store.disk.durableTree, 10).entries;
  const named = lastOnDisk(10);
  check(
    equalValues(named, [length, 1]),
    PROPERTY,
    () => {
      const meanwhile =
        `${what}. While the snapshot was installed, the node of another region accepted an entry that is not ` +
        'in its ready';
      return (
        `${meanwhile}. Its log on disk ends with ${length}@1. ` +
        `Expected the same in its RaftLocalState, found ${named.join('@')}.`
      );
    },
    alwaysUnsafe,
  );
}

/**
 * The state on disk equals the state that the Raft node has handed out, and everything except the commit index is
 * durable.
 */
function expectDurableExceptCommit(
  { disk }: ScriptedStore,
  { regionId, raft, raftState }: FakePeer,
  what: string,
): void {
  const when = `After ${what}`;
  const { raftState: durable, entries } = readRegion(disk.durableTree, regionId);
  // No message depends on the commit index, so it need not be durable and may be in the unsynced batch.
  const { commit } = readRegion(disk.tree, regionId).raftState.hardState;
  const actual = { ...durable, hardState: { ...durable.hardState, commit } };
  const state = { hardState: raft.hardState, lastIndex: raft.entries.length, lastTerm: raft.entries.at(-1)?.term ?? 0 };
  // A missing sync does harm only if a message depends on it, and these readies have none.
  const isHarmful = (): boolean => {
    const written = readRegion(disk.tree, regionId);
    return isHarmfulLog({ ...written, raftState: state, entries: raft.entries }, written);
  };
  const isSame = entries.length === raft.entries.length && commonPrefixLength(entries, raft.entries) === entries.length;
  check(
    isSame,
    PROPERTY,
    () => `${when}. Expected the log of region ${regionId} on disk${describeDifference(raft.entries, entries)}.`,
    () => ({ region: regionId, comparison: compareLogs(raft.entries, entries), unsafe: isHarmful() }),
  );

  const expected = describe(state);
  const about = ({ hardState, ...last }: typeof state): CheckSubject => ({
    region: regionId,
    comparison: compareFields(
      { ...state.hardState, lastIndex: state.lastIndex, lastTerm: state.lastTerm },
      { ...hardState, ...last },
    ),
  });
  check(
    equalValues(actual, state),
    PROPERTY,
    () =>
      `${when}. Expected the RaftLocalState of region ${regionId} on disk: ${expected}. Found: ${describe(actual)}.`,
    () => ({ ...about(actual), unsafe: isHarmful() }),
  );
  check(
    equalValues(fieldsOf(raftState), state),
    PROPERTY,
    () =>
      `${when}. Expected \`raftState\` of the peer of region ${regionId}, as on disk: ${expected}. Found: ` +
      `${describe(raftState)}.`,
    () => about(raftState),
  );
}

/** Shows the commands only if the indexes and the terms are right. */
function compareLogs(expected: readonly Entry[], found: readonly Entry[]): ComparedValues[] {
  const [wanted, actual] = [expected, found].map((entries) => entries.map(({ index, term }) => [index, term]));
  const print = equalValues(wanted, actual) ? printCommands : describeIndexes;
  return compareItems(expected, found, (entry) => print([entry]));
}

/** Shows only the first entries that differ if the logs are long. */
function describeDifference(expected: readonly Entry[], found: readonly Entry[]): string {
  if (Math.max(expected.length, found.length) <= ENTRIES_MAX)
    return `: ${printBoth(expected, found, printCommands).join('. Found: ')}`;
  const from = commonPrefixLength(found, expected);
  const shown = (entries: readonly Entry[]): Entry[] => entries.slice(from, from + ENTRIES_SHOWN);
  const [wanted, actual] = printBoth(shown(expected), shown(found), printCommands);
  return (
    ` to have ${quantity(expected.length, 'entry', 'entries')}, found ${found.length}. ` +
    `Expected from entry ${from + 1} on: ${wanted}. Found there: ${actual}`
  );
}

const ENTRIES_MAX = 10;
const ENTRIES_SHOWN = 3;

/** Leaves out any fields that a solution has added. */
function fieldsOf({ hardState: { term, vote, commit }, lastIndex, lastTerm }: DurableRaftState): DurableRaftState {
  return { hardState: { term, vote, commit }, lastIndex, lastTerm };
}

function describe({ hardState: { term, vote, commit }, lastIndex, lastTerm }: DurableRaftState): string {
  return `term ${term}, vote ${vote}, commit ${commit}, last index ${lastIndex}, last term ${lastTerm}`;
}
