/**
 * Goal: the tests find the famous bugs of Raft, multi-raft and Percolator without a script that was written for them.
 * Method: inject each bug, and run only one simulation or exploration of its lab, with its default seeds.
 */
import { EDITION } from '#grader/catalogue/course';
import { testById } from '#grader/catalogue/suites';
import { findMutants } from '#grader/mutants/mutants';
import type { ZooResult } from '#tools/mutation-testing/kill-mutant';
import { killMutants } from '#tools/mutation-testing/kill-mutants';
import { poolAndFolder } from '#tools/mutation-testing/testing/test-pool';

/** For each test, the mutants that it finds. Each has the source of the bug, or of the rule that it breaks. */
const FAMOUS_BUGS: Readonly<Record<string, readonly (readonly [mutant: string, source: string])[]>> = {
  'lab2aa/simulated-elections': [
    ['lab2a/lower-term-answers-accepted', 'Raft paper, section 5.1'],
    ['lab2a/votes-counted-twice', 'Raft paper, section 5.2'],
    ['lab2a/vote-forgotten-on-stepping-down', 'Raft paper, section 5.2'],
    ['lab2a/up-to-date-by-length', 'Raft paper, section 5.4.1'],
  ],
  'lab2ab/simulated-replication': [
    ['lab2a/commit-earlier-terms-by-counting', 'Raft paper, figure 8'],
    ['lab2a/previous-term-not-compared', 'Raft paper, section 5.3'],
    ['lab2a/truncated-by-stale-append', 'Raft paper, figure 2, AppendEntries, rule 3'],
    ['lab2a/heartbeat-commits-beyond-match', 'Raft paper, figure 2, AppendEntries, rule 5'],
    ['lab2a/commit-beyond-append-after-skipping', 'Raft paper, figure 2, AppendEntries, rule 5'],
  ],
  'lab2ac/simulated-host': [
    ['lab2a/vote-missing-in-hard-state', 'Raft thesis, section 3.8'],
    ['lab2a/match-kept-from-earlier-leadership', 'Raft paper, figure 2, state on leaders'],
    ['lab2a/advance-ignores-replacement', "etcd's raft, unstable.stableTo"],
  ],
  'lab2b/crash-at-every-step': [['lab2b/applied-index-before-the-data', 'etcd-io/etcd#13766']],
  'lab2b/power-failure': [['lab2b/sent-before-persisted', 'Raft paper, figure 2, persistent state']],
  'lab2b/cut-off-leader-writes': [
    ['lab2b/overwritten-answered-done', 'Raft paper, section 5.3'],
    ['lab2b/conflicting-entries-not-deleted', 'Raft paper, figure 2, AppendEntries, rule 3'],
  ],
  'lab2b/cut-off-leader-reads': [['lab2b/leader-answers-reads-at-once', 'Raft paper, section 8; etcd-io/etcd#741']],
  'lab2c/unreliable-network': [['lab2c/old-keys-kept', 'Raft paper, figure 13, rule 8']],
  'lab3a/simulated-membership': [
    ['lab3a/second-change-accepted', 'Raft thesis, section 4.1'],
    ['lab3a/new-leader-forgets-pending-change', 'Raft thesis, section 4.1; etcd-io/etcd#9073'],
    ['lab3a/campaigns-with-old-members', 'etcd-io/etcd#7625; etcd-io/raft#469'],
    ['lab3a/timeout-now-before-applying', 'etcd-io/etcd#12133'],
  ],
  'lab3b/moving-peers': [['lab3b/removed-peer-without-tombstone', 'tikv/tikv#1262']],
  'lab3b/away-during-splits': [['lab3b/early-vote-forgotten', 'tikv/tikv#413']],
  'lab3b/splitting': [
    ['lab3b/split-region-changes-after-write', 'TinyKV, project 3, part B'],
    ['lab3b/left-version-stays', 'TinyKV, project 3, part B'],
  ],
  'lab4b/transfers': [
    ['lab4b/no-conflict-check', 'Percolator paper, figure 6, Prewrite'],
    ['lab4b/prewrite-checks-without-latches', 'Percolator paper, figure 6, Prewrite'],
    ['lab4b/read-ignores-locks', 'Percolator paper, figure 6, Get'],
  ],
  'lab4c/explored': [
    ['lab4b/rollback-taken-for-commit', 'Percolator paper, figure 6, Commit'],
    ['lab4c/rollback-without-record', 'tikv/tikv#941'],
  ],
};

const MUTANTS = findMutants();
const { pool, folder } = poolAndFolder();

async function gradeWith(testId: string, mutantId: string): Promise<ZooResult> {
  const mutant = MUTANTS.find(({ id }) => id === mutantId);
  if (mutant === undefined) throw new Error(`The zoo has no mutant ${mutantId}.`);
  // The zoo grades the part that a mutant names, but the test can belong to a later part of the lab.
  const results = killMutants([{ ...mutant, part: testById(testId, EDITION).part }], {
    pool,
    folder,
    known: undefined,
    all: false,
    shrink: false,
    order: (tests) => tests.filter(({ test }) => test.id === testId),
  });
  return (await results.next()).value as ZooResult;
}

describe.each(Object.entries(FAMOUS_BUGS))('%s', (testId, bugs) => {
  test('is not scripted', () => {
    expect(testById(testId, EDITION)).toHaveProperty('method', expect.not.stringMatching('scripted'));
  });

  test.each(bugs)('kills %s (%s), and calls it unsafe', async (mutantId) => {
    const { by, broken, unsafe } = await gradeWith(testId, mutantId);
    expect({ by, broken, unsafe }).toEqual({ by: [testId], broken: undefined, unsafe: [testId] });
  });
});
