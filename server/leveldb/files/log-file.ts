import { matchesMasked } from '#kit/codec/crc32c';

import { uint32LittleEndian } from './file-reader';

/**
 * The records of a file in LevelDB's log format: its logs, and its manifest.
 *
 * The file is a sequence of blocks of 32 KiB. A record is split into fragments, so that none crosses a block. A
 * fragment is a masked checksum (4 bytes), a length (2 bytes), a type (1 byte) and data. The end of a block that is too
 * short for a fragment is filled with zeros.
 */
export interface LogContent {
  /** The records before `rest`, in order. */
  readonly records: readonly Uint8Array[];
  /** Why the rest of the file cannot be read; `undefined` if there is none. */
  readonly rest: UnreadableRest | undefined;
}

export interface UnreadableRest {
  /** Describes the problem: `at byte 4711, the checksum of a record does not match`. */
  readonly reason: string;
  /**
   * The kind of interruption that would explain the unreadable bytes. `process`: the file ends in the middle of a
   * record, or only zeros follow. `power`: a part of the last record is zeros, as after a power failure before the disk
   * had written it. `reordering`: the same, but the disk has written later records. `undefined`: no interruption
   * explains them, so the file is damaged.
   */
  readonly interruptedBy: 'process' | 'power' | 'reordering' | undefined;
  /** The offset at which the rest begins: the end of the last complete record. */
  readonly start: number;
  /** Whether the rest is only the beginning of a record, as while a process writes it. */
  readonly isCutOff: boolean;
}

const BLOCK_BYTES = 32 * 1024;
const HEADER_BYTES = 7;
/** The unit in which a disk writes. */
const SECTOR_BYTES = 512;

enum FragmentType {
  Complete = 1,
  First = 2,
  Middle = 3,
  Last = 4,
}

interface Fragment {
  readonly type: FragmentType;
  readonly data: Uint8Array;
  /** Where the next fragment may begin. */
  readonly end: number;
}

/** Reads a log from its beginning up to the first invalid byte. */
export function readLog(bytes: Uint8Array): LogContent {
  const records: Uint8Array[] = [];
  let begun: Uint8Array[] = [];
  let start = 0;
  const stopAt = (at: number, what: string): LogContent => {
    const interruptedBy = interruption(bytes, at, what);
    return { records, rest: { reason: `at byte ${at}, ${what}`, interruptedBy, start, isCutOff: what === CUT_OFF } };
  };
  for (let at = blockPadding(bytes, 0); at < bytes.length;) {
    const fragment = fragmentAt(bytes, at);
    if (typeof fragment === 'string') return stopAt(at, fragment);
    const { type, data, end } = fragment;
    const begins = type === FragmentType.Complete || type === FragmentType.First;
    if (begins !== (begun.length === 0)) return stopAt(at, 'a part of a record is missing');
    begun.push(data);
    if (type === FragmentType.Complete || type === FragmentType.Last) {
      records.push(join(begun));
      begun = [];
      start = end;
    }
    at = end;
  }
  return begun.length === 0 ? { records, rest: undefined } : stopAt(bytes.length, CUT_OFF);
}

const CUT_OFF = 'a record is cut off';

/** Parses the fragment at the offset `at`. If it is invalid, returns the reason. */
function fragmentAt(bytes: Uint8Array, at: number): Fragment | string {
  if (at + HEADER_BYTES > bytes.length) return CUT_OFF;
  const start = at + HEADER_BYTES;
  const end = claimedEnd(bytes, at);
  if (end > at + BLOCK_BYTES - (at % BLOCK_BYTES)) return 'the length of a record is wrong';
  if (end > bytes.length) return CUT_OFF;
  if (!matchesMasked(uint32LittleEndian(bytes, at), bytes, at + 6, end))
    return 'the checksum of a record does not match';
  return { type: bytes[at + 6]!, data: bytes.subarray(start, end), end: blockPadding(bytes, end) };
}

/** Skips the end of a block that is too short for a fragment. */
function blockPadding(bytes: Uint8Array, at: number): number {
  const left = BLOCK_BYTES - (at % BLOCK_BYTES);
  return left < HEADER_BYTES ? Math.min(at + left, bytes.length) : at;
}

function interruption(bytes: Uint8Array, at: number, what: string): UnreadableRest['interruptedBy'] {
  if (hasRecordAfter(bytes, at)) return hasZeroSector(bytes, at, claimedEnd(bytes, at)) ? 'reordering' : undefined;
  if (what === CUT_OFF || isZero(bytes, at, bytes.length)) return 'process';
  return hasZeroSector(bytes, at, bytes.length) ? 'power' : undefined;
}

/** The end of the fragment at the offset `at`, according to its header. */
function claimedEnd(bytes: Uint8Array, at: number): number {
  return at + HEADER_BYTES + (bytes[at + 4]! | (bytes[at + 5]! << 8));
}

/**
 * Whether a record begins in a later block. LevelDB would apply it, although a record before it is lost. A writer that
 * was interrupted leaves only parts of one record.
 */
function hasRecordAfter(bytes: Uint8Array, at: number): boolean {
  for (let block = at - (at % BLOCK_BYTES) + BLOCK_BYTES; block < bytes.length; block += BLOCK_BYTES) {
    for (let next = block; next < Math.min(block + BLOCK_BYTES, bytes.length);) {
      const fragment = fragmentAt(bytes, next);
      if (typeof fragment === 'string') break;
      if (fragment.type === FragmentType.Complete || fragment.type === FragmentType.First) return true;
      next = fragment.end;
    }
  }
  return false;
}

/**
 * Whether a sector that overlaps the range was not written. The first sector may have been written before the range was
 * appended, so its bytes before `start` do not count.
 */
function hasZeroSector(bytes: Uint8Array, start: number, end: number): boolean {
  for (let sector = start - (start % SECTOR_BYTES); sector < end; sector += SECTOR_BYTES)
    if (isZero(bytes, Math.max(sector, start), Math.min(sector + SECTOR_BYTES, bytes.length))) return true;
  return false;
}

function isZero(bytes: Uint8Array, start: number, end: number): boolean {
  for (let i = start; i < end; i++) if (bytes[i] !== 0) return false;
  return true;
}

function join(parts: readonly Uint8Array[]): Uint8Array {
  if (parts.length === 1) return parts[0]!;
  const joined = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    joined.set(part, at);
    at += part.length;
  }
  return joined;
}
