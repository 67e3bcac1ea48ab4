/**
 * Checks the order of the writes, messages and calls of `advance` in a round. The contracts of the functions that
 * `handleReadies` calls tell the round what they do, so that each mistake is attributed to the function that made it.
 */
import type { Call, Contracts, Effect, Values } from '#grader/diagnosis/contracts/contract';
import { peekData } from '#harness/simulation/disk/peek';
import type { Engine, WriteBatch } from '#kit/engine';
import type { MemTree } from '#kit/engines/mem-tree';
import { quantity } from '#kit/quantity';
import type { Ready } from '#kit/raft/ready';
import type { Callback } from '#kit/store/callback';
import type { StorePeer } from '#kit/store/store-peer';
import type { Committed } from '#labs/lab2b/apply';
import type * as HandleReadies from '#labs/lab2b/handle-readies';

import { showPeer } from './batches';
import { WatchedFailure } from './engine-calls';
import { watchAnswers } from './proposals';
import { APPLIES_COMMITTED, APPLIES_TOGETHER, SYNCS_ONCE, TAKES_ONE_READY } from './round-clauses';
import { TakenReady, keyName } from './taken-ready';

const ROUNDS = new WeakMap<StorePeer, Round>();

/** The running round that has this peer. */
export function roundOf(peer: StorePeer): Round | undefined {
  return ROUNDS.get(peer);
}

export const HANDLE_READIES: Contracts<typeof HandleReadies> = {
  handleReadies(call, engine, [...peers]) {
    const disk = peekData(engine);
    if (disk === undefined) return;
    const round = new Round(call, engine, disk, peers);
    for (const peer of peers) ROUNDS.set(peer, round);
    const end = (): void => peers.forEach((peer) => ROUNDS.delete(peer));
    call.onReturn(end);
    call.onThrow(end);
  },
};

export class Round {
  readonly taken = new Map<StorePeer, TakenReady>();
  /** The callbacks that any function has called during the round. */
  readonly answered = new Set<Callback>();
  /** The synced writes that `handleReadies` has made itself. */
  syncedWrites = 0;
  hasSent = false;
  /** The disk with all batches that the round has begun to write. */
  disk: MemTree;
  private unsyncedInFlight = 0;
  private firstReady: Effect | undefined;
  private readonly failure: WatchedFailure;

  constructor(
    private readonly call: Call,
    engine: Engine,
    readonly diskAtStart: MemTree,
    readonly peers: readonly StorePeer[],
  ) {
    this.disk = diskAtStart;
    this.failure = new WatchedFailure(call);
    call.given(() => `It got ${quantity(peers.length, 'peer')} of store ${peers[0]?.self.storeId}.`);
    call.watch(engine, 'write', (effect, batch, { sync }) => this.onWrite(effect, batch, sync));
    for (const peer of peers) this.watchPeer(peer);
  }

  /** Whether `handleReadies` made a call, and not a function in another file that it has started. */
  hasMade({ place }: Effect): boolean {
    return place.file === this.firstReady?.place.file;
  }

  get isApplying(): boolean {
    return [...this.taken.values()].some(({ applying }) => applying === 'still running');
  }

  /**
   * A function of `apply.ts` begins to apply entries.
   * @param needsAll whether it must get the entries of all peers
   */
  onApply(applying: Call, work: readonly Committed[], needsAll: boolean): void {
    this.failure.checkNone('applies entries');
    this.failure.watch(applying);
    const workByPeer = Map.groupBy(work, ({ peer }) => peer);
    for (const [peer, taken] of this.taken) {
      const own = workByPeer.get(peer) ?? [];
      const entries = own.flatMap((each) => each.entries);
      const clause = own.length === 0 ? APPLIES_TOGETHER : APPLIES_COMMITTED;
      if (entries.length > 0 || needsAll) taken.onApply(applying, entries, clause);
    }
  }

  private watchPeer(peer: StorePeer): void {
    const { call, taken, failure } = this;
    call.watch(peer.raft, 'ready', (effect) => this.onReady(peer, effect));
    call.watch(peer, 'installSnapshot', (effect, _, batch) => {
      failure.watch(effect);
      taken.get(peer)?.onInstall(effect, batch);
    });
    call.watch(peer, 'send', (effect, message) => {
      this.hasSent = true;
      failure.checkNone('sends a message', effect);
      for (const each of taken.values()) each.checkDurable(effect, message);
      taken.get(peer)?.onSend(effect, message);
    });
    call.watch(peer.raft, 'advance', (effect, done) => {
      failure.checkNone('calls advance', effect);
      taken.get(peer)?.onAdvance(effect, done, this.unsyncedInFlight > 0);
    });
    for (const proposal of peer.proposals)
      watchAnswers(call, proposal.callback, (answer) => {
        this.answered.add(proposal.callback);
        if (!this.hasMade(answer.effect)) return;
        failure.checkNone('answers', answer.effect);
        taken.get(peer)?.onAnswer(proposal, answer);
      });
    call.onReturn(() => {
      if (taken.has(peer)) return taken.get(peer)!.checkDone(this.disk);
      call.given(() => `${showPeer(peer)} had pending work.`);
      call.expect(TAKES_ONE_READY, { readies: [1, 0] });
    });
  }

  private onReady(peer: StorePeer, effect: Effect<Ready>): void {
    if (this.taken.has(peer)) this.call.expect(TAKES_ONE_READY, { readies: [1, 'more than 1'] }, effect);
    this.firstReady ??= effect;
    effect.onReturn((ready) => {
      const taken = new TakenReady(this.call, peer, ready);
      this.taken.set(peer, taken);
      if (this.peers.length === 1) taken.describe();
    });
  }

  private onWrite(effect: Effect, batch: WriteBatch, sync: boolean): void {
    const all = [...this.taken.values()];
    const isInstalling = all.some(({ installing }) => installing === 'still running');
    const isOwn = !(isInstalling || this.isApplying) || this.hasMade(effect);
    // The contract of `installSnapshot` reports its writes.
    if (!isOwn && !this.isApplying) return;
    if (isOwn) this.failure.checkNone('writes', effect);
    this.failure.watch(effect);
    this.disk = this.disk.apply(batch);
    if (sync) {
      if (isOwn) this.countSync(effect, all, batch);
      const keys = new Set(batch.map(keyName));
      for (const taken of all) taken.onSyncedWrite(effect, this.disk, keys, isOwn);
    } else {
      this.unsyncedInFlight++;
      effect.onReturn(() => this.unsyncedInFlight--);
      for (const taken of all) taken.onUnsyncedWrite(effect, this.disk, batch);
    }
  }

  private countSync(effect: Effect, all: readonly TakenReady[], batch: WriteBatch): void {
    // A new commit index and the effects of committed entries may be in the synced batch.
    const isAllowed = all.some(
      ({ stored, ready }) =>
        stored !== 'durable' || (batch.length > 0 && (ready.hardState || ready.committedEntries.length > 0)),
    );
    const allowed = isAllowed || this.syncedWrites > 0 ? 1 : 0;
    // More writes may follow, so the total is not known yet.
    const values = (): Values => ({ 'synced writes': [allowed, `more than ${allowed}`] });
    this.call.check(++this.syncedWrites === allowed, SYNCS_ONCE, values, effect);
  }
}
