import { cover } from '#cluster/coverage';
import { RAW_KEYS_END } from '#cluster/keys/key-ranges';
import { override } from '#cluster/production/override';
import type { Peer } from '#cluster/store/peer';
import type { RegionSizes, StorePolicies } from '#cluster/store/policies';
import type { MeasuredRegion } from '#cluster/store/regions/region-size';
import { scanRegion } from '#cluster/store/regions/split-checker';
import type { StoreParts } from '#cluster/store/store';
import { compareBytes } from '#kit/bytes';
import type { Engine } from '#kit/engine';
import type { RaftCmdRequest } from '#kit/wire/raft-command';

import { measureRegion } from './measure-region';

/** What the store remembers of a region since its last measurement. */
interface Measurement {
  keys: number;
  /** The number of checks since. */
  age: number;
  /** The peer's applied index at the last check. */
  appliedIndex: number;
  /** The bytes that raw puts have written since. Only they can overwrite a key: each version has a key of its own. */
  rawBytes: number;
}

/** A region with few deletes is measured again at a cost of this many keys, or kilobytes, per check. */
const SCANNED_PER_CHECK = 20;

/** An error of this many bytes in a reported size is not worth a measurement. */
const NEGLIGIBLE_BYTES = 64 * 1024;

export function withEstimatedSizes({ engine, config }: StoreParts, inner: StorePolicies): StorePolicies {
  const sizes = new EstimatedSizes(engine, config.regionMaxBytes, inner.sizes);
  return override(inner, {
    sizes: {
      count: (peer, command) => sizes.count(peer, command),
      isDue: (peer) => sizes.isDue(peer),
      measure: (peer) => sizes.measure(peer),
    },
  });
}

/**
 * Measures regions as seldom as possible: only if the writes since the last measurement could have made a region exceed
 * the maximum, or if it may have shrunk.
 */
export class EstimatedSizes implements RegionSizes {
  /** Completes when the measurements that have asked for their turn are over. */
  private lastTurn = Promise.resolve();
  private readonly measurements = new WeakMap<Peer, Measurement>();

  constructor(
    private readonly engine: Engine,
    private readonly maxBytes: number,
    private readonly inner: Pick<RegionSizes, 'isDue'>,
  ) {}

  /**
   * Leaves out the locks of transactions, or each large load would be followed by a scan of all its data. This is safe,
   * because every lock is deleted again, and leaves a record that counts. A size only decides about splits and moves.
   */
  count(peer: Peer, { requests }: RaftCmdRequest): number {
    const last = this.measurements.get(peer);
    let bytes = 0;
    for (const { put } of requests) {
      if (put === undefined) continue;
      const size = put.key.length + put.value.length;
      const isRaw = compareBytes(put.key, RAW_KEYS_END) < 0;
      if (isRaw || put.cf !== 'lock') bytes += size;
      if (isRaw && last !== undefined) last.rawBytes += size;
    }
    return bytes;
  }

  isDue(peer: Peer): boolean {
    const mayBeTooLarge = peer.approximateSize + peer.bytesWritten > this.maxBytes;
    return (mayBeTooLarge && this.inner.isDue(peer)) || this.mayHaveShrunk(peer);
  }

  async measure(peer: Peer): Promise<MeasuredRegion | undefined> {
    const endTurn = await this.takeTurn();
    if (peer.inspect().role !== 'leader') return void endTurn();
    const measurement = { keys: 0, age: 0, appliedIndex: peer.applyState.appliedIndex, rawBytes: 0 };
    this.measurements.set(peer, measurement);
    const measured = await scanRegion(this.engine, peer, (reader, region) =>
      measureRegion(reader, region, this.maxBytes, () => measurement.keys++).finally(endTurn),
    );
    if (measured.bytes < peer.approximateSize) cover('a region was measured again and had shrunk');
    return measured;
  }

  /**
   * Whether the reported size may be much too large: it ignores deletes, and counts an overwrite as new data. After
   * many of either, the region is measured as soon as its writes pause. A few deletes wait longer in a larger region.
   */
  private mayHaveShrunk(peer: Peer): boolean {
    const last = this.measurements.get(peer);
    if (last === undefined) return false;
    const { keysDeleted, bytesWritten, approximateSize, applyState } = peer;
    const isQuiet = last.appliedIndex === applyState.appliedIndex;
    last.appliedIndex = applyState.appliedIndex;
    last.age++;
    if (isQuiet && last.rawBytes > Math.max(approximateSize, NEGLIGIBLE_BYTES)) return true;
    if (keysDeleted === 0) return false;
    const keys = last.keys + (approximateSize + bytesWritten) / 1024;
    return (isQuiet && keysDeleted >= last.keys / 8) || last.age * SCANNED_PER_CHECK >= keys;
  }

  /**
   * Regions are measured one at a time. A store that starts measures all that it leads, and at once they would take its
   * memory, and the time of its requests.
   * @returns a function that ends the turn
   */
  private takeTurn(): Promise<() => void> {
    const before = this.lastTurn;
    let end = (): void => undefined;
    this.lastTurn = new Promise((resolve) => (end = resolve));
    return before.then(() => end);
  }
}
