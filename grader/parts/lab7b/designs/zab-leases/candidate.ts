/**
 * One attempt to become the leader: the discovery of Zab. The candidate changes no epoch until a majority has answered
 * its probe, so a server with bad links disturbs nobody.
 */
import type { Node } from '#kit/design/replicated-store';
import { broadcast, majority } from './group';
import { isLater, type Message, type MessageOf, type Snapshot } from './messages';
import type { Store } from './store';

export class Candidate {
  private epoch: number | undefined;
  private readonly acceptedEpochs = new Map<number, number>();
  private readonly promises = new Map<number, Snapshot>();

  constructor(
    private readonly node: Node<Message>,
    private readonly store: Store,
  ) {}

  /** Sends the question of the current step, for the first time or again. */
  ask(): void {
    const { node, epoch } = this;
    if (epoch === undefined) broadcast(node, { type: 'probe' });
    else void this.store.synced().then(() => broadcast(node, { type: 'new-epoch', epoch }));
  }

  onFollowerInfo(from: number, acceptedEpoch: number): void {
    if (this.epoch !== undefined) return;
    this.acceptedEpochs.set(from, acceptedEpoch);
    if (this.acceptedEpochs.size + 1 < majority(this.node)) return;
    this.epoch = Math.max(this.store.acceptedEpoch, ...this.acceptedEpochs.values()) + 1;
    this.store.acceptEpoch(this.epoch);
    this.ask();
  }

  /** Returns the state with which the epoch begins, once a majority has promised: the latest of their states. */
  onAckEpoch(from: number, { epoch, snapshot }: MessageOf<'ack-epoch'>): Snapshot | undefined {
    if (epoch !== this.epoch) return undefined;
    this.promises.set(from, snapshot);
    if (this.promises.size + 1 < majority(this.node)) return undefined;
    let latest = this.store.snapshot();
    for (const promise of this.promises.values()) if (isLater(promise.zxid, latest.zxid)) latest = promise;
    return { ...latest, zxid: { epoch, counter: 0 } };
  }
}
