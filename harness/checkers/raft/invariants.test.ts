/** Goal: for each invariant, there is a history that violates it and no other invariant. */
import { failureOf } from '#harness/testing/failure-of';
import { bytesOf } from '#kit/bytes';
import { makeEntry, makeMessage } from '#kit/raft/message';
import { EntryType, type Message, MessageType } from '#kit/wire/raft';

import type { DurableLog } from './durable-log';
import { raftInvariants } from './invariants';
import { CommittedByMajority } from './invariants/committed-by-majority';
import { LeaderCompleteness } from './invariants/leader-completeness';
import { LogMatching } from './invariants/log-matching';
import { MembersFromLog } from './invariants/members-from-log';
import { MessagesUnchanged } from './invariants/messages-unchanged';
import { Monotonic } from './invariants/monotonic';
import { PendingChanges } from './invariants/pending-changes';
import { type Basis, checkPersisted } from './invariants/persisted-before-sent';
import { UpToDateCandidate } from './invariants/up-to-date-candidate';
import { type NodeChange, type NodeView, lastIndexOf } from './node-view';
import type { RaftInvariant } from './raft-invariant';

const NEW: NodeView = {
  node: 1,
  incarnation: 1,
  role: 'follower',
  members: [1, 2, 3],
  term: 1,
  vote: 0,
  commit: 0,
  applied: 0,
  start: 0,
  startTerm: 0,
  log: { length: 0, terms: [], types: [], data: [] },
  allowance: 0,
};

/** The leader of a single-node group, so that a history needs only one node. */
function leader(node: number, term: number, more: Partial<NodeView> = {}): Partial<NodeView> {
  return { node, role: 'leader', members: [node], vote: node, term, ...more };
}

/** Builds a log whose entries have the given terms, and all the same data and type. */
function log(terms: readonly number[], data = 'x', type = EntryType.EntryNormal): NodeView['log'] {
  return {
    length: terms.length,
    terms: [...terms],
    types: terms.map(() => type),
    data: terms.map(() => bytesOf(data)),
  };
}

/** Converts a sequence of node views into changes, by pairing each view with the previous view of the same node. */
function changesOf(views: readonly Partial<NodeView>[]): NodeChange[] {
  const last = new Map<number, NodeView>();
  return views.map((some) => {
    const after = { ...NEW, ...some };
    const before = last.get(after.node);
    last.set(after.node, after);
    return {
      before,
      after,
      firstChanged: firstDifference(before, after),
      isSameIncarnation: before?.incarnation === after.incarnation,
    };
  });
}

function firstDifference(before: NodeView | undefined, after: NodeView): number {
  if (before === undefined) return 1;
  const first = after.log.terms.findIndex((term, i) => before.log.terms[i] !== term);
  if (first >= 0) return first + 1;
  return before.log.terms.length === after.log.terms.length ? Infinity : lastIndexOf(after) + 1;
}

/** The durable state of a node whose log on disk is empty. */
function emptyLog(hardState = { term: 0, vote: 0, commit: 0 }): DurableLog {
  return {
    hardState: () => hardState,
    lastIndex: 0,
    termAt: (index) => (index === 0 ? 0 : undefined),
    has: () => false,
  };
}

/** Runs each invariant separately on a history, and returns the violated properties. */
function violatedBy(views: readonly Partial<NodeView>[], durable = emptyLog()): string[] {
  return raftInvariants(() => durable).flatMap((invariant) => check(invariant, views));
}

function check(invariant: RaftInvariant, views: readonly Partial<NodeView>[]): string[] {
  const failure = failureOf(() => changesOf(views).forEach((change) => invariant.check(change)));
  if (failure === undefined) return [];
  const { property, message, subject } = failure;
  expect(subject?.references).toMatch(/^Ongaro & Ousterhout \(2014\), .*(section|figure)/);
  expect(message).not.toContain('Ongaro');
  return [property];
}

/** Whether the violation in a history is unsafe. */
function isUnsafe(invariant: RaftInvariant, views: readonly Partial<NodeView>[]): boolean {
  const failure = failureOf(() => changesOf(views).forEach((change) => invariant.check(change)));
  if (failure === undefined) throw new Error('the history violates nothing');
  return failure.unsafe === true;
}

test('a correct history violates nothing', () => {
  const history = [
    { node: 2, term: 1, vote: 1 },
    { node: 1, role: 'leader', term: 1, vote: 1, log: log([1]) },
    { node: 2, term: 1, vote: 1, log: log([1]) },
    { node: 1, role: 'leader', term: 1, vote: 1, log: log([1]), commit: 1 },
    { node: 1, role: 'leader', term: 1, vote: 1, log: log([1, 1]), commit: 1 },
    { node: 2, term: 1, vote: 1, log: log([1, 1]) },
    { node: 3, term: 1, vote: 0, log: log([1]) },
    { node: 3, role: 'candidate', term: 2, vote: 3, log: log([1]) },
    { node: 4, term: 2, vote: 3 },
    { node: 5, term: 2, vote: 3 },
    { node: 3, role: 'leader', members: [3, 4, 5], term: 2, vote: 3, log: log([1, 2]) },
    { node: 2, term: 2, vote: 0, log: log([1, 2]), commit: 2 },
    { node: 1, term: 2, log: log([1, 2]), commit: 1 },
    { node: 2, term: 2, vote: 0, log: log([1, 2]), commit: 1, incarnation: 2 },
  ] as const;
  expect(violatedBy(history)).toEqual([]);
});

test('elected by a majority: only votes of members, for this node, in this term count', () => {
  const wins = { node: 1, role: 'leader', term: 2, vote: 1 } as const;
  expect(violatedBy([wins])).toEqual(['elected by a majority']);
  expect(violatedBy([{ node: 4, term: 2, vote: 1 }, wins])).toEqual(['elected by a majority']);
  expect(violatedBy([{ node: 2, term: 2, vote: 3 }, wins])).toEqual(['elected by a majority']);
  expect(violatedBy([{ node: 2, term: 1, vote: 1 }, wins])).toEqual(['elected by a majority']);
  expect(
    violatedBy([
      { node: 2, term: 2, vote: 1 },
      { ...wins, vote: 0 },
    ]),
  ).toEqual(['elected by a majority']);
  expect(violatedBy([{ node: 2, term: 2, vote: 1 }, wins])).toEqual([]);
  expect(violatedBy([{ node: 2, term: 2, vote: 1 }, { node: 2, term: 3 }, wins])).toEqual([]);
  expect(violatedBy([wins], emptyLog({ term: 2, vote: 1, commit: 0 }))).toEqual([]);
});

test('elected by a majority: a voter that lost its vote in a crash can give another one', () => {
  const wins = { node: 1, role: 'leader', term: 2, vote: 1 } as const;
  const [lost, again] = [
    { node: 2, term: 2, vote: 2 },
    { node: 2, term: 1, incarnation: 2 },
  ] as const;
  expect(violatedBy([lost, again, { node: 2, term: 2, vote: 1, incarnation: 2 }, wins])).toEqual([]);
  expect(violatedBy([{ ...lost, vote: 1 }, again, wins])).toEqual(['elected by a majority']);
  // In this case the node had persisted term 2 before its crash, but not its vote in that term.
  const disk = emptyLog({ term: 2, vote: 0, commit: 0 });
  const entered = { ...again, term: 2, vote: 0 };
  expect(violatedBy([lost, entered, { ...entered, vote: 1 }, wins], disk)).toEqual([]);
});

test("vote for an up-to-date log: the voter's last entry is of a later term, or of the same term and later", () => {
  const vote = (candidate: readonly number[], voter: readonly number[]): string[] =>
    violatedBy([
      { node: 1, role: 'candidate', term: 5, vote: 1, log: log(candidate) },
      { node: 2, term: 5, log: log(voter) },
      { node: 2, term: 5, vote: 1, log: log(voter) },
    ]);
  expect(vote([1, 1], [1, 2])).toEqual(['vote for an up-to-date log']);
  expect(vote([1], [1, 1])).toEqual(['vote for an up-to-date log']);
  expect(vote([], [1])).toEqual(['vote for an up-to-date log']);
  expect(vote([1, 1], [1, 1])).toEqual([]);
  expect(vote([1, 2], [1, 1, 1])).toEqual([]);
});

test('vote for an up-to-date log: a candidate that lost its term in a crash can get entries and reuse the term', () => {
  const candidate = (terms: readonly number[], incarnation: number): Partial<NodeView> => ({
    node: 1,
    role: 'candidate',
    term: 5,
    vote: 1,
    incarnation,
    log: log(terms),
  });
  const restarted = { node: 1, term: 1, incarnation: 2, log: log([1]) };
  const voter = { node: 2, term: 5, log: log([1, 1]) };
  const leader1 = leader(3, 1, { log: log([1, 1]) });
  expect(
    violatedBy([leader1, candidate([1], 1), restarted, candidate([1, 1], 2), voter, { ...voter, vote: 1 }]),
  ).toEqual([]);
  expect(violatedBy([leader1, candidate([1], 1), voter, { ...voter, vote: 1 }])).toEqual([
    'vote for an up-to-date log',
  ]);
});

test('entries from the leader: a node that is not the leader of this term has an entry that nobody had', () => {
  expect(violatedBy([{}, { log: log([1]) }])).toEqual(['entries from the leader']);
  expect(violatedBy([{ role: 'candidate' }, { role: 'candidate', log: log([1]) }])).toEqual([
    'entries from the leader',
  ]);
  expect(violatedBy([{ node: 2 }, leader(1, 1, { log: log([1]) }), { node: 2, log: log([1]) }])).toEqual([]);
  // The entry is legal if another node has it on disk: its leader may have crashed right after sending it.
  expect(violatedBy([{}, { log: log([1]) }], { ...emptyLog(), has: () => true })).toEqual([]);
});

test('commit: a leader commits an entry that no majority of the members has, or an entry of an earlier term', () => {
  const entry = { role: 'leader', term: 2, vote: 1, log: log([1, 2]) } as const;
  const elected = [
    { node: 2, term: 2, vote: 1 },
    { node: 1, ...entry },
  ] as const;
  const stored = { node: 2, term: 2, vote: 1, log: log([1, 2]) } as const;
  expect(violatedBy([...elected, { node: 1, ...entry, commit: 2 }])).toEqual(['commit']);
  expect(violatedBy([...elected, { ...stored, node: 4 }, { node: 1, ...entry, commit: 2 }])).toEqual(['commit']);
  expect(violatedBy([...elected, stored, { node: 1, ...entry, commit: 1 }])).toEqual(['commit']);
  expect(violatedBy([...elected, stored, { node: 1, ...entry, commit: 2 }])).toEqual([]);
  expect(
    violatedBy([...elected, { ...stored, start: 2, startTerm: 2, log: log([]) }, { node: 1, ...entry, commit: 2 }]),
  ).toEqual([]);
});

test('commit: if a leader commits and applies a change of members in one event, the old members decide', () => {
  const before = leader(1, 2, { log: log([1, 2]) });
  const added = { ...before, members: [1, 2], commit: 2 };
  const commits = (...views: Partial<NodeView>[]): string[] => check(new CommittedByMajority(() => emptyLog()), views);
  expect(commits(before, added)).toEqual([]);
  expect(commits({ ...before, members: [1, 3] }, added)).toEqual(['commit']);
  expect(commits(before, { ...added, commit: 0 }, added)).toEqual(['commit']);
});

test('election safety: two nodes are leader in one term', () => {
  expect(violatedBy([leader(1, 2), leader(2, 2)])).toEqual(['election safety']);
});

test('election safety: the second is leader after the first one crashed', () => {
  expect(violatedBy([leader(1, 2), { node: 1, term: 2, incarnation: 2 }, leader(2, 2)])).toEqual(['election safety']);
});

test.each([
  ['deletes an entry', [1]],
  ['overwrites an entry', [1, 3]],
  ['appends an entry of another term', [1, 2, 1]],
])('leader append-only: a leader %s', (_, terms) => {
  expect(violatedBy([leader(1, 3, { log: log([1, 2]) }), leader(1, 3, { log: log(terms) })])).toContain(
    'leader append-only',
  );
});

test('log matching: entries with equal index and term have different data or different previous terms', () => {
  expect(
    violatedBy([
      { node: 1, log: log([1]) },
      { node: 2, log: log([1], 'y') },
    ]),
  ).toEqual(['log matching']);
  expect(
    violatedBy([
      { node: 1, term: 3, log: log([1, 3]) },
      { node: 2, term: 3, log: log([2, 3]) },
    ]),
  ).toEqual(['log matching']);
});

test('log matching: a sole voter that has lost its term in a crash may create other entries in that term', () => {
  const leadsAgain = (termAfterCrash: number, followers: Partial<NodeView>[] = []): string[] =>
    check(new LogMatching(), [
      leader(1, 2, { log: log([2]) }),
      ...followers,
      { incarnation: 2, members: [1], term: termAfterCrash },
      leader(1, 2, { incarnation: 2, log: log([2], 'y') }),
    ]);
  expect(leadsAgain(1)).toEqual([]);
  expect(leadsAgain(2)).toEqual(['log matching']);
  expect(leadsAgain(1, [{ node: 2, term: 2, log: log([2]) }])).toEqual(['log matching']);
});

test('log matching and state machine safety: entries with equal index and term have different types', () => {
  expect(
    violatedBy([
      { node: 1, log: log([1]), commit: 1 },
      { node: 2, log: log([1], 'x', EntryType.EntryConfChange), commit: 1 },
    ]),
  ).toEqual(['log matching', 'state machine safety']);
});

test('pending changes: a leader may inherit uncommitted changes, but appends the next one only after them', () => {
  const changes = (...terms: number[]): NodeView['log'] => log(terms, 'x', EntryType.EntryConfChange);
  const elected = [{ log: changes(1) }, leader(1, 2, { log: changes(1, 1) })];
  const proposes = (commit: number): string[] =>
    check(new PendingChanges(), [...elected, leader(1, 2, { log: changes(1, 1, 2), commit })]);
  expect(proposes(1)).toEqual(['one change at a time']);
  expect(proposes(2)).toEqual([]);
});

test('pending changes: a node campaigns only if it has applied the committed changes', () => {
  const campaigns = (commit: number, applied: number): string[] => {
    const follower = { log: log([1], 'x', EntryType.EntryConfChange), commit, applied };
    return check(new PendingChanges(), [follower, { ...follower, role: 'candidate', term: 2 }]);
  };
  expect([campaigns(0, 0), campaigns(1, 0), campaigns(1, 1)]).toEqual([[], ['campaigns of members'], []]);
});

test('leader completeness: a leader lacks an entry that was committed in an earlier term', () => {
  const committed = { node: 1, log: log([1]), commit: 1 } as const;
  expect(violatedBy([committed, leader(2, 2)])).toEqual(['leader completeness']);
  expect(violatedBy([committed, leader(2, 3, { log: log([2]) })])).toEqual(['leader completeness']);
  expect(violatedBy([committed, leader(2, 1)])).toEqual([]);
});

test('leader completeness: a commit counts only on a majority of disks, as a leader may send before it writes', () => {
  const history = [{ node: 1, role: 'leader', log: log([1]), commit: 1 } as const, leader(2, 2)];
  const onDisks = (nodes: readonly number[]): string[] => {
    const durable = (node: number): DurableLog => ({ ...emptyLog(), has: () => nodes.includes(node) });
    const invariant = new LeaderCompleteness(durable);
    return check(invariant, history);
  };
  expect([onDisks([2]), onDisks([1]), onDisks([2, 3])]).toEqual([[], ['leader completeness'], ['leader completeness']]);
});

test('leader completeness: such a commit counts as soon as the disks have the entry', () => {
  let isWritten = false;
  const invariant = new LeaderCompleteness(() => ({ has: () => isWritten }));
  const [committed, applied, elected] = changesOf([
    { node: 1, role: 'leader', log: log([1]), commit: 1 },
    { node: 1, role: 'leader', log: log([1]), commit: 1, applied: 1 },
    leader(2, 2),
  ]);
  invariant.check(committed!);
  isWritten = true;
  invariant.check(applied!);
  expect(() => invariant.check(elected!)).toThrow('Entry 1 of term 1 was committed in term 1');
});

test('state machine safety: two nodes commit different entries, or a node commits an entry that its log lacks', () => {
  expect(
    violatedBy([
      { node: 1, log: log([1]), commit: 1 },
      { node: 2, term: 2, log: log([2]), commit: 1 },
    ]),
  ).toEqual(['state machine safety']);
  expect(violatedBy([{ node: 1, log: log([1]), commit: 2 }])).toEqual(['state machine safety']);
});

test('the term and the commit index never go back', () => {
  expect(violatedBy([{ term: 2 }, { term: 1 }])).toEqual(['monotonic term']);
  expect(violatedBy([{ log: log([1]), commit: 1 }, { log: log([1]) }])).toEqual(['monotonic commit index']);
  expect(violatedBy([{ term: 2 }, { term: 1, incarnation: 2 }])).toEqual([]);
  expect(violatedBy([{ term: 2 }, { term: 1, incarnation: 2 }], emptyLog({ term: 2, vote: 0, commit: 0 }))).toContain(
    'monotonic term',
  );
});

test('a term that goes back is unsafe, and a commit index that goes back is not', () => {
  const monotonic = new Monotonic(() => emptyLog());
  expect(isUnsafe(monotonic, [{ term: 2 }, { term: 1 }])).toBe(true);
  expect(isUnsafe(monotonic, [{ log: log([1]), commit: 1 }, { log: log([1]) }])).toBe(false);
});

test('a vote for a candidate whose log is behind is unsafe only if the voter has granted it', () => {
  const voter = { node: 2, term: 5, log: log([1]) };
  const history = [{ role: 'candidate', term: 5, vote: 1 } as const, voter, { ...voter, vote: 1 }];
  expect(isUnsafe(new UpToDateCandidate(), history)).toBe(false);
  const invariant = new UpToDateCandidate();
  invariant.grantsVote(makeMessage(MessageType.MsgRequestVoteResponse, 1, { from: 2, term: 5 }));
  expect(isUnsafe(invariant, history)).toBe(true);
});

test('other voters at the same applied index are unsafe, and another order or other learners are not', () => {
  const first = { applied: 1, groups: [[1, 2, 3]] };
  const isUnsafeWith = (other: Partial<NodeView>): boolean =>
    isUnsafe(new MembersFromLog(), [first, { ...first, node: 2, ...other }]);
  expect(isUnsafeWith({ groups: [[1, 2]] })).toBe(true);
  expect(isUnsafeWith({ groups: [[3, 2, 1]] })).toBe(false);
  expect(isUnsafeWith({ members: [1, 2, 3, 4] })).toBe(false);
});

const SPLIT = { description: 'the split in entry 9 of region 7', termBefore: 6 };

test('a term that goes back because of a split is not called a restart', () => {
  const durable = { hardState: () => ({ term: 5, vote: 0, commit: 5 }), split: SPLIT };
  const after = { node: 1, term: 5, commit: 5 } as NodeView;
  const check = (): void =>
    new Monotonic(() => durable).check({ before: undefined, after, firstChanged: 1, isSameIncarnation: false });
  expect(check).toThrow(
    /went back from 6 to 5\. It did not restart: the split in entry 9 of region 7 has created it\./,
  );
});

test.each([
  [2, 'for another candidate'],
  [0, 'for no node'],
])('one vote per term: the vote changes to %i, %s', (vote) => {
  expect(violatedBy([{ vote: 3 }, { vote }])).toEqual(['one vote per term']);
});

describe('persisted before sent', () => {
  const durable: DurableLog = {
    hardState: () => ({ term: 3, vote: 2, commit: 0 }),
    lastIndex: 1,
    termAt: (index) => [0, 3][index],
    has: (index, term) => [0, 3][index] === term,
  };

  function check(msgType: MessageType, fields: Partial<Message>, basis: Partial<Basis> = {}): () => void {
    const message = makeMessage(msgType, 2, { from: 1, term: 3, ...fields });
    return () => checkPersisted(message, { term: 3, vote: 2, matchTerm: undefined, ...basis }, durable);
  }

  test('a message that depends on durable state may be sent', () => {
    expect(check(MessageType.MsgRequestVoteResponse, {})).not.toThrow();
    expect(check(MessageType.MsgAppendResponse, { index: 1 }, { matchTerm: 3 })).not.toThrow();
    expect(check(MessageType.MsgAppendResponse, { index: 9, reject: true }, { matchTerm: 3 })).not.toThrow();
  });

  test('the message names the split that has written the durable term of a new peer', () => {
    const message = makeMessage(MessageType.MsgHeartbeat, 2, { from: 1, term: 4 });
    const ofSplit = { ...durable, split: SPLIT };
    expect(() => checkPersisted(message, { term: 4, vote: 2, matchTerm: undefined }, ofSplit)).toThrow(
      'the durable term is 3. That term was written by the split in entry 9 of region 7, ' +
        "which has created the sender's peer.",
    );
  });

  test('a term, a vote or an entry that is not durable must not be sent', () => {
    expect(check(MessageType.MsgHeartbeat, { term: 4 })).toThrow(/has term 4, but the durable term is 3/);
    expect(check(MessageType.MsgRequestVoteResponse, { to: 3 }, { vote: 3 })).toThrow(
      /vote for node 3 in term 3, but the durable vote is for node 2/,
    );
    expect(check(MessageType.MsgRequestVote, {}, { vote: 1 })).toThrow(/vote for node 1 in term 3/);
    expect(check(MessageType.MsgAppendResponse, { index: 2 }, { matchTerm: 3 })).toThrow(
      /up to 2, but its durable log ends at 1/,
    );
    expect(check(MessageType.MsgAppendResponse, { index: 1 }, { matchTerm: 2 })).toThrow(/has another entry there/);
  });

  test('a violation names the stores of the peers, as the story of its run does', () => {
    const message = makeMessage(MessageType.MsgRequestVoteResponse, 3, { from: 1, term: 3 });
    const basis = { term: 3, vote: 3, matchTerm: undefined };
    expect(() => checkPersisted(message, basis, durable, (id) => `store ${id + 3}`)).toThrow(
      'from store 4 to store 6 depends on a vote for store 6 in term 3, but the durable vote is for store 5.',
    );
  });

  test('a pre-vote depends on no vote, and a response of an earlier term on the state of that term', () => {
    expect(check(MessageType.MsgRequestVoteResponse, { to: 3 })).not.toThrow();
    expect(check(MessageType.MsgAppendResponse, { index: 2 }, { matchTerm: undefined })).not.toThrow();
  });
});

test('messages unchanged: a message shares its entries with the log of the node', () => {
  const shared = [makeEntry(1, 1)];
  const messages = [makeMessage(MessageType.MsgAppend, 2, { from: 1, term: 1, entries: shared })];
  const handedOut = new MessagesUnchanged(messages);
  expect(() => handedOut.check(1)).not.toThrow();
  shared.push(makeEntry(1, 2));
  expect(() => handedOut.check(1)).toThrow(/Node 1 handed out the message/);
  shared.pop();
  shared[0]!.term = 2;
  expect(() => handedOut.check(1)).toThrow(/Expected the same message/);
});

test('a violation names the stores of the peers, as the story of its run does', () => {
  const invariant = new UpToDateCandidate((id) => `store ${id - 100}`);
  const check = (before: NodeView, change: Partial<NodeView>): void =>
    invariant.check({ before, after: { ...before, ...change }, firstChanged: Infinity, isSameIncarnation: true });
  check({ ...NEW, node: 101 }, { role: 'candidate', term: 2, vote: 101 });
  expect(() => check({ ...NEW, node: 102, log: log([1]) }, { term: 2, vote: 101 })).toThrow(
    'Store 2 voted for store 1 in term 2. Expected the log of store 1 to be',
  );
});
