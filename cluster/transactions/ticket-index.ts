/** The keys from `start` up to, but without, `end`, by `keyId`. `undefined` means no end. */
export type IdRange = readonly [start: string, end: string | undefined];

export interface Ticketed {
  /** A key, by `keyId`. Several entries can have the same one. */
  readonly key: string;
  /** The entry's number in the order of arrival. No two entries have the same one. */
  readonly ticket: number;
}

interface TreeNode<Entry> {
  readonly entry: Entry;
  readonly priority: number;
  /** The smallest ticket in this subtree. */
  ticketMin: number;
  left: Tree<Entry>;
  right: Tree<Entry>;
}

type Tree<Entry> = TreeNode<Entry> | undefined;

/**
 * Finds an entry by a range of keys and a maximum ticket. All operations take logarithmic time, because the entries are
 * in a treap (Seidel and Aragon, 1996): a search tree by key and ticket, and a heap by a pseudo-random priority.
 */
export class TicketIndex<Entry extends Ticketed> {
  private root: Tree<Entry>;

  get isEmpty(): boolean {
    return this.root === undefined;
  }

  add(entry: Entry): void {
    const [before, after] = split(this.root, entry);
    const node = { entry, priority: hash(entry.ticket), ticketMin: entry.ticket, left: undefined, right: undefined };
    this.root = join(join(before, node), after);
  }

  /** Has no effect if the entry is not in the index. */
  delete(entry: Entry): void {
    this.root = without(this.root, entry);
  }

  /** A pseudo-random one of the entries in the range whose ticket is at most `ticketMax`. */
  find(range: IdRange, ticketMax: number): Entry | undefined {
    return search(this.root, range, ticketMax);
  }
}

function search<Entry extends Ticketed>(tree: Tree<Entry>, range: IdRange, ticketMax: number): Entry | undefined {
  if (tree === undefined || tree.ticketMin > ticketMax) return undefined;
  const { entry, left, right } = tree;
  const [start, end] = range;
  if (entry.key < start) return search(right, range, ticketMax);
  if (end !== undefined && entry.key >= end) return search(left, range, ticketMax);
  if (entry.ticket <= ticketMax) return entry;
  return search(left, range, ticketMax) ?? search(right, range, ticketMax);
}

/** @returns the entries before `entry`, and the others */
function split<Entry extends Ticketed>(tree: Tree<Entry>, entry: Entry): [Tree<Entry>, Tree<Entry>] {
  if (tree === undefined) return [undefined, undefined];
  if (isBefore(tree.entry, entry)) {
    const [before, after] = split(tree.right, entry);
    return [link(tree.left, tree, before), after];
  }
  const [before, after] = split(tree.left, entry);
  return [before, link(after, tree, tree.right)];
}

/** Joins two trees. All entries of the first one must come before those of the second. */
function join<Entry extends Ticketed>(first: Tree<Entry>, second: Tree<Entry>): Tree<Entry> {
  if (first === undefined || second === undefined) return first ?? second;
  if (first.priority > second.priority) return link(first.left, first, join(first.right, second));
  return link(join(first, second.left), second, second.right);
}

function without<Entry extends Ticketed>(tree: Tree<Entry>, entry: Entry): Tree<Entry> {
  if (tree === undefined) return undefined;
  if (tree.entry === entry) return join(tree.left, tree.right);
  if (isBefore(entry, tree.entry)) return link(without(tree.left, entry), tree, tree.right);
  return link(tree.left, tree, without(tree.right, entry));
}

/** Gives a node new children. */
function link<Entry extends Ticketed>(left: Tree<Entry>, node: TreeNode<Entry>, right: Tree<Entry>): TreeNode<Entry> {
  const { ticket } = node.entry;
  node.left = left;
  node.right = right;
  node.ticketMin = Math.min(ticket, left?.ticketMin ?? ticket, right?.ticketMin ?? ticket);
  return node;
}

function isBefore(left: Ticketed, right: Ticketed): boolean {
  return left.key === right.key ? left.ticket < right.ticket : left.key < right.key;
}

/** Mixes the bits of a number. A priority is not drawn at random, so that every run is the same. */
function hash(value: number): number {
  const mixed = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  return Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35) >> 2;
}
