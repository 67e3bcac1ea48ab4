import type { Profile } from '#cluster/profiles';
import { TypeKVError } from '#kit/errors';
import { MAX_SNAPSHOT_CHUNK_BYTES } from '#kit/transport';
import type { Region } from '#kit/wire/meta';

/** The configuration of a store. All stores of a cluster use the same values, except for `storeId`. */
export interface StoreConfig {
  readonly clusterId: number;
  readonly storeId: number;

  /** Default `course`. */
  readonly profile?: Profile;

  /** Where clients reach the store, as the scheduler tells them. Default: empty. */
  readonly address?: string;

  /** The name of the store's machine. The scheduler spreads replicas over machines. Default: empty, for unknown. */
  readonly machine?: string;

  /** The regions of a new cluster. A store creates those with a peer on it. Ignored if the disk already has regions. */
  readonly regions: readonly Region[];

  /**
   * Whether the store's disk was initialized before, as the cluster remembers it. Then an empty disk is refused: the
   * store has lost its votes and its log, and would break promises that it made. Default false.
   */
  readonly wasInitialized?: boolean;

  /** The tick interval of Raft, in milliseconds. At least 1. Default `DEFAULTS.tickMs` below, 50. */
  readonly tickMs?: number;
  /** See `RaftConfig`. Default 10. */
  readonly electionTicks?: number;
  /** See `RaftConfig`. Default 2. */
  readonly heartbeatTicks?: number;

  /** Whether logs are compacted (part lab2c). Default true. */
  readonly compacts?: boolean;
  /**
   * If a region's log has this many applied entries, the leader compacts all of them. A follower that lacks one gets a
   * snapshot. The log may get longer while a large snapshot is sent (`LogLimit`). At least 2. Default 10,000.
   */
  readonly logEntriesLimit?: number;
  /**
   * If a region's log has this many entries that are applied and on every member, the leader compacts those. At least
   * 1, at most `logEntriesLimit`. Default 1,000.
   */
  readonly logEntriesThreshold?: number;
  /**
   * In the production profile, a follower that lacks more bytes of a region's log gets a snapshot (`LogBudget`). At
   * least 1. Default 32 MiB.
   */
  readonly logBytesLimit?: number;
  /** The production profile's limit for the applied entries of all logs of a store. At least 1. Default 96 MiB. */
  readonly storeLogBytesLimit?: number;
  /** The production profile truncates a log that has not grown for this many ticks. At least 1. Default 100. */
  readonly idleLogTicks?: number;

  /**
   * Whether regions can change: peers are added and removed, regions are split, and leaderships are transferred (parts
   * lab3a and lab3b). If false, the store calls no code of these parts, which is how the earlier parts are graded.
   * Default false.
   */
  readonly changesRegions?: boolean;

  /**
   * A peer that has not heard from a leader for this many ticks asks the scheduler whether it was removed. At least 1.
   * Default 200.
   */
  readonly leaderlessTicks?: number;

  /** A region with more bytes of keys and values is split. At least 1. Default 96 MiB. */
  readonly regionMaxBytes?: number;

  /**
   * Whether a peer asks the members before it campaigns (PreVote, part lab5a), so that a store that rejoins after a
   * partition does not depose a healthy leader. Default false. Has no effect unless regions can change.
   */
  readonly preVote?: boolean;

  /**
   * Whether peers can be learners, and regions can change several peers at once through a joint configuration (part
   * lab5c). If false, a store with such a region does not start. Needs `changesRegions`. Default false.
   */
  readonly jointConsensus?: boolean;

  /**
   * Whether the scheduler may use `jointConsensus` to move the peers of this store. If false, peers are added and
   * removed one at a time. Default false.
   */
  readonly hasLearners?: boolean;

  /**
   * Whether reads bypass the log, and only confirm that this store still leads (ReadIndex, part lab5b). Default false.
   */
  readonly readsWithoutLog?: boolean;

  /**
   * The maximum drift of a clock, as a fraction (`LeaseClock`). With it, leaders have leases, and most reads need no
   * messages. Needs `readsWithoutLog`, and regions that do not change. Default null: no leases.
   */
  readonly maxClockDrift?: number | null;

  /**
   * Whether leaders have the short leases of a real cluster (`LeaderLease`), which also work while regions change.
   * Needs `readsWithoutLog`. Default false.
   */
  readonly readsWithLease?: boolean;
  /**
   * How long a member holds back its votes for such a lease, in milliseconds. It must be the same on all stores. At
   * least 1. Default 50.
   */
  readonly promiseMs?: number;

  /**
   * A command with at least this many bytes of keys and values is large. The production profile limits the large
   * commands in flight (`LargeCommands`). At least 1. Default 256 KiB.
   */
  readonly largeCommandBytes?: number;

  /** The interval in ticks at which the sizes of regions are checked. At least 1. Default 20. */
  readonly splitCheckTicks?: number;

  /**
   * The interval in ticks at which a store and the regions that it leads report to the scheduler. At least 1. Default
   * 20.
   */
  readonly reportTicks?: number;

  /**
   * A region hibernates after this many ticks without requests and changes. 0: never. At least 0. Default 40. Has no
   * effect unless regions can change.
   */
  readonly hibernateTicks?: number;

  /**
   * A hibernating follower wakes after about one to two times this many ticks, to check its membership.
   * The minimum is 1, and the default is 12,000.
   */
  readonly hibernateTicksMax?: number;

  /**
   * The interval in ticks at which a hibernating region reports to the scheduler. A restarted scheduler learns of the
   * region only from such a report, so clients may have to wait that long. The production profile stretches the
   * interval if many regions hibernate (`SchedulerReports`). At least 1. Default 100.
   */
  readonly hibernatingReportTicks?: number;

  /**
   * The maximum size of a snapshot chunk, in bytes. At least 1, at most `MAX_SNAPSHOT_CHUNK_BYTES`, which is the
   * default.
   */
  readonly snapshotChunkBytes?: number;
}

/** The tick interval, the timeouts in ticks, and the limits of every store. Change them here. */
const DEFAULTS = {
  profile: 'course' as Profile,
  address: '',
  machine: '',
  wasInitialized: false,
  tickMs: 50,
  electionTicks: 10,
  heartbeatTicks: 2,
  compacts: true,
  logEntriesLimit: 10_000,
  logEntriesThreshold: 1_000,
  logBytesLimit: 32 * 1024 * 1024,
  storeLogBytesLimit: 96 * 1024 * 1024,
  idleLogTicks: 100,
  changesRegions: false,
  leaderlessTicks: 200,
  preVote: false,
  jointConsensus: false,
  hasLearners: false,
  readsWithoutLog: false,
  maxClockDrift: null,
  readsWithLease: false,
  promiseMs: 50,
  regionMaxBytes: 96 * 1024 * 1024,
  largeCommandBytes: 256 * 1024,
  splitCheckTicks: 20,
  reportTicks: 20,
  hibernateTicks: 40,
  hibernateTicksMax: 12_000,
  hibernatingReportTicks: 100,
  snapshotChunkBytes: MAX_SNAPSHOT_CHUNK_BYTES,
};

/** Checks `config` and fills in the defaults. @throws TypeKVError `InvalidArgument`; the message names the field */
export function storeConfigWithDefaults(config: StoreConfig): Required<StoreConfig> {
  const complete = { ...DEFAULTS, ...config };
  for (const field of [
    'clusterId',
    'storeId',
    'tickMs',
    'promiseMs',
    'logEntriesThreshold',
    'logBytesLimit',
    'storeLogBytesLimit',
    'idleLogTicks',
    'leaderlessTicks',
    'regionMaxBytes',
    'largeCommandBytes',
    'splitCheckTicks',
    'reportTicks',
    'hibernateTicksMax',
    'hibernatingReportTicks',
    'snapshotChunkBytes',
  ] as const) {
    check(
      Number.isSafeInteger(complete[field]) && complete[field] > 0,
      `${field} must be an integer of at least 1, not ${complete[field]}`,
    );
  }
  check(
    Number.isSafeInteger(complete.hibernateTicks) && complete.hibernateTicks >= 0,
    `hibernateTicks must be an integer of at least 0, not ${complete.hibernateTicks}`,
  );
  check(
    complete.logEntriesLimit >= Math.max(2, complete.logEntriesThreshold),
    `logEntriesLimit must be at least 2 and at least logEntriesThreshold (${complete.logEntriesThreshold}), not ` +
      `${complete.logEntriesLimit}`,
  );
  check(
    complete.snapshotChunkBytes <= MAX_SNAPSHOT_CHUNK_BYTES,
    `snapshotChunkBytes must be at most ${MAX_SNAPSHOT_CHUNK_BYTES}, not ${complete.snapshotChunkBytes}`,
  );
  check(
    complete.maxClockDrift === null || (complete.readsWithoutLog && !complete.changesRegions),
    'maxClockDrift needs readsWithoutLog, and regions that do not change',
  );
  check(!complete.readsWithLease || complete.readsWithoutLog, 'readsWithLease needs readsWithoutLog');
  check(!complete.readsWithLease || complete.maxClockDrift === null, 'readsWithLease excludes maxClockDrift');
  check(!complete.jointConsensus || complete.changesRegions, 'jointConsensus needs changesRegions');
  check(!complete.hasLearners || complete.jointConsensus, 'hasLearners needs jointConsensus');
  return complete;
}

function check(condition: boolean, message: string): void {
  if (!condition) throw new TypeKVError('InvalidArgument', `invalid store configuration: ${message}`);
}
