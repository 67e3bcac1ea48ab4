import { printBytes } from '#kit/bytes';
import { describeMvccOperation } from '#kit/mvcc/describe-mvcc';
import { printEnds } from '#kit/print-ends';
import type { Peer } from '#kit/wire/meta';
import { ConfChangeType } from '#kit/wire/raft';
import type { AdminRequest, ChangePeerRequest, RaftCmdRequest, Request } from '#kit/wire/raft-command';

import { decodeCommand } from './command';

/**
 * Describes an entry's data for people: `put "a"="1", delete lock/"b"`; `no-op` for the entry with which a leader
 * starts its term.
 */
export function describeCommand(data: Uint8Array): string {
  if (data.length === 0) return 'no-op';
  try {
    return describe(decodeCommand(data));
  } catch {
    return `${data.length} bytes that are no command`;
  }
}

function describe({ requests, adminRequest }: RaftCmdRequest): string {
  const parts = [
    ...requests.map(describeOperation),
    ...(adminRequest === undefined ? [] : [describeAdmin(adminRequest)]),
  ];
  return parts.join(', ') || 'nothing';
}

function describeOperation({ put, delete: remove, snap }: Request): string {
  if (put !== undefined)
    return describeMvccOperation({ type: 'put', ...put }) ?? `put ${place(put)}=${printBytes(put.value)}`;
  if (remove !== undefined) return describeMvccOperation({ type: 'delete', ...remove }) ?? `delete ${place(remove)}`;
  return snap === undefined ? 'an unknown request' : 'read';
}

function place({ cf, key }: { readonly cf: string; readonly key: Uint8Array }): string {
  return cf === 'default' ? printEnds(key) : `${cf}/${printEnds(key)}`;
}

function describeAdmin({ compactLog, changePeer, changePeerV2, split, transferLeader }: AdminRequest): string {
  if (changePeerV2 !== undefined)
    return changePeerV2.changes.map(describeRole).join(', ') || 'leave the joint configuration';
  if (compactLog !== undefined) return `compact up to ${compactLog.compactIndex}`;
  if (changePeer !== undefined)
    return `${changePeer.changeType === ConfChangeType.AddNode ? 'add' : 'remove'} ${describePeer(changePeer.peer)}`;
  if (split !== undefined)
    return (
      `split at ${printEnds(split.splitKey)} into region ${split.newRegionId} with peers ` +
      `${split.newPeerIds.join(', ')}`
    );
  return transferLeader === undefined
    ? 'an admin command'
    : `transfer the leadership to ${describePeer(transferLeader.peer)}`;
}

function describeRole({ changeType, peer }: ChangePeerRequest): string {
  return `make ${describePeer(peer)} a ${changeType === ConfChangeType.AddNode ? 'voter' : 'learner'}`;
}

function describePeer(peer: Peer | undefined): string {
  return peer === undefined ? 'no peer' : `peer ${peer.id} on store ${peer.storeId}`;
}
