/** A solution gets this module for `kit/raft/start-raft` if its lab does not build on lab2c. */
import { TypeKVError } from '#kit/errors';

import { startRaft as startHost } from './start-raft';

/** Refuses snapshots at the start. Otherwise only the few runs in which a follower needs one would fail. */
export const startRaft: typeof startHost = (node, service) => {
  if (service.snapshots === undefined) return startHost(node, service);
  throw new TypeKVError(
    'InvalidArgument',
    'the snapshots of startRaft need lab2c, but the course file does not list lab2c under needs for this lab',
  );
};
