/** The state of a group of three nodes: for each node, the id of its `LocalState`. */
export type GroupState = readonly [number, number, number];

const NODES = 3;
const FIRST_CAPACITY = 2 ** 12;

/**
 * The group states that an exploration has found, in order, each with its predecessor. There are hundreds of thousands,
 * so they are stored in typed arrays: an object and a key per state would cost more than checking the state.
 */
export class GroupStates {
  private ids = new Int32Array(NODES * FIRST_CAPACITY);
  private before = new Int32Array(FIRST_CAPACITY);
  /**
   * A hash table with open addressing, at most half full. A slot holds the index of a state plus 1, or 0 if it is free.
   */
  private table = new Int32Array(2 * FIRST_CAPACITY);
  size = 0;

  get(state: number): GroupState {
    const at = NODES * state;
    return [this.ids[at]!, this.ids[at + 1]!, this.ids[at + 2]!];
  }

  /** The state from which `state` was found; -1 for the first one. */
  beforeOf(state: number): number {
    return this.before[state]!;
  }

  has(ids: GroupState): boolean {
    return this.table[this.placeOf(ids)] !== 0;
  }

  /** Adds a state that is not there yet. */
  add(ids: GroupState, before: number): void {
    if (this.size === this.before.length) this.grow();
    this.ids.set(ids, NODES * this.size);
    this.before[this.size] = before;
    this.table[this.placeOf(ids)] = ++this.size;
  }

  /** The slot of a state in the table, or the free slot where it belongs. */
  private placeOf([one, two, three]: GroupState): number {
    const mask = this.table.length - 1;
    const mixed = Math.imul(Math.imul(Math.imul(one, 0x9e3779b1) ^ two, 0x85ebca6b) ^ three, 0xc2b2ae35);
    for (let place = (mixed ^ (mixed >>> 15)) & mask; ; place = (place + 1) & mask) {
      const at = NODES * (this.table[place]! - 1);
      if (at < 0 || (this.ids[at] === one && this.ids[at + 1] === two && this.ids[at + 2] === three)) return place;
    }
  }

  private grow(): void {
    const { ids, before } = this;
    this.ids = new Int32Array(2 * ids.length);
    this.ids.set(ids);
    this.before = new Int32Array(2 * before.length);
    this.before.set(before);
    this.table = new Int32Array(2 * this.table.length);
    for (let state = 0; state < this.size; state++) this.table[this.placeOf(this.get(state))] = state + 1;
  }
}
