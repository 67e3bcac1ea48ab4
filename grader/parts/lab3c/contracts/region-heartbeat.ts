/** Compares the scheduler's view after a heartbeat with the model of the graded tests. */
import type { Call, Clause, Contracts } from '#grader/diagnosis/contracts/contract';
import { type Fields, regionFields, showPeer, showRegion, sideBySide } from '#grader/parts/lab3b/contracts/fields';
import { showList } from '#grader/diagnosis/contracts/values';
import { ClusterModel, recount } from '#grader/parts/lab3c/tests/cluster-model';
import { quantity } from '#kit/quantity';
import { type ClusterInfo, NO_COUNTERS, countersOf } from '#kit/scheduler/cluster-info';
import type { RegionInfo } from '#kit/scheduler/region-info';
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
    const newer = related.find((other) => isNewer(other, heartbeat, related));
    const isFree = newer === undefined && !new ClusterModel(related).report(heartbeat);
    call.given(() => `It got a heartbeat of ${showInfo(heartbeat)}. ${describeKnown(newer ? [newer] : related)}`);
    call.onReturn((result) => {
      const isValid = isFree ? result === true : newer === undefined;
      const model = new ClusterModel(isValid ? known.filter((other) => !related.includes(other)) : known);
      if (isValid) model.report(heartbeat);
      call.expect(newer ? refusingClause(heartbeat, newer) : ACCEPTS, { result: [isValid, result] });
      expectInfo(call, KEEPS_HEARTBEAT, heartbeat, info);
      const regions = cluster.regions.all();
      call.expect(isValid ? REPLACES_REGIONS : CHANGES_NOTHING, {
        'region ids': [model.regions.map(regionId), regions.map(regionId), known.map(regionId)],
      });
      for (const [i, expected] of model.regions.entries())
        expectInfo(call, isValid ? STORES_HEARTBEAT : CHANGES_NOTHING, expected, regions[i]);
      expectCounters(call, isValid ? COUNTS : CHANGES_NOTHING, cluster, counters);
    });
  },
};

/**
 * Whether this known region obliges the solution to refuse the heartbeat. The model also refuses some heartbeats that
 * the page's shortcuts overlook, and a solution may accept those.
 */
function isNewer(other: RegionInfo, { region, term }: RegionInfo, related: readonly RegionInfo[]): boolean {
  const versions = versionOf(other.region) - versionOf(region);
  if (other.region.id !== region.id) return versions > 0 && related.every((each) => regionId(each) !== region.id);
  return (versions || confVerOf(other.region) - confVerOf(region)) > 0 || other.term > term;
}

/** If the heartbeat would be accepted from a leader of any higher term, only its term speaks against it. */
function refusingClause(heartbeat: RegionInfo, newer: RegionInfo): Clause {
  return new ClusterModel([newer]).report({ ...heartbeat, term: Infinity }) ? REFUSES_DEPOSED : REFUSES_STALE;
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

function expectCounters(call: Call, clause: Clause, cluster: ClusterInfo, before: ClusterInfo['counters']): void {
  const sums = clause === CHANGES_NOTHING ? before : recount(cluster.regions.all());
  for (const store of new Set([...sums.keys(), ...cluster.counters.keys()])) {
    const fields = (counters = NO_COUNTERS): Fields => ({ store, ...counters });
    call.expect(
      clause,
      sideBySide(fields(sums.get(store)), fields(countersOf(cluster, store)), fields(before.get(store))),
    );
  }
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
