/** The proposer of one ballot. It adopts the best log of a majority, and then extends it. */
import type { Node, Result } from '#kit/design/replicated-store';
import type { Disk } from './disk';
import type { Log } from './log';
import { endOf, majorityOf, type Command, type Message, type MessageOf } from './messages';

/** A command that waits for its result. `via` is its client, or the server that has relayed it. */
interface Waiting {
  readonly command: Command;
  readonly via: number;
}

export class Leader {
  private readonly promises = new Map<number, MessageOf<'promise'>>();
  /** The length of the adopted log. Undefined during the prepare phase. */
  private adoptedLength: number | undefined;
  /** Per server: how much of the log it has on disk, and the latest probe that it has confirmed. */
  private readonly lengths = new Map<number, number>();
  private readonly probes = new Map<number, number>();
  private probe = 0;
  private readonly updates = new Map<number, Waiting>();
  private reads: (Waiting & { readonly probe: number })[] = [];
  private isRetired = false;

  constructor(
    private readonly node: Node<Message>,
    private readonly disk: Disk,
    private readonly log: Log,
    private readonly ballot: number,
  ) {}

  retire(): void {
    this.isRetired = true;
  }

  /** Repeats what may have been lost. */
  tick(): void {
    if (this.adoptedLength !== undefined) return this.replicate(this.log.length);
    const prepare: Message = { type: 'prepare', ballot: this.ballot, decided: this.log.decided };
    // The ballot is on disk before it is used, so it is never used again after a crash.
    this.disk.whenSynced(() => this.broadcast(prepare));
  }

  onPromise(from: number, promise: MessageOf<'promise'>): void {
    if (promise.ballot !== this.ballot || this.adoptedLength !== undefined) return;
    this.promises.set(from, promise);
    if (this.promises.size + 1 < majorityOf(this.node.servers)) return;

    let best = { acceptedBallot: this.log.acceptedBallot, tail: this.log.tailFrom(this.log.decided) };
    for (const other of this.promises.values()) {
      const order = other.acceptedBallot - best.acceptedBallot || endOf(other.tail) - endOf(best.tail);
      if (order > 0) best = other;
    }
    this.log.adopt(this.ballot, best.tail);
    this.adoptedLength = this.log.length;
    this.replicate(this.log.length);
    this.acceptLocally();
  }

  onBehind(from: number, { ballot, start }: MessageOf<'behind'>): void {
    if (ballot !== this.ballot || this.adoptedLength === undefined) return;
    this.node.send(from, { type: 'sync', ballot, tail: this.log.tailFrom(start) });
  }

  onAccepted(from: number, { ballot, length, probe }: MessageOf<'accepted'>): void {
    if (ballot !== this.ballot || this.isRetired) return;
    this.lengths.set(from, Math.max(length, this.lengths.get(from) ?? 0));
    this.probes.set(from, Math.max(probe, this.probes.get(from) ?? 0));
    this.log.decide(this.reachedByMajority(this.lengths));
    this.answerUpdates();
    this.answerReads();
  }

  onRequest(via: number, command: Command): void {
    if (this.adoptedLength === undefined) return;
    if (command.operation.kind === 'get') {
      // A majority must confirm the ballot after the read has arrived.
      this.reads.push({ command, via, probe: ++this.probe });
      this.probes.set(this.node.id, this.probe);
      return this.replicate(this.log.length);
    }
    const executed = this.log.store.sessionOf(command.client).sequence;
    const latest = Math.max(executed, this.updates.get(command.client)?.command.sequence ?? 0);
    if (command.sequence < latest) return;
    this.updates.set(command.client, { command, via });
    if (command.sequence === latest) return this.answerUpdates();
    this.log.append(command);
    this.replicate(this.log.length - 1);
    this.acceptLocally();
  }

  private replicate(start: number): void {
    const { ballot, probe, log } = this;
    this.broadcast({ type: 'accept', ballot, tail: log.tailFrom(start), decided: log.decided, probe });
  }

  /** The leader writes while the followers do. Like them, it counts once its write is synced. */
  private acceptLocally(): void {
    const accepted: Message = { type: 'accepted', ballot: this.ballot, length: this.log.length, probe: 0 };
    this.disk.whenSynced(() => this.onAccepted(this.node.id, accepted));
  }

  private answerUpdates(): void {
    for (const [client, waiting] of this.updates) {
      const session = this.log.store.sessionOf(client);
      if (session.sequence < waiting.command.sequence) continue;
      this.updates.delete(client);
      if (session.sequence === waiting.command.sequence) this.reply(waiting, session.result);
    }
  }

  private answerReads(): void {
    // An earlier leader may have answered any command of the adopted log.
    if (this.adoptedLength === undefined || this.log.decided < this.adoptedLength) return;
    const confirmed = this.reachedByMajority(this.probes);
    for (const read of this.reads) {
      if (read.probe <= confirmed) this.reply(read, this.log.store.read(read.command.operation.key));
    }
    this.reads = this.reads.filter((read) => read.probe > confirmed);
  }

  private reachedByMajority(numbers: ReadonlyMap<number, number>): number {
    return [...numbers.values()].sort((a, b) => b - a)[majorityOf(this.node.servers) - 1] ?? 0;
  }

  private reply({ command, via }: Waiting, result: Result): void {
    this.node.send(via, { type: 'reply', client: command.client, sequence: command.sequence, result });
  }

  private broadcast(message: Message): void {
    for (const server of this.node.servers) if (server !== this.node.id) this.node.send(server, message);
  }
}
