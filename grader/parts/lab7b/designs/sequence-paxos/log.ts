/** What an acceptor remembers: its ballots, and its log, whose decided prefix is applied and compacted. */
import type { Disk } from './disk';
import type { Command, Snapshot, Tail } from './messages';
import { Store } from './store';

/** So many decided commands are replaced by a snapshot. */
const COMPACT_AFTER = 32;

export class Log {
  readonly store = new Store();
  /** No lower ballot is accepted any more. */
  promised: number;
  /** The log is a prefix of the log of this ballot's leader, and includes all that this leader has adopted. */
  acceptedBallot: number;
  /** The length of the prefix that is decided and applied. After a restart, it is learned again. */
  decided: number;
  private snapshot: Snapshot;
  /** The commands after the snapshot. */
  private commands: Command[] = [];

  constructor(
    private readonly disk: Disk,
    records: ReadonlyMap<string, unknown>,
  ) {
    this.promised = (records.get('promised') as number | undefined) ?? 0;
    this.acceptedBallot = (records.get('accepted') as number | undefined) ?? 0;
    this.snapshot = (records.get('snapshot') as Snapshot | undefined) ?? this.store.toSnapshot(0);
    this.store.restore(this.snapshot);
    this.decided = this.snapshot.length;
    while (records.has(keyAt(this.length))) this.commands.push(records.get(keyAt(this.length)) as Command);
  }

  get length(): number {
    return this.snapshot.length + this.commands.length;
  }

  promise(ballot: number): void {
    this.promised = ballot;
    this.disk.put('promised', ballot);
  }

  append(command: Command): void {
    this.disk.put(keyAt(this.length), command);
    this.commands.push(command);
  }

  tailFrom(position: number): Tail {
    const base = this.snapshot.length;
    if (position < base) return { snapshot: this.snapshot, start: base, commands: [...this.commands] };
    const start = Math.min(position, this.length);
    return { snapshot: null, start, commands: this.commands.slice(start - base) };
  }

  /** Appends the commands of `tail` that lie beyond the end of the log. There must be no gap. */
  extend(tail: Tail): void {
    for (const command of tail.commands.slice(this.length - tail.start)) this.append(command);
  }

  /** Replaces all that is undecided by `tail`, which has a snapshot or starts within the decided prefix. */
  adopt(ballot: number, tail: Tail): void {
    this.truncate(this.decided);
    if (tail.snapshot !== null && tail.snapshot.length > this.decided) {
      this.store.restore(tail.snapshot);
      this.decided = tail.snapshot.length;
      this.replacePrefix(tail.snapshot);
    }
    this.extend(tail);
    this.acceptedBallot = ballot;
    this.disk.put('accepted', ballot);
  }

  /** Applies the commands up to `length`. */
  decide(length: number): void {
    while (this.decided < Math.min(length, this.length)) {
      this.store.apply(this.commands[this.decided - this.snapshot.length]!);
      this.decided++;
    }
    if (this.decided - this.snapshot.length >= COMPACT_AFTER) this.replacePrefix(this.store.toSnapshot(this.decided));
  }

  private truncate(length: number): void {
    for (let position = length; position < this.length; position++) this.disk.delete(keyAt(position));
    this.commands.length = length - this.snapshot.length;
  }

  private replacePrefix(snapshot: Snapshot): void {
    const end = Math.min(snapshot.length, this.length);
    for (let position = this.snapshot.length; position < end; position++) this.disk.delete(keyAt(position));
    this.commands = this.commands.slice(snapshot.length - this.snapshot.length);
    this.snapshot = snapshot;
    this.disk.put('snapshot', snapshot);
  }
}

function keyAt(position: number): string {
  return `log/${position}`;
}
