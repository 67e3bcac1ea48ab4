/**
 * The one rule about versions: stores, clients and SQL servers refuse a store that is older than 0.12.0. A store names
 * its version in the headers of its calls and responses, and in its inspection. Only a store of 0.12.0 or older names
 * none, and 0.12.0 is the first that reports its settings.
 */

/** That of `package.json`, which this folder must not read. A test keeps the two equal. */
export const VERSION = '0.13.0';

export const VERSION_HEADER = 'typekv-version';

/** The cause and the remedy, if a store is too old. */
export const OLD_STORE =
  'a store older than TypeKV 0.12.0 cannot run beside this version. Stop all machines of the cluster and upgrade ' +
  'them together, or upgrade them one version at a time';

/** @param inspection the answer of a store to `INSPECT` */
export function isTooOld(inspection: { readonly version?: unknown; readonly settings?: unknown }): boolean {
  return inspection.version === undefined && inspection.settings === undefined;
}
