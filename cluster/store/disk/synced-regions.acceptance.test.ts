import { productionConfig } from '#cluster/profiles';
import { ALL, type Passes, without } from '#cluster/store/testing/driven-cluster';
import { sampleRegion } from '#cluster/store/testing/sample-region';
import { SteppedStores } from '#harness/scenario/testing/stepped-stores';
import { MessageType } from '#kit/wire/raft';

/** Holds back the snapshots that are sent from now on. @returns a function that lets them arrive */
function holdSnapshots(cluster: SteppedStores): () => Promise<void> {
  let release: () => void;
  cluster.snapshotsArrive = new Promise((resolve) => (release = resolve));
  return () => {
    release();
    return cluster.settle();
  };
}

test.each([
  ['course', {}],
  ['production', productionConfig()],
])('%s: the right half of a split catches up after a crash, even if a snapshot skips the split', async (_, profile) => {
  const region = sampleRegion();
  const regions = [{ ...region, peers: region.peers.slice(0, 2) }];
  const config = { ...profile, regions, logEntriesLimit: 20, logEntriesThreshold: 20 };
  const cluster = await SteppedStores.started(3, config);
  const wait = async (ticks: number, ...stores: number[]): Promise<void> => {
    for (let i = 0; i < ticks; i++) await cluster.tick(...stores);
  };
  await cluster.elect(1);
  await cluster.put(7, 'x', '1');

  // The region splits while store 3 joins it. The right half commits nothing, so its snapshot has the initial index.
  const deliverWhole = holdSnapshots(cluster);
  await cluster.add(7, region.peers[2]!);
  await wait(4);
  const deliverRight = holdSnapshots(cluster);
  const noRightAppends: Passes = ({ regionId, message }) =>
    regionId !== 8 || message?.msgType !== MessageType.MsgAppend;
  cluster.passes = (message) => noRightAppends(message) || message.toPeer!.storeId === 3;
  await cluster.split(7, 'm', 8);
  await wait(4);

  // Store 3 applies the split first, so it acknowledges that snapshot without a write.
  cluster.passes = noRightAppends;
  await deliverWhole();
  await wait(4);
  await deliverRight();
  expect(cluster.leader(8)!.inspect().progress.get(83)!.match).toBe(5);

  // After the crash, a snapshot of the left half arrives before the first tick.
  cluster.passes = without(3);
  await wait(25, 1, 2);
  const deliverLeft = holdSnapshots(cluster);
  for (let i = 0; i < 100; i++) await cluster.put(7, 'a', '2');
  await wait(4, 1, 2);
  await cluster.losePower(3);
  cluster.passes = ALL;
  await deliverLeft();
  expect(await cluster.data(3)).toContain('default/a=2');

  await cluster.put(8, 'y', '3');
  await wait(60);
  expect(await cluster.data(3)).toEqual(['default/a=2', 'default/x=1', 'default/y=3']);
});
