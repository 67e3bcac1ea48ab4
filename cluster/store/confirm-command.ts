import { CmdType, type RaftCmdRequest, type RaftRequestHeader } from '#kit/wire/raft-command';

const REQUESTS: RaftCmdRequest['requests'] = [{ cmdType: CmdType.Snap, snap: {} }];

/**
 * A read whose caller only wants to know that the store still leads. ReadIndex answers it without a snapshot of the
 * engine. If it goes through the log, it is an ordinary read, and the caller must close the reader.
 */
export function confirmCommand(header: RaftRequestHeader): RaftCmdRequest {
  return { header, requests: REQUESTS };
}

export function isConfirmCommand({ requests }: RaftCmdRequest): boolean {
  return requests === REQUESTS;
}
