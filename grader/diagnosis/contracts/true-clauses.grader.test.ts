/**
 * Goal: a broken clause blames the right function, shows true values that are safe to follow, does not call late work
 * missing, and names the state that makes a result wrong. Method: inject mistakes into the reference, and run scripted
 * tests with the contracts.
 */
import { EDITION } from '#grader/catalogue/course';
import { testsOf } from '#grader/catalogue/suites';
import { select } from '#grader/run/plan/plan';
import { foldersFor } from '#grader/run/plan/solution';
import { type Replacement, withReplacements } from '#grader/run/testing/broken-solution';
import { newLoader } from '#grader/worker/run-task';

import { CheckedSolution } from './checked-solution';

/** The marked clause of the first scripted test that breaks one, in the part of the first replacement. */
function clauseText(...replacements: Replacement[]): Promise<string> {
  return clauseIn(replacements[0]![0].split('/')[0]!, replacements);
}

/**
 * The claim, the inputs, the table and the hint of the marked clause. A row reads `label: expected / yours`.
 * @param scope a part, or the id of one test
 */
async function clauseIn(scope: string, replacements: readonly Replacement[], seed = 1): Promise<string> {
  const { folder, discard } = withReplacements(replacements);
  try {
    const { parts } = select({ parts: [scope.split('/')[0]!] }, EDITION);
    const folders = foldersFor({ name: 'labs', folder }, parts, new Set());
    const checked = new CheckedSolution(folders, (compile) => newLoader(folders, EDITION, compile));
    for (const test of testsOf(parts[0]!, EDITION)) {
      if (test.kind !== 'simulated' || test.method !== 'scripted') continue;
      if (scope.includes('/') && test.id !== scope) continue;
      const [clue] = (await checked.run(test, { seed })).clues;
      if (clue?.kind !== 'clause') continue;
      const rows = clue.comparison.map(({ label, expected, yours }) => `${label}: ${expected} / ${yours}`);
      return [clue.claim, clue.given, ...rows, clue.hint].join(' | ');
    }
    return 'no clause';
  } finally {
    discard();
  }
}

const TELL_RAFT = 'peer.raft.applyConfChange(confChange(request.changeType, request.peer!));';

test.each([TELL_RAFT, 'peer.region = region;', 'batch.push(putRegion(region));'])(
  'if afterWrite runs `%s`, the clause and its hint are about the time',
  async (statement) => {
    const file = 'lab3b/change-peer.ts';
    const late = `return { response, afterWrite() { ${statement} } };`;
    const text = await clauseText([file, statement, ''], [file, 'return { response };', late]);
    expect(text).toMatch(/returned before it had .*`afterWrite`/);
  },
);

test.each([
  ['lab2b/handle-readies.ts', 'peer.send(message);', /returned before it had sent/],
  ['lab2b/handle-readies.ts', 'peer.raft.advance(ready);', /returned before it had called `advance`/],
  ['lab2b/apply.ts', 'answer(engine, applied, proposal);', /had not yet answered/],
  ['lab2b/apply.ts', 'peer.checkApply(command);', /not yet called/],
  ['lab2c/install-snapshot.ts', 'callback.outcomeUnknown();', /returned before it had answered/],
  ['lab2c/compact-log.ts', 'peer.raft.compact(compactIndex);', /returned before it had compacted/],
  ['lab3b/split.ts', 'peer.region = left;', /returned before it had updated/],
  ['lab3b/split.ts', 'peer.startPeer(initial)', /did not start .* in `afterWrite`/],
])('if %s runs `%s` late, the clause names the deadline', async (file, statement, expected) => {
  const late = `void (async () => { for (let i = 0; i < 20; i++) await null; ${statement} })()`;
  expect(await clauseText([file, statement, late])).toMatch(expected);
});

test.each([
  ['lab2c/install-snapshot.ts', 'replaceData('],
  ['lab4b/commit.ts', 'commitKey('],
])('if %s does not await `%s…)`, the clause says that a read was in flight', async (file, call) => {
  expect(await clauseText([file, `await ${call}`, `void ${call}`])).toMatch(/still reading/);
});

test('a check that comes before an earlier admin command is called early', async () => {
  const file = 'lab2b/apply.ts';
  const checkAll =
    'for (const e of entries) if (e.data.length > 0) early.set(e, peer.checkApply(decodeCommand(e.data)));';
  const text = await clauseText(
    [file, 'peer.checkApply(command)', 'early.get(entry)'],
    [file, 'for (const entry of', `${checkAll} for (const entry of`],
    [file, 'interface Applied', 'const early = new Map(); interface Applied'],
  );
  expect(text).toMatch(/called before an earlier admin command/);
});

test.each([
  [
    'lab2b/propose.ts',
    'regionId, undefined)',
    'regionId, leaderPeer)',
    /transferring its leadership.*`propose` threw NotLeader/,
  ],
  ['lab3b/change-peer.ts', "'NotLeader'", "'Other'", /transferring its leadership/],
  ['lab3a/leader-transfer.ts', 'state.transferElapsed = 0;', '', /`transferTarget` was \d/],
  ['lab2c/install-snapshot.ts', '} finally {', '} finally {} {', /left a reader open.*threw DiskError/],
])('a mistake in %s is shown with the state that it depends on', async (file, from, to, expected) => {
  expect(await clauseText([file, from, to])).toMatch(expected);
});

const APPLY = 'lab2b/apply.ts';
const NEW_BATCH = 'const batch: WriteOperation[] = [];';
const SINGLE_ENTRIES = 'work.flatMap(({ peer, entries }) => entries.map((entry) => ({ peer, entries: [entry] })))';

describe.each([
  ['in a loop', `for (const part of ${SINGLE_ENTRIES}) await applyPart(engine, [part]);`],
  [
    'by recursion',
    `const parts = ${SINGLE_ENTRIES};
    for (const part of parts) await (parts.length > 1 ? applyCommitted : applyPart)(engine, [part]);`,
  ],
])('if applyCommitted writes one batch per entry %s', (_, body) => {
  const split: Replacement = [APPLY, NEW_BATCH, `${body} } async function applyPart(engine, work) { ${NEW_BATCH}`];

  test('the clause is about the number of writes', async () => {
    expect(await clauseText(split)).toMatch(/exactly one disk write/);
  });

  test('another mistake is still found', async () => {
    const skipNoop: Replacement = [APPLY, '= takeProposals(', '= entry.data.length === 0 ? [] : takeProposals('];
    expect(await clauseIn('lab2b/overwritten-proposal', [split, skipNoop])).toMatch(/answer.* proposal|wrong answer/);
  });
});

test('a rule of the course stays marked, although its wrong value breaks further clauses of the call', async () => {
  expect(await clauseText(['lab3b/change-peer.ts', '.sort(', '.filter(() => true, '])).toMatch(
    /did not set `peer.region`/,
  );
});

test('a ready may be persisted in two calls, even if it has a snapshot', async () => {
  const twice =
    'persistReady(peer, { ...ready, hardState: undefined }, batch); ' +
    'persistReady(peer, { ...ready, entries: [] }, batch);';
  expect(
    await clauseIn('lab2b/log-on-disk', [['lab2b/handle-readies.ts', 'persistReady(peer, ready, batch);', twice]]),
  ).toBe('no clause');
});

test.each([
  [
    'lab2aa',
    'lab2a/election.ts',
    "state.role = 'candidate';",
    '$& state.transferTarget = 9;',
    /other ids in votes: none/,
  ],
  ['lab2ab', 'lab2a/replication.ts', 'append(state.log, [entry]);', '', /entries after \d+: \S+ . none/],
  [
    'lab3a',
    'lab3a/leader-transfer.ts',
    'MessageType.MsgTimeoutNow',
    'MessageType.MsgHeartbeat',
    /sent besides appends/,
  ],
  ['lab2c', 'lab2c/compact-log.ts', 'batch.push(', 'void (', /deleted entries after \d+/],
])('a row of %s that shows only a part of a value says so (%s, `%s`)', async (part, file, from, to, expected) => {
  expect(await clauseIn(part, [[file, from, to]])).toMatch(expected);
});

test('a repeated rejection that lowers `next` into the discarded entries is marked', async () => {
  const file = 'lab2a/replication.ts';
  const decrement: Replacement[] = [
    [file, 'if (progress.probing && next >= progress.next) return;', ''],
    [file, 'progress.next = next;', 'progress.next = Math.max(progress.match + 1, Math.min(next, progress.next - 1));'],
  ];
  expect(await clauseIn('lab2ab/replication-rules', decrement, 2)).toMatch(
    /^`handleAppendResponse` .* discarded entries/,
  );
});

test.each([
  [
    'StandaloneStorage.start',
    'lab1/scan-is-one-moment',
    'lab1/standalone-storage.ts',
    'await this.engine.open(',
    'void this.engine.open(',
  ],
  ['handleAppendResponse', 'lab2ab/losses', 'lab2a/replication.ts', 'progress.inflight = [];', ''],
  [
    'sendSnapshots',
    'lab2c/snapshot-when-log-is-gone',
    'lab2c/raft-snapshot.ts',
    ' = [metadata.index]',
    '.push(metadata.index)',
  ],
  ['applyConfChange', 'lab3a/add-member', 'lab3a/membership.ts', 'id].sort((left, right) => left - right)', 'id]'],
  [
    'proposeConfChange',
    'lab3a/add-member',
    'lab3a/membership.ts',
    'state.pendingConfIndex = entry.index;',
    '$& state.progress.set(change.nodeId, { match: 0, next: 1, probing: true, inflight: [], active: true });',
  ],
  [
    'restore',
    'lab2c/snapshot-restores',
    'lab2c/raft-snapshot.ts',
    'resetTo(state.log,',
    '((log, ...last) => { const old = [...log.entries]; resetTo(log, ...last); log.entries = old; })(state.log,',
  ],
])('no later function is blamed for the state that %s has left in %s', async (name, id, file, from, to) => {
  expect(await clauseIn(id, [[file, from, to]])).toMatch(new RegExp(`^\`${name}\``));
});

test('a wrong timeout of a leader that steps down is blamed on the function that drew it', async () => {
  const fixed: Replacement = ['lab2a/election.ts', 'state.electionTimeout =', "$& state.role === 'leader' ? 1 :"];
  expect(await clauseIn('lab2aa/lower-term', [fixed])).toMatch(/^`resetElectionTimer`/);
});

const RAISE =
  'for (const e of ready.committedEntries) peer.applyState = { ...peer.applyState, appliedIndex: e.index };';

test.each([
  ['persistReady', 'lab2b/applied-with-index', 'lab2b/peer-storage.ts', 'hardState } = ready;', RAISE],
  ['handleReadies', 'lab2b/applied-with-index', 'lab2b/handle-readies.ts', 'persistReady(peer, ready, batch);', RAISE],
  [
    'applySplit',
    'lab3b/apply-split',
    'lab3b/split.ts',
    'peer.region = left;',
    'peer.applyState = initialLog().applyState;',
  ],
  [
    'advance',
    'lab2ac',
    'lab2a/ready.ts',
    'Ready): void {',
    'if (done.entries.length === 0) state.log.entries = state.log.entries.slice(-1);',
  ],
])('%s is named if it leaves a state in which later calls are not checked', async (name, id, file, after, added) => {
  const clause = new RegExp(`^.${name}. (changed .peer.applyState|left too few or too many entries)`);
  expect(await clauseIn(id, [[file, after, `$& ${added}`]])).toMatch(clause);
});

test.each([
  ['becomeLeader', 'lab2ab/proposals', 'lab2a/election.ts', 'inflight: []', 'inflight: SHARED'],
  ['handleAppendResponse', 'lab2ab/replication-rules', 'lab2a/replication.ts', 'inflight = []', 'inflight = SHARED'],
  ['getLock', 'lab4a/locks', 'lab4a/mvcc.ts', 'decodeLock(lock)', 'Object.assign(SHARED, $&)'],
])('%s is blamed for the object that it has shared', async (name, id, file, from, to) => {
  const text = await clauseIn(id, [
    [file, from, to],
    [file, '\nexport ', '\nconst SHARED = [];$&'],
  ]);
  expect(text).toMatch(new RegExp(`^.${name}. [^|]* the same `));
});

test.each([
  [
    'progress.match, findConflictByTerm(state.log, index, logTerm).index',
    'progress.match, index',
    /next of 2: 1 to 4 . 5/,
  ],
  [
    'if (!progress.probing) progress.next +=',
    'if (!progress.probing || index < lastIndex(state.log) - 1) progress.next +=',
    /follower's `next`.*rejected/,
  ],
])('after a rejection, the rejected probe is never expected (`%s`)', async (from, to, expected) => {
  expect(await clauseIn('lab2ab/commit-bounds', [['lab2a/replication.ts', from, to]])).toMatch(expected);
});

test('a resolve with several updates is blamed for a lock that it leaves', async () => {
  const twice = 'await store.update(startVersion, [], async () => undefined); keys.pop(); $&';
  expect(await clauseText(['lab4c/resolve-lock.ts', 'return store.update(', twice])).toMatch(/keys still locked/);
});

test.each<[string, Replacement, RegExp]>([
  [
    'lab2c/install-replaces',
    ['lab2c/install-snapshot.ts', 'await replaceData(', 'if (data) return; $&'],
    /added nothing to the batch, and changed no state/,
  ],
  [
    'lab2c/snapshot-restores',
    ['lab2c/raft-snapshot.ts', '[...confState!.nodes].sort((left, right) => left - right)', '[...confState!.nodes]'],
    /ascending order.*any order/,
  ],
  [
    'lab3b/transfer-command',
    ['lab3b/transfer-leader.ts', ', transferLeader: {} }', ' }'],
    /without the field `transferLeader`.*a field for that type/,
  ],
  [
    'lab2b/one-synced-batch',
    ['lab2b/handle-readies.ts', 'await engine.write(batch, { sync: true });', '{ $& $& $& }'],
    /synced writes: 1 . more than 1/,
  ],
])('in %s, the clause, its values and its hint are about the mistake itself', async (id, replacement, expected) => {
  expect(await clauseIn(id, [replacement])).toMatch(expected);
});
