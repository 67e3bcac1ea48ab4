import type { Node, Result } from '#kit/design/replicated-store';

import type { Command, Decree, Message, MessageOf, Send, Vote } from './messages';
import type { PaxosSlots } from './slots';

/** How far the leader proposes ahead of what it has applied. */
const PROPOSALS_MAX = 32;

interface Proposal {
  readonly decree: Decree;
  readonly voters: Set<number>;
  readonly sentAt: number;
}

interface Read {
  readonly command: Command;
  /** The client, or the server that has forwarded its request. */
  readonly via: number;
  /** The last slot that was proposed before the read arrived, and the first round of pings after it. */
  readonly slot: number;
  readonly round: number;
}

/** The work of a leader in one ballot. A get takes no slot: the leader confirms its ballot with a round of pings. */
export class BallotLeader {
  private readonly majority: number;
  private readonly proposals = new Map<number, Proposal>();
  /** Per client: its last update that has a slot, and who gets the result. */
  private readonly updates = new Map<number, { readonly sequence: number; via: number }>();
  private readonly reads = new Map<number, Read>();
  /** Per server: the latest round that it has answered, and when it was last heard. */
  private readonly rounds = new Map<number, number>();
  private readonly heardAt = new Map<number, number>();
  private nextSlot: number;
  private round = 0;

  /** @param promises the votes of a majority, by server */
  constructor(
    private readonly node: Node<Message>,
    private readonly send: Send,
    private readonly slots: PaxosSlots,
    readonly ballot: number,
    promises: ReadonlyMap<number, readonly Vote[]>,
  ) {
    this.majority = (node.servers.length >> 1) + 1;
    this.nextSlot = slots.applied + 1;
    for (const server of promises.keys()) this.heardAt.set(server, node.runtime.now());
    const newest = new Map<number, Vote>();
    for (const vote of [...promises.values()].flat())
      if (vote.ballot > (newest.get(vote.slot)?.ballot ?? -1)) newest.set(vote.slot, vote);
    slots.chosen.clear();
    const lastSlot = Math.max(0, ...newest.keys());
    while (this.nextSlot <= lastSlot) this.propose(newest.get(this.nextSlot)?.decree ?? null);
    this.ping();
  }

  hasHeardMajoritySince(time: number): boolean {
    return [...this.heardAt.values()].filter((at) => at > time).length >= this.majority;
  }

  /** Sends a heartbeat, and repeats the proposals that were made until `time`. */
  repeat(time: number): void {
    this.ping();
    for (const [slot, proposal] of this.proposals) if (proposal.sentAt <= time) this.sendAccepts(slot, proposal);
  }

  serve(command: Command, via: number): void {
    if (command.operation.kind === 'get') this.startRead(command, via);
    else this.startUpdate(command, via);
  }

  handleAccepted(from: number, { slot }: MessageOf<'accepted'>): void {
    const proposal = this.proposals.get(slot);
    if (proposal === undefined) return;
    proposal.voters.add(from);
    if (proposal.voters.size < this.majority) return;
    this.proposals.delete(slot);
    this.slots.learnDecrees(slot, [proposal.decree], (command) => this.answerUpdate(command));
    this.answerReads();
  }

  handlePong(from: number, { round, applied, isBehind }: MessageOf<'pong'>): void {
    this.heardAt.set(from, this.node.runtime.now());
    this.rounds.set(from, Math.max(this.rounds.get(from) ?? 0, round));
    if (isBehind && applied < this.slots.applied) this.send(from, this.slots.catchUp(applied));
    this.answerReads();
  }

  private startRead(command: Command, via: number): void {
    if ((this.reads.get(command.client)?.command.sequence ?? 0) > command.sequence) return;
    this.reads.set(command.client, { command, via, slot: this.nextSlot - 1, round: this.round + 1 });
    this.ping();
  }

  private startUpdate(command: Command, via: number): void {
    const { client, sequence } = command;
    const session = this.slots.sessions.get(client);
    if (session?.sequence === sequence) this.reply(via, command, session.result);
    if (session !== undefined && session.sequence >= sequence) return;
    const update = this.updates.get(client);
    if (update?.sequence === sequence) update.via = via;
    if ((update?.sequence ?? 0) >= sequence || this.nextSlot > this.slots.applied + PROPOSALS_MAX) return;
    this.updates.set(client, { sequence, via });
    this.propose(command);
  }

  private propose(decree: Decree): void {
    const slot = this.nextSlot++;
    const proposal = { decree, voters: new Set<number>(), sentAt: this.node.runtime.now() };
    this.proposals.set(slot, proposal);
    this.sendAccepts(slot, proposal);
  }

  private sendAccepts(slot: number, { decree, voters }: Proposal): void {
    const accept: Message = { type: 'accept', ballot: this.ballot, slot, decree, applied: this.slots.applied };
    for (const server of this.node.servers) if (!voters.has(server)) this.send(server, accept);
  }

  private ping(): void {
    const ping: Message = { type: 'ping', ballot: this.ballot, round: ++this.round, applied: this.slots.applied };
    for (const server of this.node.servers) this.send(server, ping);
  }

  private answerUpdate(command: Command): void {
    const update = this.updates.get(command.client);
    const session = this.slots.sessions.get(command.client);
    if (update?.sequence === command.sequence && session?.sequence === command.sequence)
      this.reply(update.via, command, session.result);
  }

  private answerReads(): void {
    const confirmedRound = [...this.rounds.values()].sort((left, right) => right - left)[this.majority - 1] ?? 0;
    for (const [client, { command, via, slot, round }] of this.reads) {
      if (round > confirmedRound || slot > this.slots.applied) continue;
      this.reads.delete(client);
      this.reply(via, command, this.slots.data.get(command.operation.key) ?? null);
    }
  }

  private reply(via: number, { client, sequence }: Command, result: Result): void {
    this.send(via, { type: 'reply', client, sequence, result, leader: this.node.id });
  }
}
