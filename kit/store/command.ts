/** Commands: the operations that a region replicates, encoded as the data of Raft entries. */
import type { WriteBatch } from '#kit/engine';
import { encode } from '#kit/wire/encode';
import type { RegionError } from '#kit/wire/error';
import { ConfChangeV2, type Entry, EntryType } from '#kit/wire/raft';
import {
  AdminCmdType,
  type AdminRequest,
  type AdminResponse,
  CmdType,
  RaftCmdRequest,
  type RaftCmdResponse,
  type RaftRequestHeader,
  type Request,
  type Response,
} from '#kit/wire/raft-command';

/** A command that applies the operations of `batch`, all of them or none. */
export function writeCommand(header: RaftRequestHeader, batch: WriteBatch): RaftCmdRequest {
  return { header, requests: batch.map(toRequest) };
}

function toRequest(operation: WriteBatch[number]): Request {
  const { cf, key } = operation;
  if (operation.type === 'delete') return { cmdType: CmdType.Delete, delete: { cf, key } };
  return { cmdType: CmdType.Put, put: { cf, key, value: operation.value } };
}

/**
 * A read command. Its answer includes a snapshot reader, which sees every write acknowledged before the command was
 * proposed.
 */
export function readCommand(header: RaftRequestHeader): RaftCmdRequest {
  return { header, requests: [{ cmdType: CmdType.Snap, snap: {} }] };
}

/** A command that changes the region itself, not its data: for example a split. */
export function adminCommand(header: RaftRequestHeader, adminRequest: AdminRequest): RaftCmdRequest {
  return { header, requests: [], adminRequest };
}

/** Encodes a command as the data of an entry. Never empty: an entry without data is a leader's no-op. */
export function encodeCommand(command: RaftCmdRequest): Uint8Array {
  return encode(RaftCmdRequest, command);
}

/** The inverse of `encodeCommand`. */
export function decodeCommand(data: Uint8Array): RaftCmdRequest {
  return RaftCmdRequest.decode(data);
}

/**
 * The command with which a region leaves its joint configuration. Raft proposes it on its own, without the host, so it
 * has no epoch.
 */
const LEAVE_JOINT = encodeCommand({
  requests: [],
  adminRequest: { cmdType: AdminCmdType.ChangePeerV2, changePeerV2: { changes: [] } },
});

/**
 * The encoded command of an entry. Empty for the no-op of a new leader. In an entry that changes several members
 * (lab5c), the command is the context of the change.
 */
export function commandOf({ entryType, data }: Pick<Entry, 'entryType' | 'data'>): Uint8Array {
  if (entryType !== EntryType.EntryConfChangeV2) return data;
  const { context } = ConfChangeV2.decode(data);
  return context.length > 0 ? context : LEAVE_JOINT;
}

/**
 * The answer to a command that took effect in `term`.
 * @param responses one per request of the command, in their order; none for an admin command
 */
export function success(term: number, responses: Response[], adminResponse?: AdminResponse): RaftCmdResponse {
  return { header: { error: undefined, uuid: new Uint8Array(0), currentTerm: term }, responses, adminResponse };
}

/**
 * The answer to a command that did not take effect and never will.
 * @param error the reason, from `#kit/store/region-errors`
 */
export function refusal(term: number, error: RegionError): RaftCmdResponse {
  return { header: { error, uuid: new Uint8Array(0), currentTerm: term }, responses: [] };
}
