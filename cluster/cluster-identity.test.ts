import { callProblem, ClusterIdentity, folderProblem, identityOfFolders, UPGRADED } from './cluster-identity';

const [A, B] = ['a'.repeat(16), 'b'.repeat(16)];
const [OLD_A, OLD_B] = [`upgraded-${A}`, `upgraded-${B}`];

test.each([
  [A, A, true],
  [A, B, false],
  [OLD_A, OLD_A, true],
  [OLD_A, OLD_B, false],
  [OLD_A, A, false],
  [UPGRADED, UPGRADED, true],
  [UPGRADED, OLD_A, true],
  [UPGRADED, A, false],
])('%s and %s accept each other, in both directions: %s', (left, right, isAccepted) => {
  for (const [wanted, reached] of [
    [left, right],
    [right, left],
  ] as const) {
    expect(callProblem({ cluster: wanted, storeId: 1 }, { cluster: reached, storeId: 1 }) === undefined).toBe(
      isAccepted,
    );
    expect(folderProblem({ cluster: wanted, storeId: 1 }, { cluster: reached, storeId: 1 }) === undefined).toBe(
      isAccepted,
    );
  }
});

test('a call for another store of the same cluster is refused, and one that names nothing is served', () => {
  const reached = { cluster: A, storeId: 4 };
  expect(callProblem({ cluster: A, storeId: 2 }, reached)).toContain(
    `for store 2 of cluster ${A}, but it has reached store 4 of cluster ${A}`,
  );
  expect(callProblem({}, reached)).toBeUndefined();
});

test('a folder without an owner fits only a cluster of an earlier release', () => {
  expect(folderProblem({ cluster: OLD_A, storeId: 1 }, undefined)).toBeUndefined();
  expect(folderProblem({ cluster: A, storeId: 1 }, undefined)).toContain('a cluster of an earlier release');
});

test('only a majority of the folders gives a directory its identity', () => {
  expect(identityOfFolders([B, A, A])).toBe(A);
  expect(identityOfFolders([B, UPGRADED, UPGRADED])).toBeUndefined();
  expect(identityOfFolders([A, B])).toBeUndefined();
});

test('a client keeps the first complete identity, and accepts stores without one only after an upgrade', () => {
  const learned: string[] = [];
  const cluster = new ClusterIdentity(undefined, (identity) => learned.push(identity));
  const accepted = [UPGRADED, A, OLD_A, UPGRADED, OLD_B, OLD_A].map((name) => cluster.answered(name) === undefined);
  expect(accepted).toEqual([true, false, true, true, false, true]);
  expect([learned, cluster.current]).toEqual([[OLD_A], OLD_A]);
});

test('a client gives up only if wrong stores answer at all its addresses', () => {
  const cluster = new ClusterIdentity(A);
  for (const storeId of [1, 2]) cluster.knows(storeId);
  expect([cluster.reachedWrongStore(1), cluster.reachedWrongStore(1)]).toEqual([false, false]);
  cluster.answered(A, 1);
  expect([2, 1, 1].map((storeId) => cluster.reachedWrongStore(storeId))).toEqual([false, true, false]);
});
