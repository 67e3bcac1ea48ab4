/**
 * Sequence Paxos with ballot leader election, after Ng, Haridi and Carbone, Omni-Paxos (2023). Acceptors accept whole
 * logs, so commands carry no ballot, and a log has no gaps. This file has the acceptor, and routes the messages.
 */
import type { Node } from '#kit/design/replicated-store';
import type { Engine } from '#kit/engine';
import { Disk } from './disk';
import { Election } from './election';
import { Leader } from './leader';
import { Log } from './log';
import { endOf, type Message, type MessageOf } from './messages';

const ROUND_MS = 100;

export async function startServer(node: Node<Message>, engine: Engine): Promise<void> {
  const disk = new Disk(engine);
  new Server(node, disk, new Log(disk, await disk.readAll())).start();
}

class Server {
  private readonly election: Election;
  /** Exists while this server proposes with the ballot that it has promised. */
  private leader: Leader | undefined;

  constructor(
    private readonly node: Node<Message>,
    private readonly disk: Disk,
    private readonly log: Log,
  ) {
    this.election = new Election(node);
  }

  start(): void {
    this.node.onMessage((from, message) => this.receive(from, message));
    this.node.onDescribe(() => ({ role: this.leader ? 'leader' : 'follower', ballot: this.log.promised }));
    this.tick();
  }

  private tick(): void {
    this.node.runtime.setTimer(ROUND_MS, () => this.tick());
    this.election.startRound();
    if (!this.election.reachesMajority()) this.stepDown();
    if (this.leader === undefined && this.election.shouldCampaign(this.log.promised)) {
      this.observe(this.election.ownBallotAbove(this.log.promised));
      this.leader = new Leader(this.node, this.disk, this.log, this.log.promised);
    }
    this.leader?.tick();
  }

  private receive(from: number, message: Message): void {
    switch (message.type) {
      case 'request':
        return this.onRequest(from, message);
      case 'reply':
        return this.node.send(message.client, message);
      case 'ping':
        return this.onPing(from, message);
      case 'pong':
        this.observe(message.promised);
        return this.election.onPong(from, message);
      case 'prepare':
        return this.onPrepare(from, message);
      case 'accept':
        return this.onAccept(from, message);
      case 'sync':
        return this.onSync(from, message);
      case 'promise':
        return this.leader?.onPromise(from, message);
      case 'accepted':
        return this.leader?.onAccepted(from, message);
      case 'behind':
        return this.leader?.onBehind(from, message);
    }
  }

  /** A follower relays a request once: the client may be unable to reach the leader. */
  private onRequest(from: number, request: MessageOf<'request'>): void {
    if (this.leader !== undefined) return this.leader.onRequest(from, request.command);
    const owner = this.election.ownerOf(this.log.promised);
    if (from === request.command.client && owner !== this.node.id) this.node.send(owner, request);
  }

  private onPing(from: number, { round }: MessageOf<'ping'>): void {
    const { promised } = this.log;
    const seesLeader = this.election.seesLeader(promised);
    this.node.send(from, { type: 'pong', round, promised, isLeader: this.leader !== undefined, seesLeader });
  }

  private onPrepare(from: number, { ballot, decided }: MessageOf<'prepare'>): void {
    if (!this.observe(ballot)) return;
    const { acceptedBallot } = this.log;
    this.answer(from, { type: 'promise', ballot, acceptedBallot, tail: this.log.tailFrom(decided) });
  }

  private onAccept(from: number, { ballot, tail, decided, probe }: MessageOf<'accept'>): void {
    if (!this.observe(ballot)) return;
    if (this.log.acceptedBallot !== ballot) {
      return this.answer(from, { type: 'behind', ballot, start: this.log.decided });
    }
    if (tail.start > this.log.length) return this.answer(from, { type: 'behind', ballot, start: this.log.length });
    this.log.extend(tail);
    this.log.decide(decided);
    this.answer(from, { type: 'accepted', ballot, length: this.log.length, probe });
  }

  private onSync(from: number, { ballot, tail }: MessageOf<'sync'>): void {
    if (!this.observe(ballot)) return;
    const isPrefix = this.log.acceptedBallot === ballot;
    if (isPrefix && tail.start <= this.log.length) {
      // Within a ballot, a log only grows. The message may be older than what was accepted since.
      this.log.extend(tail);
    } else if (tail.snapshot !== null || tail.start <= this.log.decided) {
      this.log.adopt(ballot, tail);
    } else {
      return;
    }
    this.answer(from, { type: 'accepted', ballot, length: endOf(tail), probe: 0 });
  }

  /** Promises `ballot` if it is new. Returns whether it is the current one. */
  private observe(ballot: number): boolean {
    if (ballot > this.log.promised) {
      this.log.promise(ballot);
      this.stepDown();
    }
    return ballot === this.log.promised;
  }

  private stepDown(): void {
    this.leader?.retire();
    this.leader = undefined;
    this.election.postpone();
  }

  /** What an acceptor says must be on its disk. */
  private answer(to: number, message: Message): void {
    this.disk.whenSynced(() => this.node.send(to, message));
  }
}
