/**
 * Goal: splits and changes of leaders raise no alarm, a real outage does, and the status never says opposite things.
 * Method: give the answers that three stores have at each moment of such a change. The stores are asked at slightly
 * different times, so their answers need not agree.
 */
import type { PeerInspection } from '#server/store-process/store-inspection';
import { MetricsCollector } from '#server/store-process/store-metrics';
import { type ClusterStatus, clusterStatus, type KnownStore } from '#server/supervisor/cluster-status';
import { healthOf } from '#server/supervisor/health';

import { adviceFor } from './advice';
import { describeHealth } from './describe-health';
import { describeStatus } from './describe-status';

const ALL = [1, 2, 3];
const RECORD = { addresses: new Map(ALL.map((id) => [id, `a:${id}`])), initialized: new Set(ALL), solution: 'mine' };

type Peer = Partial<PeerInspection>;
type Answer = readonly Peer[] | 'killed' | 'paused';

function statusOf(answers: readonly Answer[], hasJustReturned = false): ClusterStatus {
  const region = { regionId: 1, startKey: '', endKey: '', version: 1, confVer: 1, term: 6, stores: ALL };
  const follower = { ...region, leads: false, hadLeaderRecently: true, pending: [], lag: [] };
  const known = answers.map((answer, i): KnownStore => {
    const store = { id: i + 1, address: `a:${i + 1}`, process: answer === 'killed' ? undefined : i + 1 };
    if (typeof answer === 'string') return { ...store, inspection: undefined, isPaused: answer === 'paused' };
    const peers = answer.map((peer) => ({ ...follower, ...peer }));
    const metrics = new MetricsCollector().collect(0, []);
    return { ...store, inspection: { peers, tombstones: {}, metrics, hasJustReturned } };
  });
  return clusterStatus('no-such-directory', 3, known);
}

function wordsOf(status: ClusterStatus): string {
  const lines = [describeHealth(healthOf(status), status), ...describeStatus(status)];
  return [...lines, ...adviceFor(status, { record: RECORD })].join('\n');
}

const LEADER: Peer = { leads: true, lag: [2, 3].map((storeId) => ({ storeId, entries: 1 })) };
/** A new leader knows nothing about its followers, so it takes them for pending. */
const NEW_LEADER: Peer = { leads: true, isJustElected: true, pending: [2, 3] };
const LEADERLESS: Peer = { term: 9, hadLeaderRecently: false };
const LEFT: Peer = { endKey: '6d', version: 2 };
const RIGHT: Peer = { regionId: 2, startKey: '6d', version: 2 };
const SPLIT_LEADER: Peer = { ...LEADER, ...LEFT, hasJustSplit: true };

describe.each([false, true])('in a healthy cluster (it has just started: %s)', (hasJustStarted) => {
  test.each<[string, Answer[]]>([
    ['the leader is still writing a split', [[SPLIT_LEADER], [{}], [{}]]],
    ['a follower knows of a split that the answer of its leader lacks', [[LEADER], [LEFT, RIGHT], [{}]]],
    ['the new half campaigns before the other stores have it', [[SPLIT_LEADER, RIGHT], [{}], [{}]]],
    ['the new half has just elected its leader', [[SPLIT_LEADER, { ...RIGHT, ...NEW_LEADER }], [LEFT, RIGHT], [{}]]],
    [
      'a leader hands over',
      [
        [SPLIT_LEADER, { ...RIGHT, ...LEADER }],
        [LEFT, { ...RIGHT, term: 7 }],
        [LEFT, RIGHT],
      ],
    ],
    ['a new leader has not heard from its followers yet', [[NEW_LEADER], [{}], [{}]]],
  ])('there is no alarm while %s', (_, answers) => {
    const status = statusOf(answers, hasJustStarted);
    expect(healthOf(status)).toEqual({ verdict: 'healthy', stores: { 1: 'up', 2: 'up', 3: 'up' } });
    expect(wordsOf(status)).not.toMatch(/no leader|your code/);
  });
});

test.each<[string, string, Answer[]]>([
  ['Degraded', 'the leader was just killed', ['killed', [{}], [{}]]],
  ['Degraded', 'a store is down during a split', [[SPLIT_LEADER], [{}], 'killed']],
  ['Unavailable', 'two stores were just killed', ['killed', 'killed', [{}]]],
  ['Unavailable', 'one store is killed and one is paused', ['killed', 'paused', [{}]]],
  ['Unavailable', 'no election succeeds', [[LEADERLESS], [LEADERLESS], [LEADERLESS]]],
  ['Unavailable', 'no election succeeds after a kill', ['killed', [LEADERLESS], [LEADERLESS]]],
  ['Unavailable', 'only a deposed leader believes in a leader', [[LEADER], [LEADERLESS], 'killed']],
  ['Unavailable', 'keys have no region long after a split', [[{ ...LEADER, ...LEFT }], [LEFT], [LEFT]]],
  ['Catching up', 'followers stay pending after an election', [[{ ...NEW_LEADER, isJustElected: false }], [{}], [{}]]],
  ['Catching up', 'a new leader knows that a follower is behind', [[{ ...NEW_LEADER, ...LEADER }], [{}], [{}]]],
])('the status says "%s", and not the opposite, if %s', (verdict, _, answers) => {
  const words = wordsOf(statusOf(answers));
  expect(words.split(':')[0]).toBe(verdict);
  expect(words).not.toMatch(verdict === 'Unavailable' ? /can continue|electing/ : /Too few replicas/);
});

test('a cluster that elects its first leader is starting, not healthy', () => {
  expect(healthOf(statusOf([[{}], [{}], [{}]], true)).verdict).toBe('starting');
});

test('a region without a leader is not said to have one', () => {
  const status = statusOf([[SPLIT_LEADER, RIGHT], [{}], [{}]]);
  expect(describeHealth(healthOf(status), status)).toBe('Healthy: 2 regions, 1 of them electing a leader.');
});

test('a missing scheduler is named beside the stores that are down, because the advice may ask for a majority', () => {
  const status = { ...statusOf([[LEADER], [{}], 'killed']), schedulerVoters: [3] };
  expect(describeHealth(healthOf(status), status)).toBe(
    'Degraded: store 3 is not answering, and there is no scheduler.',
  );
});
