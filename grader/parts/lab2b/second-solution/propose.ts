// Puts a command into the log, or refuses it.
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import { TypeKVError } from '#kit/errors';
import { MAX_KEY_BYTES } from '#kit/limits';
import type { Callback } from '#kit/store/callback';
import { encodeCommand, refusal } from '#kit/store/command';
import { notLeader, staleCommand } from '#kit/store/region-errors';
import type { StorePeer } from '#kit/store/store-peer';
import type { RegionError } from '#kit/wire/error';
import type { RaftCmdRequest } from '#kit/wire/raft-command';

export function proposeCommand(peer: StorePeer, command: RaftCmdRequest, callback: Callback): void {
  const { role, term, leader } = peer.raft.status();
  const refuse = (error: RegionError): void => callback.answer(refusal(term, error));
  // Choice: if several checks fail, "any of these results is correct". The term comes first, then the role, the keys
  // last.
  if ((command.header?.term || term) < term) return refuse(staleCommand());
  if (role !== 'leader') {
    const known = peer.region.peers.find(({ id }) => id === leader);
    return refuse(notLeader(peer.regionId, known));
  }
  validate(command);
  try {
    const position = peer.raft.propose(encodeCommand(command));
    // Choice: `proposals` is not read-only, so the list is replaced instead of extended.
    peer.proposals = [...peer.proposals, { ...position, callback }];
  } catch (error) {
    if (!(error instanceof TypeKVError && error.code === 'NotLeader')) throw error;
    refuse(notLeader(peer.regionId, undefined));
  }
}

function validate({ requests }: RaftCmdRequest): void {
  for (const { cf, key } of requests.flatMap((request) => request.put ?? request.delete ?? [])) {
    if (key.length > MAX_KEY_BYTES) {
      throw new TypeKVError('KeyTooLarge', `a key of ${key.length} bytes exceeds the limit of ${MAX_KEY_BYTES}`);
    }
    if (!DATA_COLUMN_FAMILIES.some((family) => family === cf)) {
      throw new TypeKVError('UnknownColumnFamily', `"${cf}" is not a column family for data`);
    }
  }
}
