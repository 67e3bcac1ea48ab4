/**
 * Goal: the status names the true state of a cluster and of each store, and never blames a healthy store.
 * Method: draw the true state of three stores with one region, work out what each store would report, and compare
 * the words with the truth. The reports include the misleading ones: a leader counts the time that a follower was away,
 * and a follower counts the time that there was no leader.
 */
import * as fc from 'fast-check';

import { MetricsCollector } from '#server/store-process/store-metrics';
import { clusterStatus, type ClusterStatus, type KnownStore } from '#server/supervisor/cluster-status';
import { type ClusterHealth, healthOf, type StoreCondition } from '#server/supervisor/health';

import { adviceFor, describeStalled } from './advice';
import { describeStatus } from './describe-status';

/** The true states of a store, and their names in the status. */
const NAMES = {
  healthy: 'up',
  killed: 'down',
  starting: 'starting',
  paused: 'does not answer',
  'just back': 'catching up',
  'far behind': 'catching up',
  'cut off': 'stalled',
} satisfies Record<string, StoreCondition>;

type Truth = keyof typeof NAMES;

interface World {
  readonly stores: readonly Truth[];
  /** `new`: the leader was just elected after a long time without one, and has not reached every follower yet. */
  readonly leadership: 'none' | 'new' | 'old';
  readonly isStopping: boolean;
}

const IDS = [1, 2, 3];
const METRICS = new MetricsCollector().collect(0, []);
const RECORD = { addresses: new Map(IDS.map((id) => [id, `a:${id}`])), initialized: new Set(IDS) };

const worlds: fc.Arbitrary<World> = fc
  .record({
    stores: fc.array(fc.constantFrom<Truth>('healthy', 'healthy', ...(Object.keys(NAMES) as Truth[])), {
      minLength: 3,
      maxLength: 3,
    }),
    leadership: fc.constantFrom<World['leadership']>('none', 'new', 'old'),
    isStopping: fc.constantFrom(false, false, false, true),
  })
  .filter(({ stores, leadership }) => leadership === 'none' || stores.includes('healthy'))
  // Nobody can know yet that a store is cut off from a new leader.
  .filter(({ stores, leadership }) => leadership !== 'new' || !stores.includes('cut off'));

const answers = (truth: Truth): boolean => !['killed', 'starting', 'paused'].includes(truth);

function observe({ stores, leadership, isStopping }: World): ClusterStatus {
  const leader = leadership === 'none' ? 0 : stores.indexOf('healthy') + 1;
  const followers = IDS.filter((id) => id !== leader);
  const acknowledging = followers.filter((id) => ['healthy', 'far behind'].includes(stores[id - 1]!));
  const asLeader = {
    leads: true,
    isNewLeader: leadership === 'new',
    stalled: leadership === 'new' ? [] : followers.filter((id) => !acknowledging.includes(id)),
    lag: acknowledging.map((storeId) => ({ storeId, entries: stores[storeId - 1] === 'healthy' ? 40 : 9_000 })),
  };
  const known = stores.map((truth, i): KnownStore => {
    const id = i + 1;
    const process = truth === 'killed' || truth === 'starting' ? undefined : id;
    const region = { regionId: 1, startKey: '', endKey: '', version: 1, confVer: 1, term: 6, stores: IDS, pending: [] };
    const asFollower = { leads: false, lag: [], missesLeader: truth === 'cut off' || leadership !== 'old' };
    const peers = [{ ...region, ...(id === leader ? asLeader : asFollower) }];
    const inspection = { peers, tombstones: {}, metrics: METRICS, hasJustReturned: truth === 'just back' };
    const isStarting = truth === 'starting';
    return { id, address: `a:${id}`, process, isStarting, inspection: answers(truth) ? inspection : undefined };
  });
  return { ...clusterStatus('no-such-directory', 3, known), ...(isStopping && { isStopping }) };
}

function trueVerdict({ stores, leadership, isStopping }: World): ClusterHealth['verdict'] {
  const count = (...truths: Truth[]): number => stores.filter((truth) => truths.includes(truth)).length;
  if (isStopping) return 'stopped';
  if (count('killed') === 3) return 'all stores down';
  if (leadership === 'none' || count('healthy', 'just back', 'far behind') < 2) {
    const [settled, arriving] = [count('healthy', 'far behind', 'cut off'), count('starting', 'just back')];
    const isComing = stores.some(answers) ? settled < 2 && settled + arriving >= 2 : arriving > 0;
    return isComing ? 'starting' : 'unavailable';
  }
  if (count('killed', 'paused') > 0) return 'degraded';
  if (count('cut off') > 0) return 'stalled';
  if (count('starting') > 0) return 'starting';
  return count('healthy') === 3 ? 'healthy' : 'catching up';
}

async function forAllWorlds(check: (world: World, status: ClusterStatus) => void): Promise<void> {
  await fc.assert(
    fc.property(worlds, (world) => check(world, observe(world))),
    {
      seed: 1,
      numRuns: 1_000,
      examples: [[{ stores: ['killed', 'killed', 'killed'], leadership: 'none', isStopping: false }]],
    },
  );
}

test('the cluster and each store are called what they are', async () => {
  const seen = new Set<string>();
  await forAllWorlds((world, status) => {
    // Without a leader, no store is behind one.
    const names = world.stores.map((truth) => (world.leadership === 'none' && answers(truth) ? 'up' : NAMES[truth]));
    const { verdict, stores } = healthOf(status);
    expect([verdict, Object.values(stores)]).toEqual([trueVerdict(world), names]);
    seen.add(verdict);
  });
  expect(seen.size).toBe(8);
});

test('only a store that is cut off is blamed, and only a killed one is called down or must be restarted', async () => {
  await forAllWorlds(({ stores, leadership, isStopping }, status) => {
    const those = (truth: Truth): number[] => IDS.filter((id) => stores[id - 1] === truth);
    const named = (lines: readonly string[], pattern: RegExp): number[] =>
      Array.from(lines.join('\n').matchAll(pattern), ([, id]) => Number(id));
    const killed = isStopping ? [] : those('killed');
    expect(named(describeStalled(status), /Store (\d) makes no/g)).toEqual(
      leadership === 'old' ? those('cut off') : [],
    );
    expect(named(describeStatus(status), /store (\d) is down/g)).toEqual(killed);
    expect(named(adviceFor(status, { record: RECORD }), /restart-store (\d)/g)).toEqual(killed);
    expect(describeStatus(status).filter((line) => line.length > 80)).toEqual([]);
  });
});

test('a store that the user has paused is called so, and only a silent one of unknown cause points to the code', () => {
  const record = { ...RECORD, solution: 'labs' };
  const linesWith = (...paused: number[]): string => {
    const known = IDS.map((id) => ({
      id,
      address: `a:${id}`,
      process: id,
      inspection: undefined,
      isPaused: paused.includes(id),
    }));
    const status = clusterStatus('no-such-directory', 3, known);
    return [...describeStatus(status), ...adviceFor(status, { record })].join('\n');
  };
  expect(linesWith(1, 3)).toMatch(/store 2 does not answer[^]*a bug in your code/);
  expect(linesWith(1, 2, 3)).not.toContain('a bug');
  expect(linesWith(1, 2, 3)).toContain('store 2 is paused. Resume it on the status page.');
});
