import type { Transaction } from '../transaction';
import type { Link } from './anomaly-cycle';

/**
 * A short label for a dependency in the picture. If the dependency closes the cycle, the label says why the timestamps
 * contradict it.
 * @param from the transaction that must come first
 */
export function labelOf({ kind }: Link, closes: boolean, from: Transaction): string {
  switch (kind) {
    case 'write-read':
      if (!closes) return 'its write was read';
      return from.status === 'aborted' ? 'read, but rolled back' : 'read before it was committed';
    case 'write-write':
      return closes ? 'overwritten without being seen' : 'its version was overwritten';
    case 'read-write':
      return closes ? 'read after it was replaced' : 'the version that it read was replaced later';
    case 'time':
      return closes ? 'ended first, has a later timestamp' : 'it committed before the other one started';
  }
}
