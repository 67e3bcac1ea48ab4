import { type TestOptions, type World, check, test } from 'typekv/lab';

import { startCluster } from './cluster';

/** Drops the messages to this clerk, until the returned function is called. It can still call the controller. */
function dropReplies(world: World, clerk: { name: string }): () => void {
  return world.intercept((_message, _from, to) => (to === clerk.name ? 'drop' : undefined));
}

test('Clerks get, put and append', { id: 'basic', points: 10, seeds: 3, gate: true }, async (world) => {
  const { alice, bob, checkHistory } = startCluster(world);
  await Promise.all([alice.work(6), bob.work(6)]);
  await checkHistory();
});

test('Shards move with their values', { id: 'migration', points: 15, seeds: 5 }, async (world) => {
  const { east, west, controller, alice, move, expectMigrated } = startCluster(world);
  await alice.put('x', 'a');
  await alice.put('z', 'b');

  // Four configurations appear at once, and west learns of them later than east.
  world.partition([controller], west);
  for (const key of ['x', 'z', 'y', 'z']) move(key);
  await world.sleep(200);
  await world.heal();
  await expectMigrated();

  // West now owns every shard, so it must work without east.
  for (const replica of east) replica.stop();
  await alice.expectValue('Migration', { key: 'x', value: 'a' });
  await alice.expectValue('Migration', { key: 'z', value: 'b' });
});

test('A handover survives lost messages', { id: 'handover', points: 15, seeds: 3 }, async (world) => {
  const { alice, move, expectMigrated } = startCluster(world);
  await alice.put('x', 'a');

  // East cannot learn whether the shard has arrived, while west may serve it and apply the next configuration.
  const deliver = world.intercept((_, from, to) => {
    if (from.startsWith('west') && to.startsWith('east')) return 'drop';
  });
  move('x');
  await world.sleep(300);
  const appended = alice.append('x', 'b');
  await world.sleep(200);
  move('z');
  await world.sleep(200);
  deliver();
  await appended;
  await expectMigrated();
  await alice.expectValue('Migration', { key: 'x', value: 'ab' });
});

test('A retried append takes effect once', { id: 'retries', points: 15, seeds: 5 }, async (world) => {
  const { alice, move, expectMigrated } = startCluster(world);
  await alice.put('x', 'a');
  const deliverReplies = dropReplies(world, alice.clerk);
  const appended = alice.append('x', 'b');
  await world.sleep(100);
  move('x');
  await expectMigrated();
  deliverReplies();
  await appended;
  await alice.expectValue('Exactly once', { key: 'x', value: 'ab' });
});

test('A leader that is cut off gives no wrong answer', { id: 'old-leader', points: 15, seeds: 8 }, async (world) => {
  const { east, alice, bob, checkHistory } = startCluster(world);
  await alice.put('x', 'a');
  const leaders = east.filter((replica) => replica.inspect('isLeader') === true);
  check('Progress', { what: 'the number of leaders of east', expected: 1, found: leaders.length, at: east });

  // Alice reaches only the old leader, and Bob only the majority.
  const followers = east.filter((replica) => !leaders.includes(replica));
  world.partition([...leaders, alice.clerk], [...followers, bob.clerk]);
  await bob.put('x', 'b');
  const answer = world.random(2) === 0 ? alice.get('x') : alice.append('x', 'c');
  await world.sleep(400);
  await world.heal();
  await answer;
  await checkHistory();
});

test('Values and sessions survive in snapshots', { id: 'snapshots', points: 15, seeds: 5 }, async (world) => {
  const { east, replicas, alice, bob, move, expectMigrated } = startCluster(world, { snapshotEntries: 3 });
  // This replica misses so many entries that it needs the leader's snapshot.
  east[2]!.crash();
  await alice.put('x', 'a');
  move('z');
  const deliverReplies = dropReplies(world, alice.clerk);
  const appended = alice.append('x', 'b');
  await world.sleep(100);

  // Alice cannot retry until her append is in a snapshot, and every replica has restarted.
  world.partition([alice.clerk], replicas);
  for (const value of 'cdef') await bob.append('y', value);
  for (const replica of replicas) replica.crash();
  deliverReplies();
  await world.heal();
  await appended;
  await alice.expectValue('Durability', { key: 'x', value: 'ab' });
  await bob.expectValue('Durability', { key: 'y', value: 'cdef' });
  await expectMigrated();
});

const faults: TestOptions['faults'] = ['crash', 'pause', 'duplication', 'reordering', 'partition'];

test('The store is linearizable under faults', { id: 'faults', points: 15, seeds: 10, faults }, async (world) => {
  const { replicas, workDuringMoves, expectMigrated, checkHistory } = startCluster(world, { snapshotEntries: 10 });
  // A random fault hits only one of many links, so every link also loses and delays some messages.
  world.network({ loss: 0.05 });
  world.intercept(() => (world.random(10) === 0 ? { delayMs: 150 } : undefined));
  await world.underFaults({ forMs: 1200, nodes: replicas }, workDuringMoves);
  await expectMigrated();
  await checkHistory();
});
