/** Checks the result of a heartbeat against the known regions, and the scheduler's view against that result. */
import type { Call, Clause, Contracts, Values } from '#grader/diagnosis/contracts/contract';
import { type Fields, regionFields, showPeer, showRegion, sideBySide } from '#grader/parts/lab3b/contracts/fields';
import { showList } from '#grader/diagnosis/contracts/values';
import { peersByStore } from '#grader/parts/lab3c/tests/store-peers';
import { compareBytes } from '#kit/bytes';
import { quantity } from '#kit/quantity';
import { type ClusterInfo, NO_COUNTERS, type StoreCounters, countersOf } from '#kit/scheduler/cluster-info';
import { type RegionInfo, isPending } from '#kit/scheduler/region-info';
import { confVerOf, versionOf } from '#kit/store/region';
import type * as RegionHeartbeat from '#labs/lab3c/region-heartbeat';

const REFUSES_STALE: Clause = {
  broken: 'did not refuse a stale heartbeat',
  hint: 'Which known regions can show that a heartbeat is old, and which numbers of their epochs do you compare?',
  exam: {
    rule:
      'A heartbeat is refused if its region is known with a later epoch, or if it overlaps a region with a higher ' +
      'version.',
    harm:
      'A late heartbeat undoes a split or a change of peers in the scheduler, which then routes clients by a region ' +
      'that is gone.',
    question: 'Does the scheduler accept the heartbeat?',
  },
};
const REFUSES_DEPOSED: Clause = {
  broken: 'did not refuse the heartbeat of a deposed leader',
  hint:
    'A leader that has been replaced can still send heartbeats. Apart from the epoch, which number shows that they ' +
    'are old?',
  exam: {
    rule: 'A heartbeat with a lower term than the known one comes from a deposed leader, and is refused.',
    harm: 'The scheduler sends clients and orders to a peer that cannot serve them.',
    question: 'Does the scheduler accept the heartbeat?',
  },
};
const ACCEPTS: Clause = {
  broken: 'did not accept a valid heartbeat',
  hint: 'A heartbeat is refused only if a known region is newer. Which regions and numbers may you compare?',
  exam: {
    rule:
      'A heartbeat is accepted unless a known region is strictly newer. Terms and `confVer` count only within one ' +
      'region. Between different regions, only the version does.',
    harm: 'The scheduler keeps an outdated range, leader or size, and routes clients and balances stores by it.',
    question: 'Does the scheduler accept the heartbeat?',
  },
};
const CHANGES_NOTHING: Clause = {
  broken: 'refused the heartbeat, but still changed the known regions or the counters',
  hint: 'What has your code already changed when it decides to refuse?',
};
const KEEPS_HEARTBEAT: Clause = {
  broken: 'modified the heartbeat',
  hint: 'The caller still uses this object. Which of your steps changes an array or object instead of copying it?',
};
const REPLACES_REGIONS: Clause = {
  broken: 'did not leave exactly the expected regions in `cluster.regions`',
  hint: 'After this heartbeat, which known regions are outdated, and which region takes their place?',
};
const STORES_HEARTBEAT: Clause = {
  broken: 'did not store the values of the heartbeat',
  hint: 'What can change in a region, with or without a new epoch? Where does the stored value come from?',
};
const COUNTS: Clause = {
  broken: "did not make a store's counters match the regions on that store",
  hint: 'What did each replaced region contribute to this store, and what does the new region contribute?',
  exam: {
    rule:
      'The counters of a store are the sums over its regions, so a replaced region is subtracted and the new one ' +
      'added.',
    harm: 'The counters drift, and balancing moves regions to stores that are already full.',
  },
};

export const REGION_HEARTBEAT: Contracts<typeof RegionHeartbeat> = {
  handleRegionHeartbeat(call, cluster, info) {
    const known = [...cluster.regions.all()];
    const counters = new Map([...cluster.counters].map(([storeId, each]) => [storeId, { ...each }]));
    const heartbeat = structuredClone(info);
    const related = cluster.regions.replacedBy(info.region);
    call.onReturn((result) => {
      checkResult(call, heartbeat, related, result);
      expectInfo(call, KEEPS_HEARTBEAT, heartbeat, info);
      const expected = result ? [...known.filter((other) => !related.includes(other)), heartbeat].sort(byKey) : known;
      const regions = cluster.regions.all();
      call.expect(result ? REPLACES_REGIONS : CHANGES_NOTHING, {
        'region ids': [expected.map(regionId), regions.map(regionId), known.map(regionId)],
      });
      for (const [i, each] of expected.entries())
        expectInfo(call, result ? STORES_HEARTBEAT : CHANGES_NOTHING, each, regions[i]);
      if (result) expectSums(call, cluster, counters);
      else expectSameCounters(call, cluster, counters);
    });
  },
};

/**
 * An accepted heartbeat must take no number back, and a refusal needs a reason. The page's shortcuts overlook some
 * stale heartbeats, so both results can be right.
 */
function checkResult(call: Call, heartbeat: RegionInfo, related: readonly RegionInfo[], result: boolean): void {
  const describe = (infos: readonly RegionInfo[]): void =>
    call.given(() => `It got a heartbeat of ${showInfo(heartbeat)}. ${describeKnown(infos)}`);
  const expectRefusal = (clause: Clause, other: RegionInfo): void => {
    describe([other]);
    call.expect(clause, { result: [false, result] });
  };
  const own = related.find((other) => regionId(other) === regionId(heartbeat));
  const versionsLost = (other: RegionInfo): number => versionOf(other.region) - versionOf(heartbeat.region);
  const changesLost = (other: RegionInfo): number => confVerOf(other.region) - confVerOf(heartbeat.region);
  const termsLost = own === undefined ? 0 : own.term - heartbeat.term;
  if (own === undefined) {
    for (const other of related) if (versionsLost(other) > 0) expectRefusal(REFUSES_STALE, other);
  } else if ((versionsLost(own) || changesLost(own)) > 0) expectRefusal(REFUSES_STALE, own);
  else if (termsLost > 0) expectRefusal(changesLost(own) > 0 ? REFUSES_STALE : REFUSES_DEPOSED, own);

  describe(related);
  const hasReason = [termsLost, ...related.map(versionsLost), ...related.map(changesLost)].some((lost) => lost > 0);
  call.expect(ACCEPTS, { result: [!hasReason || result === true, result] });
}

function expectInfo(call: Call, clause: Clause, expected: RegionInfo, yours: RegionInfo | undefined): void {
  if (expected === yours) return;
  call.expect(clause, sideBySide(regionFields(expected.region), regionFields(yours?.region)));
  call.expect(clause, sideBySide(reportedFields(expected), reportedFields(yours)));
}

function reportedFields(info: RegionInfo | undefined): Fields {
  return {
    region: info?.region.id,
    leader: info && showPeer(info.leader),
    term: info?.term,
    pendingPeers: info?.pendingPeers.map(showPeer),
    approximateSize: info?.approximateSize,
  };
}

function expectSums(call: Call, cluster: ClusterInfo, before: ClusterInfo['counters']): void {
  for (const [store, peers] of peersByStore(cluster)) {
    const [yours, old] = [countersOf(cluster, store), before.get(store) ?? NO_COUNTERS];
    const column = (field: keyof StoreCounters, sum: number): Values[string] => [sum, yours[field], old[field]];
    call.expect(COUNTS, {
      store: [store, store, store],
      regionCount: column('regionCount', peers.length),
      leaderCount: column('leaderCount', peers.filter(({ id, info }) => id === info.leader.id).length),
      pendingCount: column('pendingCount', peers.filter(({ id, info }) => isPending(info, id)).length),
      regionSize: column(
        'regionSize',
        peers.reduce((sum, { info }) => sum + info.approximateSize, 0),
      ),
    });
  }
}

function expectSameCounters(call: Call, cluster: ClusterInfo, before: ClusterInfo['counters']): void {
  for (const store of new Set([...before.keys(), ...cluster.counters.keys()])) {
    const fields = (counters = NO_COUNTERS): Fields => ({ store, ...counters });
    const old = fields(before.get(store));
    call.expect(CHANGES_NOTHING, sideBySide(old, fields(countersOf(cluster, store)), old));
  }
}

function byKey(left: RegionInfo, right: RegionInfo): number {
  return compareBytes(left.region.startKey, right.region.startKey);
}

function regionId({ region }: RegionInfo): number {
  return region.id;
}

function showInfo({ region, term, approximateSize }: RegionInfo): string {
  const stores = showList(region.peers.map(({ storeId }) => storeId));
  return `${showRegion(region)} in term ${term}, with ${quantity(approximateSize, 'byte')} on stores ${stores}`;
}

/** @param infos known regions that have the heartbeat's id, or overlap its region */
function describeKnown(infos: readonly RegionInfo[]): string {
  if (infos.length === 0) return 'No known region has its id or overlaps it.';
  const more = infos.length > 2 ? `, and ${infos.length - 2} more that it overlaps` : '';
  return `The scheduler knew ${infos.slice(0, 2).map(showInfo).join(', and ')}${more}.`;
}
