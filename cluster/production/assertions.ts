/**
 * Checks the invariants of Raft's indexes and terms after each ready. A real cluster has no checkers, and a store that
 * stops does less harm than one that continues with a wrong log. Each check takes constant time.
 *
 * It also stops a store whose disk has gone back in time, if a leader's heartbeat proves that.
 */
import { GROUP_REGION_ID } from '#cluster/scheduler-group/group-region';
import type { StorePolicies } from '#cluster/store/policies';
import { AssertionError } from '#kit/assert';
import type { RaftState } from '#kit/raft/state';
import { MessageType } from '#kit/wire/raft';
import type { RaftMessage } from '#kit/wire/raft-server';

import { override } from './override';

/** The numbers of a Raft node that the invariants are about. */
export interface RaftPosition {
  readonly term: number;
  readonly vote: number;
  readonly applied: number;
  readonly committed: number;
  readonly stable: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
}

/** A store lacks log entries that it has acknowledged. */
export class EntriesLost extends Error {
  override readonly name = 'EntriesLost';
}

export function withAssertions(inner: StorePolicies): StorePolicies {
  return override(inner, {
    driver(peer, driver) {
      let before: RaftPosition | undefined;
      return {
        receive(envelope) {
          checkHeartbeat(envelope, peer.inspect());
          driver.receive(envelope);
        },
        processed() {
          const now = positionOf(peer.inspect());
          assertInvariants(peer.regionId, before ?? now, now);
          before = now;
          driver.processed();
        },
      };
    },
  });
}

/**
 * A leader limits the commit index of a heartbeat to the entries that the follower has acknowledged. The follower has
 * synced them before, and no leader overwrites a committed entry. So even a late heartbeat of an earlier term never
 * commits beyond the follower's log, unless its disk has lost entries.
 * @throws EntriesLost
 */
export function checkHeartbeat({ message, regionId, fromPeer }: RaftMessage, { log }: Pick<RaftState, 'log'>): void {
  const lastIndex = log.snapshotIndex + log.entries.length;
  if (message?.msgType !== MessageType.MsgHeartbeat || message.commit <= lastIndex) return;
  const group = regionId === GROUP_REGION_ID ? 'the scheduler' : `region ${regionId}`;
  throw new EntriesLost(
    `its data are an older copy: it has acknowledged entry ${message.commit} of ${group} to store ` +
      `${fromPeer?.storeId}, but its log ends at entry ${lastIndex}`,
  );
}

function positionOf({ term, vote, log }: Readonly<RaftState>): RaftPosition {
  const { applied, committed, stable, snapshotIndex, snapshotTerm, entries } = log;
  const lastIndex = snapshotIndex + entries.length;
  return { term, vote, applied, committed, stable, lastIndex, lastTerm: entries.at(-1)?.term ?? snapshotTerm };
}

/** @throws AssertionError that names the violated invariant, and both states */
export function assertInvariants(regionId: number, before: RaftPosition, now: RaftPosition): void {
  const violation = findViolation(before, now);
  if (violation === undefined) return;
  throw new AssertionError(
    `region ${regionId}: ${violation}: from ${JSON.stringify(before)} to ${JSON.stringify(now)}`,
  );
}

function findViolation(before: RaftPosition, now: RaftPosition): string | undefined {
  if (now.term < before.term) return 'the term has decreased';
  if (now.term === before.term && before.vote !== 0 && now.vote !== before.vote)
    return 'the vote of a term has changed';
  if (now.lastTerm > now.term) return 'the log has an entry of a later term';
  if (now.committed < before.committed) return 'the commit index has decreased';
  if (now.applied < before.applied) return 'the applied index has decreased';
  if (now.applied > now.committed) return 'an entry was applied before it was committed';
  if (now.committed > now.lastIndex) return 'the commit index is beyond the log';
  if (now.stable > now.lastIndex) return 'the stable index is beyond the log';
  return undefined;
}
