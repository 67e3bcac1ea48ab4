/**
 * Goal: a commit is atomic. Method: the commit of transaction 5 arrives twice, because its client did not wait for the
 * response. At the same time, transaction 7 wants to lock the key. Without latches, the second commit finds the lock of
 * transaction 5, and then deletes the lock of transaction 7.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { compareDisks } from '#grader/parts/scenarios/mvcc/compare-records';
import { MvccRegion } from '#grader/parts/scenarios/mvcc/mvcc-region';
import { committed, lockedBy, storedValue } from '#grader/parts/scenarios/mvcc/records';
import { percolator } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { Diagnosis } from '#harness/verdict/cause';
import { MemTree } from '#kit/engines/mem-tree';
import { WriteKind } from '#kit/mvcc/write';
import type { CommitResponse } from '#kit/wire/kvrpc';
import { SUCCESS, sameResponse } from '#grader/parts/scenarios/transactions/compare-responses';
import { COMMITTED, describeCommitResponse } from '#grader/parts/scenarios/transactions/describe-responses';
import { contradictsDisk } from '#grader/parts/scenarios/transactions/harm';
import { commitOf, prewriteOf, put } from '#grader/parts/scenarios/transactions/requests';

/** Less than a write takes, so that the requests overlap. */
const BETWEEN_MS = 0.3;

export const concurrentCommits = gradedTest('lab4b', 'concurrent-commits', {
  title: 'A commit that arrives twice does not remove a newer lock of another transaction',
  points: 2,
  seeds: 30,
  faults: ['slow disk'],
  coveragePoints: ['the other transaction got the lock'],
  references: percolator('section 2.2'),
  docsAnchor: 'latches',
  async run(context) {
    const value = storedValue('k', 'by 5', 5n);
    const region = await MvccRegion.start(context, [lockedBy('k', 5n), value]);
    context.injectFaults([region.store], { untilMs: 5 });
    const [commitOf5, prewriteOf7] = [commitOf(5n, 6n, 'k'), prewriteOf(7n, [put('k', 'by 7')])];
    const commit = (): Promise<CommitResponse> => region.client().kvCommit(commitOf5);
    const firstCommit = commit();
    await context.simulation.sleep(BETWEEN_MS);
    const prewrite = region.client().kvPrewrite(prewriteOf7);
    await context.simulation.sleep(BETWEEN_MS);
    const [first, second, { errors }] = await Promise.all([firstCommit, commit(), prewrite]);
    const { tree } = region.store.disk;
    const harm = (): Diagnosis => ({
      unsafe:
        contradictsDisk('kvPrewrite', prewriteOf7, { errors }, tree) ||
        [first, second].some((response) => contradictsDisk('kvCommit', commitOf5, response, tree)),
    });
    const when =
      'The commit of transaction 5 at 6 arrived twice, at the same time as the prewrite of transaction 7, all ' +
      'for the key "k".';
    for (const response of [first, second])
      check(
        sameResponse('kvCommit', SUCCESS, response),
        'repeated requests',
        () => `${when} Expected ${COMMITTED} for both commits, found ${describeCommitResponse(response)}.`,
        harm,
      );
    // The prewrite may fail or succeed, because it may run before or after the first commit. The disk must agree.
    const isLocked = errors.length === 0;
    if (isLocked) context.cover('the other transaction got the lock');
    const lock = isLocked ? [lockedBy('k', 7n), storedValue('k', 'by 7', 7n)] : [];
    const expected = MemTree.empty().apply([value, committed('k', WriteKind.Put, 5n, 6n), ...lock]);
    const differences = compareDisks(expected, tree, context.overlooked);
    const reported = isLocked ? 'no errors: transaction 7 has the lock' : 'an error';
    const outcome = `The response to the prewrite had ${reported}.`;
    check(
      differences.length === 0,
      'latches',
      () => `${when} ${outcome} The disk is wrong afterwards:\n${differences.join('\n')}`,
      harm,
    );
  },
});
