/**
 * Zab (Junqueira, Reed and Serafini, 2011), with a lease (Gray and Cheriton, 1989) under which the leader answers reads
 * alone. This file decides which role a server has, and whom it supports.
 */
import type { Node } from '#kit/design/replicated-store';
import type { Engine } from '#kit/engine';
import { Candidate } from './candidate';
import { Follower } from './follower';
import { Leader } from './leader';
import { LEASE_MS, type Message, type MessageOf, PING_MS } from './messages';
import { Store } from './store';

export async function startServer(node: Node<Message>, engine: Engine): Promise<void> {
  const store = new Store(engine);
  await store.load();
  const server = new Server(node, store);
  store.onDurable = () => server.onDurable();
  node.onMessage((from, message) => server.receive(from, message));
  node.onDescribe(() => ({ role: server.role?.constructor.name, accepted: store.acceptedEpoch, ...store.durable }));
  server.tick();
}

class Server {
  role: Candidate | Leader | Follower | undefined;
  /** Until then, a leader may rely on this server to support no candidate. */
  private boundUntil: number;
  private campaignAt = 0;
  private lastPing: MessageOf<'ping'> | undefined;
  /** The last promise, so that it can be repeated. After a crash, the server refuses that epoch to everybody. */
  private promise: { epoch: number; candidate: number } | undefined;

  constructor(
    private readonly node: Node<Message>,
    private readonly store: Store,
  ) {
    // The server may have granted a lease just before it crashed.
    this.boundUntil = node.runtime.now() + LEASE_MS;
    this.postponeCampaign();
  }

  tick(): void {
    const { runtime } = this.node;
    runtime.setTimer(PING_MS, () => this.tick());
    // A leader that can send but not receive would keep its followers bound forever.
    if (this.role instanceof Leader && this.role.hasLostMajority()) this.resign();
    if (this.role instanceof Leader) return this.role.ping();
    if (runtime.now() >= this.campaignAt && this.isFree()) {
      this.role = new Candidate(this.node, this.store);
      this.postponeCampaign();
    }
    if (this.role instanceof Candidate) this.role.ask();
  }

  onDurable(): void {
    if (this.role instanceof Leader) this.role.onAck(this.node.id, this.store.durable);
    if (this.role instanceof Follower) this.role.acknowledge();
  }

  receive(from: number, message: Message): void {
    const { node, role } = this;
    const leader = role instanceof Leader ? role : undefined;
    switch (message.type) {
      case 'request':
        if (role instanceof Follower && from === message.client) node.send(role.leader, message);
        return leader?.onRequest(from, message);
      case 'response':
        return node.send(message.client, message);
      case 'probe':
        return this.onProbe(from);
      case 'follower-info':
        return role instanceof Candidate ? role.onFollowerInfo(from, message.epoch) : undefined;
      case 'new-epoch':
        return this.onNewEpoch(from, message.epoch);
      case 'ack-epoch':
        return this.onAckEpoch(from, message);
      case 'refuse':
        return this.onRefuse(message.epoch);
      case 'ack':
        return leader?.onAck(from, message.durable);
      case 'pong':
        return leader?.onPong(from, message);
      case 'ping':
        return this.onPing(from, message);
      default:
        if (role instanceof Follower && role.epoch === message.epoch) role.receive(message);
    }
  }

  private isFree(): boolean {
    return !(this.role instanceof Leader) && this.node.runtime.now() >= this.boundUntil;
  }

  private postponeCampaign(): void {
    this.campaignAt = this.node.runtime.now() + LEASE_MS + this.node.runtime.random(LEASE_MS);
  }

  private resign(): void {
    this.role = undefined;
    this.postponeCampaign();
  }

  private onProbe(from: number): void {
    if (this.isFree()) this.node.send(from, { type: 'follower-info', epoch: this.store.acceptedEpoch });
  }

  /** Promises each epoch to one candidate at most, so an epoch has one leader at most. */
  private onNewEpoch(from: number, epoch: number): void {
    if (!this.isFree()) return;
    if (epoch > this.store.acceptedEpoch) {
      this.store.acceptEpoch(epoch);
      this.promise = { epoch, candidate: from };
      this.resign();
    }
    if (this.promise?.epoch !== epoch || this.promise.candidate !== from) return;
    const snapshot = this.store.snapshot();
    void this.store.synced().then(() => this.node.send(from, { type: 'ack-epoch', epoch, snapshot }));
  }

  private onAckEpoch(from: number, message: MessageOf<'ack-epoch'>): void {
    const first = this.role instanceof Candidate ? this.role.onAckEpoch(from, message) : undefined;
    if (first === undefined) return;
    this.store.install(first);
    this.role = new Leader(this.node, this.store);
    this.role.ping();
  }

  /** A server has accepted a later epoch. It can join only after a new election. */
  private onRefuse(epoch: number): void {
    if (!(this.role instanceof Leader) || epoch <= this.store.acceptedEpoch) return;
    this.store.acceptEpoch(epoch);
    this.resign();
  }

  private onPing(from: number, ping: MessageOf<'ping'>): void {
    const { node, store } = this;
    if (ping.epoch < store.acceptedEpoch) return node.send(from, { type: 'refuse', epoch: store.acceptedEpoch });
    // A ping that was overtaken is no sign of life.
    if (ping.epoch === this.lastPing?.epoch && ping.sentAt <= this.lastPing.sentAt) return;
    this.lastPing = ping;
    store.acceptEpoch(ping.epoch);
    if (!(this.role instanceof Follower) || this.role.epoch !== ping.epoch)
      this.role = new Follower(node, store, from, ping.epoch);
    this.boundUntil = node.runtime.now() + LEASE_MS;
    this.postponeCampaign();
    this.role.receive(ping);
  }
}
