import type { Ready } from '#kit/raft/ready';
import type { ReplicatorHost } from '#kit/store/replicator-host';
import { type HardState, type Message, MessageType } from '#kit/wire/raft';

/**
 * Whether a message may leave before the sync. It promises only a term, which is on disk since the
 * node was a candidate.
 */
function isEarly({ msgType }: Message): boolean {
  return msgType === MessageType.MsgAppend;
}

/**
 * Replicates the commands of one store: takes them, gives them to Raft, and does what Raft asks
 * for. How it does that is your design. `ReplicatorHost` says what each call does, and what it
 * waits for.
 *
 * It must keep these rules, whatever happens to the stores and the network:
 *
 * - **Persisted before sent.** A message may leave only when the term, the vote and the entries
 *   that it promises are on disk.
 * - **Committed before applied.** An entry may be applied only when a majority of the disks has it.
 * - **A commit index is true.** A message may call an entry committed only when a majority of the
 *   disks has it.
 * - **Bounded memory.** `pending()` must never exceed `maxPending`.
 *
 * The tests measure messages, syncs and time per 1,000 commands.
 *
 * @hint
 * Propose as many commands as there is room for, as one entry. Send the appends of a leader before
 * the sync, and all other messages after it. Skip the sync if only the commit index is new. Do not
 * await `apply`, but look for waiting commands when it is done. Raft counts the leader's copy of an
 * entry before it is on disk, so call `advance` only after the sync: then the committed entries and
 * the commit index of the next ready are true.
 */
export class Replicator {
  private readonly host: ReplicatorHost;
  /** Whether `work` is running. */
  private isBusy: boolean;
  /** The term and the vote on disk. */
  private persisted: Pick<HardState, 'term' | 'vote'>;

  /** The host creates a replicator when the store starts, and a new one after each crash. */
  constructor(host: ReplicatorHost) {
    this.host = host;
    this.isBusy = false;
    this.persisted = host.raft.status();
  }

  /**
   * The host calls this when a command has arrived, and when the Raft node has handled a tick or a
   * message. It must return without waiting.
   */
  wake(): void {
    if (!this.isBusy) void this.work();
  }

  /**
   * Processes one ready after the other. Commands that arrive during a sync share the next entry
   * and the next sync.
   */
  private async work(): Promise<void> {
    const { raft } = this.host;
    this.isBusy = true;
    for (;;) {
      this.host.propose(this.host.maxPending - this.host.pending());
      if (!raft.hasReady()) break;
      const ready = raft.ready();
      await this.process(ready);
      raft.advance(ready);
    }
    this.isBusy = false;
  }

  /**
   * The appends of a leader leave before the sync, so that all stores write at the same time (Raft
   * thesis, section 10.2.1). Their commit index is true: it is of entries in earlier readies, which
   * are on disk. All other messages promise something, and wait for the sync.
   */
  private async process(ready: Ready): Promise<void> {
    const { entries, hardState = this.persisted, messages, committedEntries } = ready;
    const isNew = hardState.term !== this.persisted.term || hardState.vote !== this.persisted.vote;
    this.send(messages.filter(isEarly));
    if (committedEntries.length > 0) void this.apply(committedEntries);
    // A new commit index alone needs no sync: after a restart, the store learns it from its leader.
    if (entries.length > 0 || isNew) await this.host.persist(ready);
    this.persisted = hardState;
    this.send(messages.filter((message) => !isEarly(message)));
  }

  private send(messages: readonly Message[]): void {
    for (const message of messages) this.host.send(message);
  }

  /** Runs beside the next syncs. Then there is room for more commands. */
  private async apply(entries: Ready['committedEntries']): Promise<void> {
    await this.host.apply(entries);
    this.wake();
  }
}
