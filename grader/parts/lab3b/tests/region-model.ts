import { MemTree } from '#kit/engines/mem-tree';
import { bytesOf, compareBytes, equalBytes } from '#kit/bytes';
import type { WriteOperation } from '#kit/engine';
import { ConfChangeType } from '#kit/wire/raft';
import type { Region } from '#kit/wire/meta';
import type { AdminRequest, RaftCmdRequest } from '#kit/wire/raft-command';

import { copyRegion } from './regions';

/** The outcome of a command: it takes effect, or has an error with this name. */
export type Outcome = 'done' | 'epochNotMatch' | 'keyNotInRegion';

/** The state of a peer after an entry. */
export interface ModelState {
  readonly region: Region;
  readonly data: MemTree;
  /** The right halves of all splits. */
  readonly rights: readonly Region[];
}

/** The initial state of the model, which applies commands to a region without records, batches or Raft. */
export function initialState(region: Region): ModelState {
  return { region: copyRegion(region), data: MemTree.empty(), rights: [] };
}

export function outcomeOf({ region }: ModelState, command: RaftCmdRequest): Outcome {
  const [sent, now] = [command.header!.regionEpoch!, region.regionEpoch!];
  if (sent.version !== now.version || (command.adminRequest !== undefined && sent.confVer !== now.confVer))
    return 'epochNotMatch';
  return keysIn(command).every((key) => has(region, key)) ? 'done' : 'keyNotInRegion';
}

export function keysIn({ requests, adminRequest }: RaftCmdRequest): Uint8Array[] {
  const keys = requests.map((request) => (request.put ?? request.delete)?.key);
  return [...keys, adminRequest?.split?.splitKey].filter((key) => key !== undefined);
}

export function has({ startKey, endKey }: Region, key: Uint8Array): boolean {
  return compareBytes(startKey, key) <= 0 && (equalBytes(endKey, bytesOf('')) || compareBytes(key, endKey) < 0);
}

/** The state after a command whose outcome is `done`. */
export function stateAfter(state: ModelState, { requests, adminRequest }: RaftCmdRequest): ModelState {
  if (adminRequest !== undefined) return afterAdmin(state, adminRequest);
  const operations = requests.map(({ put, delete: remove }): WriteOperation =>
    put === undefined ? { type: 'delete', ...remove! } : { type: 'put', ...put },
  );
  return { ...state, data: state.data.apply(operations) };
}

function afterAdmin(state: ModelState, { split, changePeer }: AdminRequest): ModelState {
  const { region, rights } = state;
  const { version, confVer } = region.regionEpoch!;
  if (split !== undefined) {
    const regionEpoch = { version: version + 1, confVer };
    const peers = region.peers.map(({ storeId }, i) => ({ id: split.newPeerIds[i]!, storeId }));
    const right = { id: split.newRegionId, startKey: split.splitKey, endKey: region.endKey, regionEpoch, peers };
    return { ...state, region: { ...region, endKey: split.splitKey, regionEpoch }, rights: [...rights, right] };
  }
  const { changeType, peer } = changePeer!;
  const peers = region.peers.filter((each) => each.id !== peer!.id);
  if (changeType === ConfChangeType.AddNode) peers.push(peer!);
  peers.sort((left, right) => left.id - right.id);
  return { ...state, region: { ...region, peers, regionEpoch: { version, confVer: confVer + 1 } } };
}
