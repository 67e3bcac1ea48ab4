/**
 * Ballot leader election. It only decides when to try a ballot, so safety does not depend on it. Pings are answered,
 * so a server counts as reachable only if the link works in both directions.
 */
import type { Node } from '#kit/design/replicated-store';
import { majorityOf, type Message, type MessageOf } from './messages';

/** A pong counts for so many rounds. */
const MEMORY_ROUNDS = 8;

export class Election {
  private round: number;
  private roundsToWait = 0;
  private readonly pongs = new Map<number, MessageOf<'pong'>>();

  constructor(private readonly node: Node<Message>) {
    // Pongs from before a restart will hardly ever fit.
    this.round = node.runtime.random(2 ** 30);
    this.postpone();
  }

  /** Ballots are dealt out to the servers in turn. */
  ownerOf(ballot: number): number {
    return this.node.servers[ballot % this.node.servers.length]!;
  }

  ownBallotAbove(ballot: number): number {
    let own = ballot + 1;
    while (this.ownerOf(own) !== this.node.id) own++;
    return own;
  }

  onPong(from: number, pong: MessageOf<'pong'>): void {
    const oldest = this.pongs.get(from)?.round ?? this.round - MEMORY_ROUNDS;
    if (pong.round > oldest && pong.round <= this.round) this.pongs.set(from, pong);
  }

  startRound(): void {
    this.round++;
    for (const [server, pong] of this.pongs) {
      if (pong.round <= this.round - MEMORY_ROUNDS) this.pongs.delete(server);
    }
    for (const server of this.node.servers) {
      if (server !== this.node.id) this.node.send(server, { type: 'ping', round: this.round });
    }
  }

  reachesMajority(): boolean {
    return this.pongs.size + 1 >= majorityOf(this.node.servers);
  }

  seesLeader(promised: number): boolean {
    const pong = this.pongs.get(this.ownerOf(promised));
    return pong !== undefined && pong.isLeader && pong.promised === promised;
  }

  /** Called once per round on a follower. A leader that only a neighbour sees is good enough: requests are relayed. */
  shouldCampaign(promised: number): boolean {
    const hasLeader = this.seesLeader(promised) || [...this.pongs.values()].some((pong) => pong.seesLeader);
    if (hasLeader || !this.reachesMajority()) this.postpone();
    return --this.roundsToWait <= 0;
  }

  postpone(): void {
    this.roundsToWait = 4 + this.node.runtime.random(6);
  }
}
