import { checkIntegers, checkSetting, type StoreConfig } from '#cluster/store/store-config';

/** The settings of the optimizations. All stores of a cluster use the same values. */
export interface OptimizationConfig {
  /**
   * A follower that lacks more bytes of a region's log gets a snapshot (`LogBudget`). At least 1.
   * Default 32 MiB.
   */
  readonly logBytesLimit?: number;
  /** The limit for the applied entries of all logs of a store. At least 1. Default 96 MiB. */
  readonly storeLogBytesLimit?: number;
  /** A log that has not grown for this many ticks is truncated. At least 1. Default 100. */
  readonly idleLogTicks?: number;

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
   * A command with at least this many bytes of keys and values is large. `LargeCommands` limits the large commands
   * in flight. At least 1. Default 256 KiB.
   */
  readonly largeCommandBytes?: number;
  /** The small writes that can share one entry (`WriteBatcher`). At least 1. Default 256. */
  readonly batchWritesMax?: number;

  /**
   * A region hibernates after this many ticks without requests and changes. 0: never. At least 0. Default 40. Has no
   * effect unless regions can change.
   */
  readonly hibernateTicks?: number;

  /**
   * A hibernating follower wakes after about one to two times this many ticks, to check its membership. A leader that
   * no follower has woken does so a little later. The minimum is 1, and the default is 12,000.
   */
  readonly hibernateTicksMax?: number;

  /**
   * The interval in ticks at which a hibernating region reports to the scheduler. A restarted scheduler learns of the
   * region only from such a report, so clients may have to wait that long. `HibernatingReports` can stretch the
   * interval if many regions hibernate. At least 1. Default 100.
   */
  readonly hibernatingReportTicks?: number;
}

const DEFAULTS = {
  logBytesLimit: 32 * 1024 * 1024,
  storeLogBytesLimit: 96 * 1024 * 1024,
  idleLogTicks: 100,
  readsWithoutLog: false,
  maxClockDrift: null,
  readsWithLease: false,
  promiseMs: 50,
  largeCommandBytes: 256 * 1024,
  batchWritesMax: 256,
  hibernateTicks: 40,
  hibernateTicksMax: 12_000,
  hibernatingReportTicks: 100,
};

/** Checks `config` and fills in the defaults. @throws TypeKVError `InvalidArgument`; the message names the field */
export function optimizationConfigWithDefaults(
  config: OptimizationConfig & Pick<StoreConfig, 'changesRegions'>,
): Required<OptimizationConfig> {
  const complete = { ...DEFAULTS, ...config };
  checkIntegers(complete, 1, ['logBytesLimit', 'storeLogBytesLimit', 'idleLogTicks', 'promiseMs', 'largeCommandBytes']);
  checkIntegers(complete, 1, ['batchWritesMax', 'hibernateTicksMax', 'hibernatingReportTicks']);
  checkIntegers(complete, 0, ['hibernateTicks']);
  checkSetting(
    complete.maxClockDrift === null || (complete.readsWithoutLog && !complete.changesRegions),
    'maxClockDrift needs readsWithoutLog, and regions that do not change',
  );
  checkSetting(!complete.readsWithLease || complete.readsWithoutLog, 'readsWithLease needs readsWithoutLog');
  checkSetting(!complete.readsWithLease || complete.maxClockDrift === null, 'readsWithLease excludes maxClockDrift');
  return complete;
}
