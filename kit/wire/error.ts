/**
 * The reasons why a region rejects a request. The protocol's `Error` is named `RegionError` here, so that it does not
 * shadow the built-in one.
 */
export {
  EpochNotMatch,
  KeyNotInRegion,
  NotLeader,
  Error as RegionError,
  RegionNotFound,
  StaleCommand,
  StoreNotMatch,
} from './gen/errorpb';
