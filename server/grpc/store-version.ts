/**
 * The one rule about versions: stores, clients and SQL servers refuse a store that is older than 0.12.0. A store names
 * its version in the headers of its calls and responses, and in its inspection. Only a store of 0.12.0 or older names
 * none, and 0.12.0 is the first that reports its settings.
 */
import { version } from '../../package.json';

export const VERSION: string = version;

export const VERSION_HEADER = 'typekv-version';

/** The cause and the remedy, if a store is too old. */
export const OLD_STORE =
  'a store older than TypeKV 0.12.0 cannot run beside this version. Stop all machines of the cluster and upgrade ' +
  'them together, or upgrade them one version at a time';

/** @param inspection the answer of a store to `INSPECT` */
export function isTooOld(inspection: { readonly version?: unknown; readonly settings?: unknown }): boolean {
  return inspection.version === undefined && inspection.settings === undefined;
}
