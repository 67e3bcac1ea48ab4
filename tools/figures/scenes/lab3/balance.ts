import type { RegionMove } from '#kit/scheduler/balance';
import { ClusterInfo, countersOf } from '#kit/scheduler/cluster-info';
import { sampleInfo } from '#kit/scheduler/testing/sample-info';
import { peerOnStore } from '#kit/store/region';
import type { Scene, Stage } from '#tools/figures/stage';

const STORES = [1, 2, 3, 4];
/** Region 1 has the keys between the first two of these, and so on. */
const BOUNDS = ['', 'e', 'j', 'o', 't', ''];
const MEGABYTE = 1_000_000;

export const scene: Scene = {
  title: 'The scheduler fills an empty store',
  freePlay: 'lab3c/everything',
  async run(stage) {
    const scheduler = stage.client('Scheduler', 'compares the stores');
    const cluster = new BalancedCluster(stage);
    const move = (): RegionMove | undefined => {
      const done = cluster.move();
      scheduler.knows = done ? `region ${done.regionId}: store ${done.fromStore} → ${done.toStore}` : 'moves nothing';
      return done;
    };
    const moveFrom = (storeId: number): number => {
      const done = move();
      stage.check(done?.fromStore === storeId && done.toStore === 4, `a region moves from store ${storeId} to store 4`);
      stage.message(scheduler.name, 'Store 4', `first add region ${done!.regionId}`);
      stage.message(scheduler.name, `Store ${storeId}`, `then remove region ${done!.regionId}`);
      return done!.regionId;
    };
    stage.begin();

    stage.step('Stores 1, 2 and 3 each hold a copy of five regions of 10 MB, and store 4 is new and empty.');
    stage.step(`The scheduler moves store 1’s copy of region ${moveFrom(1)} to store 4.`);
    stage.step(`At 50 MB, store 2 is among the fullest, so it gives up region ${moveFrom(2)}, which store 4 lacks.`);
    stage.step(`Store 3 gives up region ${moveFrom(3)} in the same way.`);
    const verify = stage.ask('Store 1 holds 40 MB, and store 4 holds 30 MB. Should another region move?', [
      {
        text: 'Move one',
        reply: 'After a move, store 4 would hold 40 MB and store 1 just 30 MB, so a region would move back.',
      },
      {
        text: 'Stop',
        reply: 'After a move, store 4 would be the fuller one, so a region would move back.',
        isRight: true,
      },
    ]);

    verify(move() === undefined ? 'Stop' : 'Move one');
    stage.step('The scheduler stops, because moving 10 MB would just swap the sizes of the two stores.', {
      blame: ['Store 1: 40 MB', 'Store 4: 30 MB'],
    });

    cluster.report(4, [1, 2, 3], 20 * MEGABYTE);
    scheduler.knows = 'compares the stores';
    stage.step('Later region 4 grows to 20 MB, so the gap between stores 1 and 4 widens to 20 MB.');
    stage.step(`Now region ${moveFrom(1)} can move without making store 4 fuller than store 1.`);
  },
};

/** The scheduler's map, which the reference keeps and judges. A move takes effect with the region's next heartbeat. */
class BalancedCluster {
  private readonly map = new ClusterInfo();

  constructor(private readonly stage: Stage) {
    for (let id = 1; id < BOUNDS.length; id++) this.report(id, [1, 2, 3], 10 * MEGABYTE);
    for (const storeId of STORES)
      stage.machine(`Store ${storeId}`, () => {
        const regions = this.map.regions
          .all()
          .filter(({ region }) => peerOnStore(region, storeId) !== undefined)
          .map(({ region: { id }, approximateSize }) => ({
            text: `region ${id}`,
            note: `${approximateSize / MEGABYTE} MB`,
            tint: id,
            index: id,
          }));
        return { rows: { size: [{ text: `${this.size(storeId) / MEGABYTE} MB` }], regions } };
      });
  }

  /** Sends a heartbeat. The peer on the last of `stores` leads. */
  report(id: number, stores: readonly number[], size: number): void {
    const { handleRegionHeartbeat } = this.stage.code.load('#labs/lab3c/region-heartbeat');
    const info = sampleInfo({ id, range: [BOUNDS[id - 1]!, BOUNDS[id]!], stores: [...stores].reverse(), size });
    this.stage.check(handleRegionHeartbeat(this.map, info), 'the heartbeat is accepted');
  }

  /** Asks for the next move, and carries it out. */
  move(): RegionMove | undefined {
    const { balanceRegion } = this.stage.code.load('#labs/lab3c/balance-region');
    const stores = STORES.map((id) => ({ id, isUp: true, size: this.size(id) }));
    const move = balanceRegion({ stores, regions: this.map.regions.all(), maxReplicas: 3 });
    if (move === undefined) return undefined;
    const { region, approximateSize } = this.map.regions.get(move.regionId)!;
    const staying = region.peers.map(({ storeId }) => storeId).filter((id) => id !== move.fromStore);
    this.report(region.id, [...staying, move.toStore], approximateSize);
    return move;
  }

  private size(storeId: number): number {
    return countersOf(this.map, storeId).regionSize;
  }
}
