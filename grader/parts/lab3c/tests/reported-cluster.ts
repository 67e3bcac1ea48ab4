import { type Data, dataBytes } from '#grader/parts/scenarios/store/simulated-raw-client';
import { copyBytes } from '#kit/bytes';
import { type ScriptedCode, loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import type { CheckSubject } from '#harness/verdict/subject';
import { compareLists, compareValues } from '#harness/checkers/compare';
import { equalValues, printBoth } from '#harness/checkers/difference';
import { type Mismatch, check, checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, padding } from '#harness/scenario/padding';
import type { Property } from '#harness/verdict/property';
import type { SubjectNotes } from '#harness/scenario/subject-notes';
import { ClusterInfo, type StoreCounters, countersOf } from '#kit/scheduler/cluster-info';
import { type RegionInfo, isPending } from '#kit/scheduler/region-info';
import { type SampleOptions, sampleInfo } from '#kit/scheduler/testing/sample-info';
import {
  describeContent,
  describeCounters,
  describeInfo,
  describeInfos,
  describeStore,
  indented,
  plainCounters,
  plainInfo,
} from '#grader/parts/scenarios/describe';
import type { Modules } from '#harness/simulation/modules';
import { frozen, share } from '#harness/simulation/own-data';
import { returns } from '#harness/trace/facts';

import { CrowdedCluster } from './crowded-cluster';
import { peersByStore } from './store-peers';

type HeartbeatModule = Modules['#labs/lab3c/region-heartbeat'];

/** As `SampleOptions`, but the keys of the range can also be bytes. */
export type HeartbeatOptions = Omit<SampleOptions, 'range'> & { readonly range?: readonly [Data, Data] };

export function heartbeatOf({ range: [start, end] = ['', ''], ...options }: HeartbeatOptions): RegionInfo {
  const info = sampleInfo(options);
  return {
    ...info,
    region: { ...info.region, startKey: copyBytes(dataBytes(start)), endKey: copyBytes(dataBytes(end)) },
  };
}

interface ClusterState {
  readonly regions: readonly RegionInfo[];
  readonly counters: ReadonlyMap<number, StoreCounters>;
}

/** The scheduler's view of a cluster. The test sends heartbeats, and the solution handles them. */
export class ReportedCluster {
  private readonly cluster = new ClusterInfo();
  private readonly solution: HeartbeatModule;
  private readonly notes: SubjectNotes;
  /** The names of all regions that the report has shown so far. */
  private readonly shown = new Map<string, string>();
  /** In a seed with padding, these schedulers get each heartbeat too. */
  private crowded: readonly CrowdedCluster[] = [];

  /** @param name identifies the scheduler in messages */
  constructor(code: ScriptedCode, name = 'scheduler') {
    this.solution = code.load('#labs/lab3c/region-heartbeat');
    this.notes = code.subject(name);
  }

  static async start(
    context: ScenarioContext,
    { regionsMax = MANY, earlierCallsMax = 0 } = {},
  ): Promise<ReportedCluster> {
    const code = await loadCode(context);
    const cluster = new ReportedCluster(code);
    const count = padding(context, 'other regions', regionsMax);
    if (count === 0) return cluster;
    const earlier = padding(context, 'earlier heartbeats', earlierCallsMax);
    cluster.crowded = (['before', 'behind'] as const).map(
      (place) => new CrowdedCluster(code.fresh(), place, count, earlier),
    );
    return cluster;
  }

  /** A scheduler that has accepted these heartbeats. */
  static async knowing(context: ScenarioContext, ...heartbeats: readonly HeartbeatOptions[]): Promise<ReportedCluster> {
    const cluster = await ReportedCluster.start(context);
    for (const options of heartbeats)
      cluster.expectAccepted(options, 'region heartbeats', 'it contradicts nothing that the scheduler knows');
    return cluster;
  }

  /**
   * Sets the view as if these heartbeats had been accepted, without calling the solution.
   * @param counters those of the stores 1, 2, …
   */
  preload(infos: readonly RegionInfo[], counters: readonly StoreCounters[]): void {
    for (const info of infos) this.cluster.regions.put(frozen(info));
    for (const [i, each] of counters.entries()) this.cluster.counters.set(i + 1, each);
  }

  /** The known regions, formatted one per line. */
  get regions(): string {
    return describeInfos(this.cluster.regions.all());
  }

  /** The number of known regions. */
  get size(): number {
    return this.cluster.regions.size;
  }

  get counters(): string {
    return describeCounters(this.cluster.counters);
  }

  /** A copy of the regions and the counters. */
  get state(): ClusterState {
    return { regions: this.cluster.regions.all().map(plainInfo), counters: plainCounters(this.cluster.counters) };
  }

  /**
   * @param isFree whether the solution may accept or refuse the heartbeat, as it likes
   * @returns whether the heartbeat was accepted
   */
  report(info: RegionInfo, isFree = false): boolean {
    this.notes.call(
      () => `handleRegionHeartbeat of ${describeInfo(info)}`,
      () => ({ method: 'handleRegionHeartbeat' }),
    );
    const checkBytes = share({ heartbeat: info });
    const result: unknown = this.solution.handleRegionHeartbeat(this.cluster, info);
    this.notes.result(() => returns(String(result)));
    this.notes.show(() => this.describe());
    checkBytes('handleRegionHeartbeat');
    check(
      typeof result === 'boolean',
      'region heartbeats',
      () => `Expected that handleRegionHeartbeat returns true or false, found ${String(result)}.`,
    );
    // After a free choice that differs, the two schedulers can no longer be compared.
    this.crowded = this.crowded.filter((each) => {
      const isSame = each.report(info) === result;
      const outcome = result ? 'accepted' : 'refused';
      check(
        isSame || isFree,
        'stale heartbeats',
        () => `${each.describe(info)}The first scheduler has ${outcome} it. Expected the same of the second one.`,
      );
      if (isSame) each.expectLike(this.cluster, info);
      return isSame;
    });
    this.notes.simulation.reportProgress();
    return result;
  }

  /** Like `report`, but much faster, because it checks and records nothing. */
  repeat(info: RegionInfo): boolean {
    return this.solution.handleRegionHeartbeat(this.cluster, info);
  }

  /**
   * Describes the view for the report, with one field per region and store. The field of a removed one becomes empty.
   */
  private describe(): Readonly<Record<string, string>> {
    for (const { region } of this.cluster.regions.all()) this.shown.set(`region ${region.id}`, '');
    const regions = this.cluster.regions.all().map((info) => [`region ${info.region.id}`, describeContent(info)]);
    const stores = [...this.cluster.counters].map(([id, counters]) => [`store ${id}`, describeStore(counters)]);
    return { ...Object.fromEntries(this.shown), ...Object.fromEntries([...regions, ...stores]) } as Record<
      string,
      string
    >;
  }

  expectAccepted(options: HeartbeatOptions, property: Property, why: string): void {
    const [info, known] = [heartbeatOf(options), this.regions];
    const isAccepted = this.report(info);
    check(
      isAccepted,
      property,
      () =>
        `Expected that this heartbeat is accepted, because ${why}:\n${indented(describeInfo(info))}\n` +
        `${knew(known)}\nFound that it is refused.`,
      () => ({ region: info.region.id }),
    );
  }

  /** Checks that the heartbeat is rejected and changes nothing. */
  expectRefused(options: HeartbeatOptions, property: Property, why: string): void {
    const [info, known, before] = [heartbeatOf(options), this.regions, this.state];
    const refused = (): string => `because ${why}:\n${indented(describeInfo(info))}\n${knew(known)}`;
    const isAccepted = this.report(info);
    check(
      !isAccepted,
      property,
      () => `Expected that this heartbeat is refused, ${refused()}\nFound that it is accepted.`,
      () => ({ region: info.region.id }),
    );
    this.expectUnchanged(before, property, () => `Expected that this heartbeat changes nothing, ${refused()}`);
  }

  /**
   * Sends a stale heartbeat that the page's shortcuts overlook. The solution may accept it or refuse it, but a refusal
   * must change nothing.
   */
  expectEither(options: HeartbeatOptions, property: Property): void {
    const [info, known, before] = [heartbeatOf(options), this.regions, this.state];
    if (this.report(info, true)) return;
    const lead = (): string =>
      `Expected that a refused heartbeat changes nothing:\n${indented(describeInfo(info))}\n${knew(known)}`;
    this.expectUnchanged(before, property, lead);
  }

  private expectUnchanged(before: ClusterState, property: Property, lead: () => string): void {
    check(equalValues(before, this.state), property, () => {
      const [, found] = printBoth(
        before,
        this.state,
        ({ regions, counters }) => `${describeInfos(regions)}\n${describeCounters(counters)}`,
      );
      return `${lead()}\n${indented(describeCounters(before.counters))}\nFound after it:\n${indented(found)}`;
    });
  }

  /** @param expected in ascending order of the keys */
  expectRegions(expected: readonly RegionInfo[], property: Property, when: string): void {
    const regions = this.cluster.regions.all();
    // Most solutions keep the frozen heartbeats themselves, and then a comparison of each field would only cost time.
    if (regions.length === expected.length && regions.every((info, i) => info === expected[i])) return;
    checkLines(regions.map(plainInfo), expected.map(plainInfo), property, {
      print: describeInfos,
      message: (wanted, found) =>
        `${sentence(when)}Expected the regions\n${indented(wanted)}\nFound:\n${indented(found)}`,
    });
  }

  /** Checks that the counters equal the sums over the known regions. */
  expectCounters(property: Property, when: string): void {
    this.checkCounters(property, () => `${sentence(when)}The scheduler knows\n${indented(this.regions)}\n`);
  }

  /** Like `expectCounters`, but the message does not list the regions. */
  expectSums(when: string): void {
    this.checkCounters('store counters', () => `${when}. `);
  }

  private checkCounters(property: Property, lead: () => string): void {
    for (const [storeId, peers] of peersByStore(this.cluster)) {
      const counters = countersOf(this.cluster, storeId);
      const expect = (field: keyof StoreCounters, meaning: string, wanted: number): void =>
        check(
          counters[field] === wanted,
          property,
          () =>
            `${lead()}Expected that ${field} of store ${storeId} is ${meaning}, ${wanted}. Found:\n` +
            indented(`store ${storeId}: ${describeStore(counters)}`),
          () => ({
            comparison: compareValues(wanted, counters[field], `${field} of store ${storeId}`),
          }),
        );
      expect('regionCount', 'the number of its peers', peers.length);
      expect('leaderCount', 'the number of its leaders', peers.filter(({ id, info }) => id === info.leader.id).length);
      expect(
        'pendingCount',
        'the number of its pending peers',
        peers.filter(({ id, info }) => isPending(info, id)).length,
      );
      expect(
        'regionSize',
        'the size of its regions',
        peers.reduce((sum, { info }) => sum + info.approximateSize, 0),
      );
    }
  }

  /** Checks what the scheduler knows of one region. */
  expectKnown(expected: RegionInfo, property: Property, when: string): void {
    const known = this.cluster.regions.get(expected.region.id);
    checkLines(known ? [plainInfo(known)] : [], [plainInfo(expected)], property, {
      print: describeInfos,
      message: (wanted, found) => `${when}. Expected the region\n${indented(wanted)}\nFound:\n${indented(found)}`,
    });
  }

  /** Checks the counters of one store. */
  expectStore(storeId: number, counters: StoreCounters, property: Property, when: string): void {
    const own = plainCounters(new Map([...this.cluster.counters].filter(([id]) => id === storeId)));
    const found = describeCounters(own);
    const wanted = `store ${storeId}: ${describeStore(counters)}`;
    check(
      equalValues(counters, own.get(storeId)),
      property,
      () => `${when}. Expected\n${indented(wanted)}\nFound:\n${indented(found)}`,
    );
  }
}

/** Like `checkSame`, for values that are printed as several lines. The report compares them line by line. */
function checkLines<Value>(actual: Value, expected: Value, property: Property, mismatch: Mismatch<Value>): void {
  const about = (): CheckSubject => {
    const [wanted, found] = printBoth(expected, actual, mismatch.print);
    return { comparison: compareLists(wanted.split('\n'), found.split('\n')) };
  };
  checkSame(actual, expected, property, { ...mismatch, about });
}

/** Appends a period, unless the text ends with a list of lines. */
function sentence(when: string): string {
  return when.endsWith('\n') ? when : `${when}. `;
}

function knew(known: string): string {
  return `The scheduler knew\n${indented(known)}`;
}
