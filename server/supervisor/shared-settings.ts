/**
 * Keeps the settings equal that all machines of a cluster must share. The running stores decide: a machine that starts
 * or joins takes their values. So a value can change only while all other machines are stopped.
 */
import type { RaftKind } from '#cluster/profiles';
import { DEFAULT_REGION_MAX_BYTES } from '#cluster/store/store-config';
import type { ClusterFile } from '#server/directory/cluster-record';
import type { SharedSettings } from '#server/store-process/store-inspection';
import { printByteSize } from '#server/system/byte-size';
import { ClusterError } from '#server/system/cluster-error';

/** The options of the command line. A missing one was not given. */
export interface SettingOptions {
  /** The number of replicas that each region should have. Default: that of the last start; 3 for a new cluster. */
  readonly replicas?: number | undefined;
  /**
   * The size above which a region is split, in bytes. Default: that of the last start; see `StoreConfig` for a new
   * cluster.
   */
  readonly regionMaxBytes?: number | undefined;
  /** Which Raft features to use. Default: `production`, limited to the features that the solution implements. */
  readonly raft?: RaftKind | undefined;
}

/** The settings of a running store. */
export interface ReportedSettings {
  readonly id: number;
  readonly settings: SharedSettings;
}

type Name = keyof SettingOptions;

const NAMES: readonly Name[] = ['replicas', 'regionMaxBytes', 'raft'];

const HOW_TO_CHANGE =
  'stop all machines, start one of them with the value that you want, and then the others without it';

/** The option that gives a setting, as a user types it; `undefined` if the setting is missing. */
function optionOf(name: Name, { replicas, regionMaxBytes, raft }: SettingOptions): string | undefined {
  if (name === 'replicas') return replicas === undefined ? undefined : `--replicas ${replicas}`;
  if (name === 'raft') return raft && `--raft ${raft}`;
  return regionMaxBytes === undefined ? undefined : `--region-size ${printByteSize(regionMaxBytes)}`;
}

/** Leases are the choice of each machine, because stores with and without them work together. */
function sharedKind(raft: RaftKind): SharedSettings['raft'] {
  return raft === 'basic' ? 'basic' : 'production';
}

/** The settings that the stores of a directory report. */
export function settingsOf({ scheduler, addresses, removed }: ClusterFile, raft: RaftKind): SharedSettings {
  // A machine that has joined with an earlier release may not know the region size. Its default must not spread.
  const hasFounded = scheduler?.founders.some((id) => addresses.has(id) || removed?.has(id)) === true;
  return {
    replicas: scheduler?.replicas,
    regionMaxBytes: scheduler?.regionMaxBytes ?? (hasFounded ? DEFAULT_REGION_MAX_BYTES : undefined),
    raft: sharedKind(raft),
  };
}

/**
 * Completes the given options with the settings of the running stores.
 * @throws ClusterError if a given option has another value
 */
export function agreeOnSettings(given: SettingOptions, running: readonly ReportedSettings[]): SettingOptions {
  const wanted = { ...given, raft: given.raft && sharedKind(given.raft) };
  const agreed = NAMES.map((name) => {
    const knowing = running.filter(({ settings }) => settings[name] !== undefined);
    const [first] = knowing;
    if (given[name] === undefined) return [name, first?.settings[name]];
    if (first === undefined || knowing.some(({ settings }) => settings[name] === wanted[name]))
      return [name, given[name]];
    throw new ClusterError(
      `${optionOf(name, given)} differs from the cluster: store ${first.id} runs with ` +
        `${optionOf(name, first.settings)}. Leave the option out, and this machine takes the cluster's value. ` +
        `To change the value, ${HOW_TO_CHANGE}.`,
    );
  });
  return Object.fromEntries(agreed) as SettingOptions;
}

/** The options whose values differ between two sets of settings, with the values of `after`. */
export function changedOptions(before: SharedSettings, after: SharedSettings): string[] {
  return NAMES.filter((name) => before[name] !== after[name]).flatMap((name) => optionOf(name, after) ?? []);
}

/** Machines that could not reach each other when they started can have different settings. */
export function settingWarnings(
  stores: readonly { readonly id: number; readonly inspection: { readonly settings?: SharedSettings } | undefined }[],
): string[] {
  const reported = stores.flatMap(({ id, inspection }) => {
    if (inspection?.settings === undefined) return [];
    const { regionMaxBytes = DEFAULT_REGION_MAX_BYTES } = inspection.settings;
    return [{ id, settings: { ...inspection.settings, regionMaxBytes } }];
  });
  const warnings = NAMES.flatMap((name) => {
    const [first] = reported;
    const other = reported.find(({ settings }) => settings[name] !== first!.settings[name]);
    if (first === undefined || other === undefined) return [];
    const [left, right] = [optionOf(name, first.settings), optionOf(name, other.settings)];
    return [`Store ${first.id} runs with ${left}, but store ${other.id} with ${right}.`];
  });
  return warnings.length === 0 ? [] : [...warnings, `To make them equal, ${HOW_TO_CHANGE}.`];
}
