import { equalBytes } from '#kit/bytes';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { KeyRange, WriteOperation } from '#kit/engine';
import type { MemTree } from '#kit/engines/mem-tree';
import type { LogState } from '#kit/raft/state';
import { commandOf, decodeCommand } from '#kit/store/command';
import { contains } from '#kit/store/key-range';
import { isLearner, withChangedRoles } from '#kit/store/roles';
import { rangeOf } from '#kit/store/snapshot-data';
import type { Region } from '#kit/wire/meta';
import type { Entry } from '#kit/wire/raft';
import { AdminCmdType, type RaftCmdRequest } from '#kit/wire/raft-command';
import { check } from '#harness/checkers/check';
import { type StoredValue, isHarmfulValue } from '#harness/checkers/store/harm';
import { printEnds } from '#kit/print-ends';
import { confVerOf } from '#kit/store/region';

import { type RegionChange, changedPeers, splitHalves, whyNotCurrent } from './region-change';

/** The state of a region after one of its log entries. */
export interface RegionAt {
  readonly region: Region;
  /** The data of the region's keys. */
  readonly data: MemTree;
  /** The writes that the entry made. Empty if its command had the wrong region epoch, or keys outside the region. */
  readonly writes: readonly WriteOperation[];
  /** Whether the entry's command was sent for other peers than the region has. Its writes take effect all the same. */
  readonly hasOtherConfVer?: boolean;
  /** Whether the entry is a change of peers that has no effect only because a split came before it. */
  readonly isChangeAfterSplit?: boolean;
  /** The new region, if the entry is a split. */
  readonly created?: Region;
  /** Only for a command that has no effect: the writes that it would have made, and the reason. */
  readonly ignored?: { readonly writes: readonly WriteOperation[]; readonly why: string };
}

/** Is told when committed entries change a region. */
export interface RegionObserver {
  changed(change: RegionChange, index: number): void;
  /** A crash has lost entries: the region is `region` again, and the regions that they `created` never existed. */
  reverted(region: Region, created: readonly Region[]): void;
}

/** The states of a region and of its data after each committed entry of its log. */
export class RegionHistory {
  private readonly states: RegionAt[];
  /** The term of the entry that led to each state. */
  private readonly terms = [0];

  /**
   * @param first the log index at which the region's history begins
   * @param start the region's state at that index
   * @param observer if it is missing, entries change only data
   */
  constructor(
    private readonly first: number,
    start: Pick<RegionAt, 'region' | 'data'>,
    private readonly observer?: RegionObserver,
  ) {
    this.states = [{ ...start, writes: [] }];
  }

  /** The index of the last entry that is committed. */
  get last(): number {
    return this.first + this.states.length - 1;
  }

  get newest(): RegionAt {
    return this.states.at(-1)!;
  }

  /** The region after an entry; `undefined` if the entry is not committed. */
  at(index: number): RegionAt | undefined {
    return this.states[index - this.first];
  }

  /** The writes of the entries after the lower of the two indexes, up to and including the higher one. */
  writesBetween(one: number, other: number): readonly WriteOperation[] {
    if (one === other) return [];
    const [from, to] = [Math.min(one, other), Math.max(one, other)];
    return this.states.slice(Math.max(0, from - this.first + 1), to - this.first + 1).flatMap(({ writes }) => writes);
  }

  /**
   * Adds the entries that a node has committed. If the node got them in a snapshot, they are not in its log, but they
   * were already added when another node committed them.
   *
   * This method is also called in the middle of an event. A store that crashes in that event may have started to write
   * the effect of an entry that it has just committed, and that write may survive the crash.
   */
  committed({ committed, entries, snapshotIndex }: LogState): void {
    const entryAt = (index: number): Entry | undefined => entries[index - snapshotIndex - 1];
    const isOther = (index: number): boolean =>
      (entryAt(index)?.term ?? this.terms[index - this.first]) !== this.terms[index - this.first];
    if (isOther(Math.min(this.last, committed))) this.forgetLost(isOther);
    for (let index = this.last + 1; index <= committed; index++) {
      const entry = entryAt(index);
      if (entry === undefined) return;
      this.states.push(this.after(commandOf(entry), index));
      this.terms.push(entry.term);
    }
  }

  /**
   * Forgets committed entries that a crash has lost. The only voter of a region commits an entry as soon as it appends
   * it, before the entry is durable. The effect of such an entry was never visible, so another entry can take its
   * index.
   * @param isOther whether the entry that is now at an index differs from the recorded entry
   */
  private forgetLost(isOther: (index: number) => boolean): void {
    const position = this.states.findIndex((_, i) => i > 0 && isOther(this.first + i));
    const { region } = this.states[position - 1]!;
    const voters = region.peers.filter((peer) => !isLearner(peer));
    if (voters.length !== 1) return;
    const created = this.states.slice(position).flatMap((state) => state.created ?? []);
    this.states.length = this.terms.length = position;
    this.observer?.reverted(region, created);
  }

  private after(bytes: Uint8Array, index: number): RegionAt {
    const before = this.newest;
    const command = bytes.length === 0 ? undefined : decodeCommand(bytes);
    const { region } = before;
    if (command === undefined) return { region, data: before.data, writes: [] };
    const why = this.observer === undefined ? undefined : whyNotCurrent(region, command);
    const hasOtherConfVer = this.observer !== undefined && confVerOf(command.header ?? {}) !== confVerOf(region);
    if (why !== undefined) {
      const isChangeAfterSplit = command.adminRequest?.cmdType === AdminCmdType.ChangePeer && !hasOtherConfVer;
      return { region, data: before.data, writes: [], ignored: { writes: writesOf(command), why }, isChangeAfterSplit };
    }
    const writes = writesOf(command);
    for (const write of writes) checkFamily(write, index);
    const change = changeOf(region, command);
    const data = before.data.apply(writes);
    if (change === undefined) return { region, data, writes, hasOtherConfVer };
    this.observer?.changed({ ...change, data }, index);
    return { ...change, data: change.created === undefined ? data : only(data, rangeOf(change.region)), writes };
  }

  /** Whether a safe store can have other peers than this history: TiKV applies a change of peers after a split. */
  mayHaveOtherPeers(): boolean {
    return this.states.some(({ isChangeAfterSplit }) => isChangeAfterSplit);
  }

  /** Whether it is harm that a disk with this applied index has this value: see `isHarmfulValue`. */
  isHarmful(found: StoredValue, index: number): boolean {
    const { cf, key } = found;
    const writer = this.states
      .slice(0, index - this.first + 1)
      .findLast(({ writes }) => writes.some((write) => write.cf === cf && equalBytes(write.key, key)));
    // If a solution compares the confVer too, all its stores refuse this command, and the client sends it again.
    if (writer?.hasOtherConfVer === true) return false;
    return isHarmfulValue(found, this.at(index)?.data.get(cf, key), this.writesBetween(index, this.last));
  }

  /**
   * Says which entry wrote the value that a key has after entry `index`, for a failure message.
   * @param value that value, printed
   */
  explain(cf: string, key: Uint8Array, index: number, value: string): string {
    const isToKey = (write: WriteOperation): boolean => write.cf === cf && equalBytes(write.key, key);
    const position = this.states.slice(0, index - this.first + 1).findLastIndex(({ writes }) => writes.some(isToKey));
    const write = this.states[position]?.writes.findLast(isToKey);
    const where = `${cf}/${printEnds(key)}`;
    const entry = this.first + position;
    const ignored = this.states
      .slice(0, index - this.first + 1)
      .findLastIndex((state) => state.ignored?.writes.some(isToKey));
    return (
      `${value} for ${where}, because ${this.origin(key, cf, entry, write)}` +
      (ignored > position
        ? `. Entry ${this.first + ignored} writes it, but takes no effect: ${this.states[ignored]!.ignored!.why}`
        : '')
    );
  }

  private origin(key: Uint8Array, cf: string, entry: number, write: WriteOperation | undefined): string {
    if (write !== undefined) return `entry ${entry} ${write.type === 'delete' ? 'deleted' : 'put'} it`;
    const isInitial = this.states[0]!.data.get(cf, key) !== undefined;
    return isInitial ? 'the region had it when a split created it' : 'no entry up to this index wrote it';
  }
}

function changeOf(region: Region, { adminRequest }: RaftCmdRequest): Omit<RegionChange, 'data'> | undefined {
  switch (adminRequest?.cmdType) {
    case AdminCmdType.ChangePeer:
      return { region: changedPeers(region, adminRequest.changePeer!) };
    case AdminCmdType.ChangePeerV2:
      return { region: withChangedRoles(region, adminRequest.changePeerV2!) };
    case AdminCmdType.Split: {
      const [left, right] = splitHalves(region, adminRequest.split!);
      return { region: left, created: right };
    }
    default:
      return undefined;
  }
}

/** Checks that a write names a valid column family. No store could apply it otherwise. */
function checkFamily({ type, cf, key }: WriteOperation, index: number): void {
  const message = (): string =>
    `Entry ${index} is committed, with the command ${type} ${cf}/${printEnds(key)}. Expected only commands ` +
    `whose column families are ${DATA_COLUMN_FAMILIES.join(', ')}: ` +
    'all others must be refused before they are proposed.';
  check(
    DATA_COLUMN_FAMILIES.some((family) => family === cf),
    'impossible commands',
    message,
  );
}

function writesOf({ requests }: RaftCmdRequest): WriteOperation[] {
  return requests.flatMap(({ put, delete: remove }): WriteOperation[] => {
    if (put !== undefined) return [{ type: 'put', ...put }];
    return remove === undefined ? [] : [{ type: 'delete', ...remove }];
  });
}

/** The part of the data that is in a range. */
export function only(data: MemTree, range: KeyRange): MemTree {
  const outside: WriteOperation[] = [];
  for (const cf of DATA_COLUMN_FAMILIES) {
    const cursor = data.cursor(cf);
    for (let entry = cursor.next(); entry !== undefined; entry = cursor.next())
      if (!contains(range, entry.key)) outside.push({ type: 'delete', cf, key: entry.key });
  }
  return data.apply(outside);
}
