/** Real stores in memory, under a random workload that leaves uncommitted entries and stale peers on their disks. */
import type { CommandAnswer } from '#cluster/services/command-answer';
import type { Peer } from '#cluster/store/peer';
import { changePeer, headerOf, putOf, splitOf } from '#cluster/store/testing/driven-cluster';
import { sampleRegion } from '#cluster/store/testing/sample-region';
import { StoreCluster } from '#cluster/store/testing/store-cluster';
import type { RandomIntegers } from '#harness/checkers/linearizability/testing/random-integers';
import { bytesOf, textOf } from '#kit/bytes';
import type { EngineSnapshot } from '#kit/engine';
import { adminCommand, readCommand } from '#kit/store/command';
import { peerOnStore } from '#kit/store/region';
import { isLearner } from '#kit/store/roles';
import type { Region } from '#kit/wire/meta';
import { ConfChangeType, MessageType } from '#kit/wire/raft';
import { AdminCmdType, type AdminRequest, type RaftCmdRequest } from '#kit/wire/raft-command';

export const KEYS = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];

/** A put. Its value is its position among all puts, so a later put has a greater value. */
export interface Put {
  readonly key: string;
  readonly value: number;
  isAcknowledged: boolean;
}

/** Reads a key, and closes the reader. @returns 0 if the key has no value */
export async function valueIn(reader: EngineSnapshot, key: string): Promise<number> {
  const bytes = await reader.get('default', bytesOf(key)).finally(() => reader.close());
  return bytes === undefined ? 0 : Number(textOf(bytes));
}

export class RandomStores {
  readonly puts: Put[] = [];
  private lastId = 100;

  private constructor(
    readonly cluster: StoreCluster,
    readonly ids: readonly number[],
    private readonly random: RandomIntegers,
  ) {}

  static async started(random: RandomIntegers, count: number, replicas: number): Promise<RandomStores> {
    const ids = Array.from({ length: count }, (_, i) => i + 1);
    const peers = ids.slice(0, replicas).map((storeId) => ({ id: storeId, storeId }));
    const logEntriesLimit = random.pick([4, 10, 1_000]);
    const cluster = await StoreCluster.started(count, {
      regions: [sampleRegion({ peers })],
      jointConsensus: true,
      preVote: random.chance(50),
      profile: random.pick(['course', 'production'] as const),
      logEntriesLimit,
      logEntriesThreshold: logEntriesLimit,
    });
    await cluster.elect(1);
    return new RandomStores(cluster, ids, random);
  }

  /**
   * Changes the network, and lets the clients and the scheduler work in it. They use only a few keys, so that their
   * commands meet in one region.
   */
  async episode(): Promise<void> {
    const { random, cluster } = this;
    const first = random.below(KEYS.length - 2);
    const keys = KEYS.slice(first, first + 3);
    this.changeNetwork(this.leadersOf(keys[0]!, this.ids));
    if (random.chance(15)) await cluster.restart(random.pick(this.ids));
    for (let steps = random.pick([2, 5, 12, 25]); steps > 0; steps--) {
      this.step(random.pick(keys));
      await (random.chance(50) ? cluster.tick() : cluster.settle());
    }
  }

  private step(key: string): void {
    const { random } = this;
    // A leader that was deposed without knowing it gets commands, too. They stay in its log.
    const leader = random.pick(this.leadersOf(key, this.ids)) as Peer | undefined;
    const roll = random.below(100);
    if (roll < 25 || leader === undefined) this.peerOf(key, random.pick(this.ids))?.raft.campaign();
    else if (roll < 40) void this.send(leader, this.split(leader.region, key));
    else if (roll < 55) void this.send(leader, adminCommand(headerOf(leader.region), this.change(leader.region)));
    else this.put(leader, key);
  }

  /** Lets time pass on these stores. All others are stopped. */
  async run(running: ReadonlySet<number>, ticks: number): Promise<void> {
    this.cluster.passes = ({ fromPeer, toPeer }) => running.has(fromPeer!.storeId) && running.has(toPeer!.storeId);
    for (let i = 0; i < ticks; i++) {
      // Clocks differ a little, or two candidates could campaign at the same moments forever.
      const ticking = [...running].filter(() => this.random.chance(90));
      await (ticking.length > 0 ? this.cluster.tick(...ticking) : this.cluster.settle());
    }
  }

  /** Reads a key through Raft. @returns `undefined` if these stores do not serve it now */
  async read(key: string, running: ReadonlySet<number>): Promise<number | undefined> {
    let answer: CommandAnswer | undefined;
    for (const leader of this.leadersOf(key, [...running]))
      void this.send(leader, readCommand(headerOf(leader.region))).then((one) => one?.reader && (answer = one));
    await this.run(running, 2);
    return answer && valueIn(answer.reader!, key);
  }

  private peerOf(key: string, storeId: number): Peer | undefined {
    return this.cluster.peer(storeId, this.cluster.store(storeId).regionOf(bytesOf(key)));
  }

  private leadersOf(key: string, stores: readonly number[]): Peer[] {
    return stores.flatMap((id) => this.peerOf(key, id) ?? []).filter((peer) => peer.status().role === 'leader');
  }

  /** @returns `undefined` if the outcome is unknown, because the store has stopped */
  private send(leader: Peer, command: RaftCmdRequest): Promise<CommandAnswer | undefined> {
    return this.cluster
      .store(leader.self.storeId)
      .execute(command)
      .catch(() => undefined);
  }

  private put(leader: Peer, key: string): void {
    const put: Put = { key, value: this.puts.length + 1, isAcknowledged: false };
    this.puts.push(put);
    void this.send(leader, putOf(leader.region, key, String(put.value))).then((answer) => {
      put.isAcknowledged = answer !== undefined && answer.response.header?.error === undefined;
    });
  }

  private split(region: Region, key: string): RaftCmdRequest {
    const command = splitOf(region, key, ++this.lastId);
    command.adminRequest!.split!.newPeerIds = region.peers.map(() => ++this.lastId);
    return command;
  }

  /** A change of members: a voter or a learner is added, a peer is removed, or a learner replaces a voter. */
  private change(region: Region): AdminRequest {
    const { random } = this;
    const { AddNode, AddLearnerNode, RemoveNode } = ConfChangeType;
    const roles = (...changes: NonNullable<AdminRequest['changePeer']>[]): AdminRequest => ({
      cmdType: AdminCmdType.ChangePeerV2,
      changePeerV2: { changes },
    });
    const voters = region.peers.filter((peer) => !isLearner(peer));
    const storeId = random.pick(this.ids);
    const peer = peerOnStore(region, storeId);
    if (peer === undefined) {
      const added = { id: ++this.lastId, storeId };
      return random.chance(50) ? changePeer(AddNode, added) : roles({ changeType: AddLearnerNode, peer: added });
    }
    // The scheduler never removes the last voter. This command is refused instead.
    if (voters.length === 1 && voters[0] === peer) return changePeer(AddNode, peer);
    if (!isLearner(peer) || random.chance(30)) return changePeer(RemoveNode, peer);
    return roles({ changeType: AddNode, peer }, { changeType: AddLearnerNode, peer: random.pick(voters) });
  }

  /** Heals the network, divides it, or drops appends or their responses, so that entries stay uncommitted. */
  private changeNetwork(leaders: readonly Peer[]): void {
    const { random, cluster } = this;
    const apart = new Set(random.chance(50) ? [] : this.ids.filter(() => random.chance(25)));
    if (random.chance(60)) for (const { self } of leaders.slice(0, 1)) apart.add(self.storeId);
    const dropped = random.chance(20) ? random.pick([MessageType.MsgAppend, MessageType.MsgAppendResponse]) : undefined;
    cluster.passes = ({ fromPeer, toPeer, message }) =>
      apart.has(fromPeer!.storeId) === apart.has(toPeer!.storeId) && (!dropped || message?.msgType !== dropped);
  }
}
