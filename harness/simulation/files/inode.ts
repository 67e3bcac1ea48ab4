import { SECTOR_BYTES } from '#kit/design/files';
import { SectorFate } from '#harness/trace/vocabulary';

/** A write, or without `bytes` a truncation to `offset`. */
export type FileChange = { readonly offset: number; readonly bytes?: Uint8Array };

/** Bytes that can grow. */
class Content {
  private allocated = new Uint8Array(0);
  size = 0;

  constructor(bytes?: Uint8Array) {
    if (bytes !== undefined) this.apply({ offset: 0, bytes });
  }

  get bytes(): Uint8Array {
    return this.allocated.subarray(0, this.size);
  }

  apply(change: FileChange): void {
    const size = sizeAfter(this.size, change);
    if (size > this.allocated.length) {
      const larger = new Uint8Array(2 * size);
      larger.set(this.bytes);
      this.allocated = larger;
    }
    this.allocated.fill(0, size, this.size);
    this.size = size;
    if (change.bytes !== undefined) this.allocated.set(change.bytes, change.offset);
  }
}

function sizeAfter(size: number, { offset, bytes }: FileChange): number {
  return bytes === undefined ? offset : Math.max(size, offset + bytes.length);
}

function touches({ offset, bytes }: FileChange, sector: number): boolean {
  const end = bytes === undefined ? Infinity : offset + bytes.length;
  return offset < (sector + 1) * SECTOR_BYTES && end > sector * SECTOR_BYTES;
}

/** One file: what readers see, what is certainly on the disk, and the changes between the two. */
export class Inode {
  visible = new Content();
  durable = new Content();
  private pending: FileChange[] = [];
  /** For each sector that a failed sync has dropped, the content that the disk has instead. */
  private readonly dropped = new Map<number, Uint8Array>();

  change(change: FileChange): void {
    for (const sector of this.dropped.keys()) if (touches(change, sector)) this.dropped.delete(sector);
    this.visible.apply(change);
    this.pending.push(change);
  }

  /** Begins a sync of the changes until now. */
  beginSync(): { complete(): void; fail(drops: () => boolean): number[] } {
    const last = this.pending.at(-1);
    const take = (): FileChange[] => this.pending.splice(0, this.pending.indexOf(last!) + 1);
    return {
      complete: () => take().forEach((change) => this.durable.apply(change)),
      fail: (drops) => this.failSync(take(), drops),
    };
  }

  /**
   * Linux marks a page as clean even if it could not store it (Rebello et al., Can Applications Recover from fsync
   * Failures?, 2020). So the changes stop being pending, although some of their sectors are not on the disk. Returns
   * these sectors.
   */
  private failSync(changes: readonly FileChange[], drops: () => boolean): number[] {
    const before = this.durable.bytes.slice();
    for (const change of changes) this.durable.apply(change);
    const sectors = Array.from({ length: Math.ceil(this.durable.size / SECTOR_BYTES) }, (_, sector) => sector)
      .filter((sector) => changes.some((change) => change.bytes !== undefined && touches(change, sector)))
      .filter((sector) => !this.pending.some((change) => touches(change, sector)) && drops());
    for (const sector of sectors) this.dropped.set(sector, sectorOf(before, sector * SECTOR_BYTES));
    return sectors;
  }

  /** Removes the dropped sectors from the cache of the operating system, so that reads see what the disk has. */
  evict(): void {
    for (const [sector, old] of this.dropped)
      for (const { bytes } of [this.visible, this.durable]) {
        const cached = sectorOf(bytes, sector * SECTOR_BYTES);
        cached.fill(0).set(old.subarray(0, cached.length));
      }
    this.dropped.clear();
  }

  /** A file that has the visible content of this one, all of it durable. */
  copy(): Inode {
    const copy = new Inode();
    [copy.visible, copy.durable] = [new Content(this.visible.bytes), new Content(this.visible.bytes)];
    return copy;
  }

  /**
   * Gives the size and each sector the content of a moment of their own. Returns a `SectorFate` per sector.
   * @param garbage the content of a sector that was never stored
   * @param reorders whether the earlier changes are lost and the later ones survive. Default: each moment is drawn
   */
  losePower(below: (bound: number) => number, garbage: (offset: number) => Uint8Array, reorders = false): string {
    const dropped = new Set(this.dropped.keys());
    this.evict();
    const fates = this.keepMoments(below, garbage, reorders);
    return fates.replace(/./g, (fate, sector: number) =>
      dropped.has(sector) && fate === SectorFate.synced ? SectorFate.old : fate,
    );
  }

  private keepMoments(
    below: (bound: number) => number,
    garbage: (offset: number) => Uint8Array,
    reorders: boolean,
  ): string {
    const { pending, durable, visible } = this;
    const last = pending.length;
    if (last === 0) return SectorFate.synced.repeat(Math.ceil(visible.size / SECTOR_BYTES));
    const kept = reorders ? pending.slice(1 + below(Math.max(1, last - 1))) : undefined;
    const common = reorders ? last : below(2) === 0 ? below(last + 1) : undefined;
    const moment = (): number => common ?? Math.min(last, below(2 * last + 1));
    const sizes = [durable.size];
    for (const change of pending) sizes.push(sizeAfter(sizes.at(-1)!, change));
    const sizeMoment = moment();
    const boundary = Math.ceil((sizes[sizeMoment]! + 1) / SECTOR_BYTES) * SECTOR_BYTES;
    const isTorn = boundary < (sizes[sizeMoment + 1] ?? 0) && below(2) === 1;
    const result = new Uint8Array(isTorn ? boundary : sizes[sizeMoment]!);
    const moments = Array.from({ length: Math.ceil(result.length / SECTOR_BYTES) }, (_, sector) =>
      kept === undefined || kept.some((change) => touches(change, sector)) ? moment() : 0,
    );
    const fates = Array<string>(Math.ceil(Math.max(result.length, visible.size) / SECTOR_BYTES));
    fates.fill(SectorFate.cutOff);
    const before = durable.bytes.slice();
    for (let version = 0; version <= last; version++) {
      if (version > 0) durable.apply(pending[version - 1]!);
      moments.forEach((wanted, sector) => {
        if (wanted !== version) return;
        const at = sector * SECTOR_BYTES;
        const stored = at < durable.size ? sectorOf(durable.bytes, at) : garbage(at);
        result.set(stored.subarray(0, result.length - at), at);
        if (at >= durable.size) fates[sector] = SectorFate.garbage;
        else if (!isSameSector(stored, visible.bytes, at)) fates[sector] = SectorFate.old;
        else fates[sector] = isSameSector(stored, before, at) ? SectorFate.synced : SectorFate.kept;
      });
    }
    [this.visible, this.durable, this.pending] = [new Content(result), new Content(result), []];
    return fates.join('');
  }
}

export function sectorOf(bytes: Uint8Array, offset: number): Uint8Array {
  return bytes.subarray(offset, offset + SECTOR_BYTES);
}

function isSameSector(sector: Uint8Array, bytes: Uint8Array, offset: number): boolean {
  const other = sectorOf(bytes, offset);
  return sector.length === other.length && sector.every((byte, i) => byte === other[i]);
}
