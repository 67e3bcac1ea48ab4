import type { RecordDisk, StoredRecord } from './disk';
import type { Command, Decree, Message, Session, Snapshot, Vote } from './messages';

/** How many applied decrees stay in memory, for servers that are behind. */
const RECENT_MAX = 200;

/**
 * A server's votes, and the state after the slots that it has applied. Slots are accepted and chosen in any order, and
 * applied in order. There is no log on disk: the batch that applies a slot deletes its vote.
 */
export class PaxosSlots {
  applied = 0;
  readonly votes = new Map<number, Vote>();
  data = new Map<string, string>();
  sessions = new Map<number, Session>();
  /** The chosen slots that wait for earlier ones. */
  readonly chosen = new Map<number, Decree>();
  private readonly recent = new Map<number, Decree>();

  constructor(
    private readonly disk: RecordDisk,
    records: readonly StoredRecord[],
  ) {
    for (const [name, value] of records) {
      if (name[0] === 'applied') this.applied = value as number;
      else if (name[0] === 'vote') this.votes.set(name[1], value as Vote);
      else if (name[0] === 'data') this.data.set(name[1], value as string);
      else if (name[0] === 'session') this.sessions.set(name[1], value as Session);
    }
  }

  vote(vote: Vote): void {
    if (vote.slot <= this.applied || this.votes.get(vote.slot)?.ballot === vote.ballot) return;
    this.votes.set(vote.slot, vote);
    this.disk.put(['vote', vote.slot], vote);
  }

  /** The leader of `ballot` has applied all slots up to `applied`. So its own proposals among them are chosen. */
  learnVotes(ballot: number, applied: number): void {
    for (const vote of this.votes.values())
      if (vote.slot <= applied && vote.ballot === ballot) this.chosen.set(vote.slot, vote.decree);
    this.applyChosen();
  }

  learnDecrees(first: number, decrees: readonly Decree[], onApplied?: (command: Command) => void): void {
    for (const [offset, decree] of decrees.entries())
      if (first + offset > this.applied) this.chosen.set(first + offset, decree);
    this.applyChosen(onApplied);
  }

  /** The message that brings a server from the slot `applied` to this one's state. */
  catchUp(applied: number): Message {
    if (!this.recent.has(applied + 1)) return { type: 'snapshot', snapshot: this.snapshot() };
    const decrees = Array.from({ length: this.applied - applied }, (_, i) => this.recent.get(applied + 1 + i)!);
    return { type: 'decrees', first: applied + 1, decrees };
  }

  snapshot(): Snapshot {
    return { applied: this.applied, data: [...this.data], sessions: [...this.sessions] };
  }

  install(snapshot: Snapshot): void {
    if (snapshot.applied <= this.applied) return;
    this.applied = snapshot.applied;
    this.data = new Map(snapshot.data);
    this.sessions = new Map(snapshot.sessions);
    this.recent.clear();
    for (const [key, value] of snapshot.data) this.disk.put(['data', key], value);
    for (const [client, session] of snapshot.sessions) this.disk.put(['session', client], session);
    for (const slot of this.chosen.keys()) if (slot <= snapshot.applied) this.chosen.delete(slot);
    for (const slot of this.votes.keys()) if (slot <= snapshot.applied) this.deleteVote(slot);
    this.disk.put(['applied'], snapshot.applied);
    this.applyChosen();
  }

  private applyChosen(onApplied?: (command: Command) => void): void {
    while (this.chosen.has(this.applied + 1)) {
      const slot = ++this.applied;
      const decree = this.chosen.get(slot) ?? null;
      this.chosen.delete(slot);
      this.recent.set(slot, decree);
      this.recent.delete(slot - RECENT_MAX);
      this.deleteVote(slot);
      this.disk.put(['applied'], slot);
      if (decree === null) continue;
      this.execute(decree);
      onApplied?.(decree);
    }
  }

  private deleteVote(slot: number): void {
    if (this.votes.delete(slot)) this.disk.delete(['vote', slot]);
  }

  private execute({ client, sequence, operation }: Command): void {
    if (operation.kind === 'get' || sequence <= (this.sessions.get(client)?.sequence ?? 0)) return;
    const old = this.data.get(operation.key) ?? null;
    const result = operation.kind === 'cas' ? old === operation.expected : null;
    if (result !== false) {
      const value = operation.kind === 'append' ? (old ?? '') + operation.value : operation.value;
      this.data.set(operation.key, value);
      this.disk.put(['data', operation.key], value);
    }
    this.sessions.set(client, { sequence, result });
    this.disk.put(['session', client], { sequence, result });
  }
}
