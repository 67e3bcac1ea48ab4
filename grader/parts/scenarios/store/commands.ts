import type { Draws } from '#grader/parts/scenarios/draws';
import { bytesOf } from '#kit/bytes';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { WriteOperation } from '#kit/engine';
import { encodeCommand, readCommand, writeCommand } from '#kit/store/command';
import { AdminCmdType, type AdminRequest, type RaftCmdRequest, type RaftRequestHeader } from '#kit/wire/raft-command';

export function putOperation(key: string, value: string, cf = 'default'): WriteOperation {
  return { type: 'put', cf, key: bytesOf(key), value: bytesOf(value) };
}

export function deleteOperation(key: string, cf = 'default'): WriteOperation {
  return { type: 'delete', cf, key: bytesOf(key) };
}

/** Draws one of a few writes, so that a key has equal values at several times, and in several column families. */
export function drawWrite(draws: Draws, keys: readonly string[] = ['x']): WriteOperation {
  const [key, cf] = [draws.oneOf(keys), draws.oneOf(DATA_COLUMN_FAMILIES)];
  return draws.oneIn(3) ? deleteOperation(key, cf) : putOperation(key, draws.oneOf(['1', '2', '']), cf);
}

/** Creates a request header. By default it matches any peer of the region in any term. */
export function header(regionId = 1, term = 0): RaftRequestHeader {
  return { regionId, peer: undefined, regionEpoch: { confVer: 1, version: 1 }, term };
}

export function writeRequest(...batch: WriteOperation[]): RaftCmdRequest {
  return writeCommand(header(), batch);
}

export function readRequest(): RaftCmdRequest {
  return readCommand(header());
}

/** The same command for another region. */
export function addressedTo(regionId: number, command: RaftCmdRequest): RaftCmdRequest {
  return { ...command, header: { ...command.header!, regionId } };
}

/** The data of an entry that writes to a region. */
export function encodeWriteCommand(regionId: number, ...batch: WriteOperation[]): Uint8Array {
  return encodeCommand(writeCommand(header(regionId), batch));
}

export const COMPACT: AdminRequest = {
  cmdType: AdminCmdType.CompactLog,
  compactLog: { compactIndex: 1, compactTerm: 1 },
};
