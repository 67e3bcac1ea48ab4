import { commitOf, type ConstraintGraph, snapshotOf } from './constraint-graph';
import type { OpenPair } from './version-order';
import type { Versions } from './versions';

/**
 * A guess at the order in which the database executed the transactions. It is a heuristic, and affects only the speed
 * of the search.
 */
export interface LikelyExecution {
  /** The position of each transaction's commit, by the index of the transaction. */
  readonly commitAt: Int32Array;
  /**
   * The first two versions of a key for which the guessed order turned out wrong. Either their writers overlapped, or
   * the second version was committed before a reader of the first had taken its snapshot. `undefined` if all reads
   * found their values.
   */
  readonly conflict: OpenPair | undefined;
  /** The cost in steps: the number of graph vertices, keys and readers that were visited. */
  readonly steps: number;
}

/**
 * Executes the transactions one step at a time, so that their reads find the values that they found in the history.
 *
 * A snapshot or commit is ready when all its predecessors in the graph have been executed. A commit also waits for the
 * snapshots of all readers of the versions that it replaces. The snapshot of a writer waits until no other writer of
 * its keys is between snapshot and commit.
 *
 * The snapshot of a read-only transaction, and a commit that need not wait, are executed at once, because this can only
 * help the other transactions. So the only choice is which writer begins next. The execution prefers a writer that can
 * commit at once, else the writer whose commit waits for the fewest readers. If all transactions wait for each other,
 * an earlier choice was wrong, and the execution continues with the best candidate.
 *
 * @param preference breaks ties between candidates. It has a number for each transaction index; the lowest number wins
 */
export function likelyExecution(
  graph: ConstraintGraph,
  versions: readonly Versions[],
  preference: ArrayLike<number>,
): LikelyExecution {
  return new Execution(graph, versions, preference).run();
}

/** One key during the execution. */
interface KeyState {
  readonly versions: Versions;
  /** The readers of the current version whose snapshots have not been executed. */
  waiting: Set<number>;
  /** The writer of the current version; `undefined`: it is the initial one. */
  current: number | undefined;
  /** The writer between its snapshot and its commit. */
  writer: number | undefined;
}

class Execution {
  private readonly predecessorsLeft: Int32Array;
  private readonly keysWritten: KeyState[][];
  private readonly keysRead: KeyState[][];
  private readonly commitAt: Int32Array;
  private readonly ready: number[] = [];
  /**
   * The snapshots of writers, and the commits, whose predecessors have been executed but which may have to wait for
   * other transactions.
   */
  private readonly writersReady = new Set<number>();
  private readonly commitsReady = new Set<number>();
  private commits = 0;
  private conflict: OpenPair | undefined;
  private steps = 0;

  constructor(
    private readonly graph: ConstraintGraph,
    versions: readonly Versions[],
    private readonly preference: ArrayLike<number>,
  ) {
    const transactions = graph.ids.length;
    this.commitAt = new Int32Array(transactions);
    this.keysWritten = Array.from({ length: transactions }, () => []);
    this.keysRead = Array.from({ length: transactions }, () => []);
    for (const ofKey of versions) this.addKey(ofKey);
    this.predecessorsLeft = new Int32Array(graph.successors.length);
    for (const edges of graph.successors) for (const { to } of edges) this.predecessorsLeft[to]!++;
    this.predecessorsLeft.forEach((left, point) => left === 0 && this.ready.push(point));
  }

  private addKey(versions: Versions): void {
    const key: KeyState = {
      versions,
      waiting: new Set(versions.initialReaders),
      current: undefined,
      writer: undefined,
    };
    for (const writer of versions.writers) this.keysWritten[writer]!.push(key);
    for (const reader of [...versions.initialReaders, ...[...versions.readers.values()].flat()])
      this.keysRead[reader]!.push(key);
  }

  run(): LikelyExecution {
    for (;;) {
      for (let point = this.ready.pop(); point !== undefined; point = this.ready.pop()) this.arrive(point);
      const next =
        this.permittedCommit() ?? this.bestWriter() ?? this.commitOfFewestReaders() ?? [...this.writersReady][0];
      if (next === undefined) return { commitAt: this.commitAt, conflict: this.conflict, steps: this.steps };
      this.execute(next);
    }
  }

  /** Handles a snapshot or commit whose predecessors in the graph have all been executed. */
  private arrive(point: number): void {
    const transaction = point >> 1;
    const isFree = point >= this.graph.firstMoment || this.keysWritten[transaction]!.length === 0;
    if (isFree) this.execute(point);
    else if (point === snapshotOf(transaction)) this.writersReady.add(point);
    else this.commitsReady.add(point);
  }

  private execute(point: number): void {
    this.writersReady.delete(point);
    this.commitsReady.delete(point);
    if (point < this.graph.firstMoment) {
      if (point === commitOf(point >> 1)) this.commit(point >> 1);
      else this.takeSnapshot(point >> 1);
    }
    for (const { to } of this.graph.successors[point]!) {
      this.steps++;
      if (--this.predecessorsLeft[to]! === 0) this.ready.push(to);
    }
  }

  private takeSnapshot(transaction: number): void {
    for (const key of this.keysRead[transaction]!) key.waiting.delete(transaction);
    for (const key of this.keysWritten[transaction]!) {
      if (key.writer !== undefined)
        this.conflict ??= { versions: key.versions, first: key.writer, second: transaction };
      key.writer = transaction;
    }
  }

  private commit(transaction: number): void {
    this.commitAt[transaction] = this.commits++;
    for (const key of this.keysWritten[transaction]!) {
      if (key.current !== undefined && readersBefore(key, transaction) > 0)
        this.conflict ??= { versions: key.versions, first: key.current, second: transaction };
      key.current = transaction;
      key.waiting = new Set(key.versions.readers.get(transaction) ?? []);
      if (key.writer === transaction) key.writer = undefined;
    }
  }

  private permittedCommit(): number | undefined {
    for (const point of this.commitsReady) if (this.readersBefore(point >> 1) === 0) return point;
    return undefined;
  }

  /**
   * The number of other transactions that must still take their snapshots before this one overwrites the versions that
   * they read.
   */
  private readersBefore(transaction: number): number {
    const keys = this.keysWritten[transaction]!;
    this.steps += keys.length;
    return keys.reduce((readers, key) => readers + readersBefore(key, transaction), 0);
  }

  private bestWriter(): number | undefined {
    const free = [...this.writersReady].filter((point) =>
      this.keysWritten[point >> 1]!.every(({ writer }) => writer === undefined),
    );
    return this.best(free);
  }

  private commitOfFewestReaders(): number | undefined {
    return this.best([...this.commitsReady]);
  }

  private best(points: readonly number[]): number | undefined {
    let best: { readonly point: number; readonly readers: number } | undefined;
    for (const point of points) {
      const readers = this.readersBefore(point >> 1);
      if (
        best === undefined ||
        readers < best.readers ||
        (readers === best.readers && this.isPreferred(point, best.point))
      )
        best = { point, readers };
    }
    return best?.point;
  }

  private isPreferred(point: number, other: number): boolean {
    return this.preference[point >> 1]! < this.preference[other >> 1]!;
  }
}

/** The number of readers of the current version, other than `writer`, that have no snapshot yet. */
function readersBefore({ waiting }: KeyState, writer: number): number {
  return waiting.size - (waiting.has(writer) ? 1 : 0);
}
