import type { CommandTimes } from '#harness/scenario/replicator/figures';
import type { Reading } from '#harness/scenario/replicator/key-value-machine';
import type { KeyValue } from '#kit/engine';
import type { Entry } from '#kit/wire/raft';
import type { Request } from '#kit/wire/raft-command';

/**
 * The answer to a command: either the key-value pairs that it has read, or the id of the leader to which the client
 * should resend it (0 if no leader is known).
 */
export type CommandAnswer = { readonly entries: readonly KeyValue[] } | { readonly leader: number };

export interface QueuedCommand {
  readonly request: Request;
  readonly reading: Reading;
  readonly times: CommandTimes;
  readonly answer: (answer: CommandAnswer) => void;
}

interface Proposal {
  readonly index: number;
  readonly term: number;
  readonly commands: readonly QueuedCommand[];
}

/** The unanswered commands that clients have sent to one store, both queued and already proposed. */
export class CommandQueue {
  private waitingCommands: QueuedCommand[] = [];
  private proposals: Proposal[] = [];

  get waiting(): number {
    return this.waitingCommands.length;
  }

  get pending(): number {
    return this.proposals.reduce((count, { commands }) => count + commands.length, 0);
  }

  add(command: QueuedCommand): void {
    this.waitingCommands.push(command);
  }

  /** Takes the oldest waiting commands, at most `count`. */
  take(count: number): readonly QueuedCommand[] {
    return this.waitingCommands.splice(0, count);
  }

  proposed(proposal: Proposal): void {
    this.proposals.push(proposal);
  }

  /** Refuses all queued commands and redirects their clients to `leader`. Called if this store is not the leader. */
  refuseWaiting(leader: number): void {
    for (const { answer } of this.take(Infinity)) answer({ leader });
  }

  /** Notes for each proposal when its entry was committed. */
  noteCommitted(commit: number, now: number): void {
    for (const { index, commands } of this.proposals)
      if (index <= commit) for (const { times } of commands) times.committed ??= now;
  }

  /**
   * Resolves proposals when an entry is applied. A proposal is resolved if its index is at most the entry's index, or
   * its term is older than the entry's term. Such a proposal is either this very entry, or has been overwritten
   * permanently.
   * @returns the commands in this entry
   */
  decide({ index, term }: Entry, leader: number): readonly QueuedCommand[] {
    const waiting: Proposal[] = [];
    let applied: Proposal | undefined;
    for (const proposal of this.proposals) {
      if (proposal.index === index && proposal.term === term) applied = proposal;
      else if (proposal.index > index && proposal.term >= term) waiting.push(proposal);
      else for (const { answer } of proposal.commands) answer({ leader });
    }
    this.proposals = waiting;
    return applied?.commands ?? [];
  }
}
