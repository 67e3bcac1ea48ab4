import { type FileInfo, SECTOR_BYTES } from '#kit/design/files';
import { TypeKVError } from '#kit/errors';
import type { Simulation } from '#harness/simulation/simulation';

import { Inode, sectorOf } from './inode';

/** The largest file. As on a real file system, a call beyond the limit fails with `DiskError`. */
const FILE_BYTES_MAX = 2 ** 28;

interface NameChange {
  readonly call: 'create' | 'rename' | 'remove';
  readonly file: Inode;
  readonly name: string;
  readonly to?: string;
}

/** The directory of a store. It outlives the incarnations. */
export class SimulatedDirectory {
  readonly counters = { calls: 0, bytesRead: 0, bytesWritten: 0, syncs: 0 };
  /** In bytes. A write beyond it stores what fits, and fails. */
  capacity = Infinity;
  private visible = new Map<string, Inode>();
  private readonly durable = new Map<string, Inode>();
  private pending: NameChange[] = [];
  private removed: Uint8Array[] = [];

  get bytesUsed(): number {
    return [...this.visible.values()].reduce((sum, file) => sum + file.visible.size, 0);
  }

  /** The number of changes of names that a power failure could undo. */
  get unsyncedNames(): number {
    return this.pending.length;
  }

  list(): FileInfo[] {
    return [...this.visible.keys()].sort().map((name) => ({ name, size: this.file(name).visible.size }));
  }

  file(name: string): Inode {
    const file = this.visible.get(name);
    if (file === undefined) throw new TypeKVError('DiskError', `there is no file ${JSON.stringify(name)}`);
    return file;
  }

  read(name: string, offset: number, length: number): Uint8Array {
    const bytes = this.file(name).visible.bytes.slice(offset, offset + length);
    this.counters.bytesRead += bytes.length;
    return bytes;
  }

  truncate(name: string, size: number): void {
    checkSize(size);
    this.file(name).change({ offset: size });
  }

  write(name: string, offset: number, bytes: Uint8Array): void {
    checkSize(offset + bytes.length);
    const file = this.file(name);
    const free = this.capacity === Infinity ? Infinity : Math.max(0, this.capacity - this.bytesUsed);
    const stored = bytes.subarray(0, Math.max(0, free + file.visible.size - offset));
    if (stored.length > 0) file.change({ offset, bytes: stored });
    this.counters.bytesWritten += stored.length;
    if (stored.length < bytes.length) throw new TypeKVError('DiskError', 'the disk is full');
  }

  changeName(call: NameChange['call'], name: string, to?: string): void {
    if (call === 'create' && this.visible.has(name))
      throw new TypeKVError('DiskError', `the file ${JSON.stringify(name)} exists`);
    const change = { call, name, to, file: call === 'create' ? new Inode() : this.file(name) };
    if (call === 'remove') this.removed = [...this.removed.slice(-3), change.file.visible.bytes];
    applyName(this.visible, change);
    this.pending.push(change);
  }

  /** Returns a function that makes the changes of names until now durable. */
  beginSync(): () => void {
    const last = this.pending.at(-1);
    return () => {
      for (const change of this.pending.splice(0, this.pending.indexOf(last!) + 1)) applyName(this.durable, change);
    };
  }

  /** See `Inode.evict`. */
  evict(): void {
    for (const file of this.visible.values()) file.evict();
  }

  /** Adds a durable copy of each file of `other`. */
  copyFrom(other: SimulatedDirectory): void {
    for (const [name, file] of other.visible) {
      const copy = file.copy();
      for (const names of [this.visible, this.durable]) names.set(name, copy);
    }
  }

  /**
   * Decides what survives a power failure, and describes it in notes of `actor`.
   * @param below draws an integer. With the smallest ones nothing unsynced survives, and with the largest ones all does
   * @param reorders whether earlier changes are lost and later ones survive: those of names, and of half of the files
   */
  losePower(simulation: Simulation, actor: string, below: (bound: number) => number, reorders = false): void {
    const lost = reorders ? 1 + below(Math.max(1, this.pending.length - 1)) : undefined;
    for (const [i, change] of this.pending.splice(0).entries()) {
      const survived = lost === undefined ? below(2) === 1 : i >= lost;
      if (survived) applyName(this.durable, change);
      simulation.note(actor, 'crashed name', () => ({ call: change.call, name: change.name, to: change.to, survived }));
    }
    for (const file of new Set([...this.visible.values(), ...this.durable.values()])) {
      const [before, after] = [nameOf(this.visible, file), nameOf(this.durable, file)];
      const [synced, written] = [file.durable.size, file.visible.size];
      const sectors = file.losePower(below, (offset) => this.garbage(offset, below), reorders && below(2) === 0);
      const survived = after === undefined ? 0 : file.visible.size;
      simulation.note(actor, 'crashed file', () => ({ before, after, synced, written, survived, sectors }));
    }
    this.visible = new Map(this.durable);
  }

  /** Noise, zeros, or a sector of a removed file, as with ext4 in the mode data=writeback. */
  private garbage(offset: number, below: (bound: number) => number): Uint8Array {
    if (below(4) === 0) return Uint8Array.from({ length: SECTOR_BYTES }, () => below(256));
    return sectorOf(this.removed[below(this.removed.length + 1)] ?? new Uint8Array(0), offset);
  }
}

function checkSize(size: number): void {
  if (size > FILE_BYTES_MAX) throw new TypeKVError('DiskError', `a simulated file has at most ${FILE_BYTES_MAX} bytes`);
}

function nameOf(names: ReadonlyMap<string, Inode>, file: Inode): string | undefined {
  return [...names].find(([, other]) => other === file)?.[0];
}

function applyName(names: Map<string, Inode>, { call, file, name, to = name }: NameChange): void {
  // A file has one name, also if an earlier renaming was lost.
  const known = nameOf(names, file);
  if (known !== undefined) names.delete(known);
  if (call !== 'remove') names.set(to, file);
}
