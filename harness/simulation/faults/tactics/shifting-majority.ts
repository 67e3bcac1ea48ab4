import { type Address, actorName } from '#harness/simulation/address';
import type { Direction } from '#harness/simulation/faults/conditions';
import { WAIT_KINDS, type WaitKind } from '#harness/simulation/held-waits';
import { quantity } from '#kit/quantity';

import { type MajorityStep, type StoreSet, drawSteps } from './majority-steps';
import type { Observation, TacticPlayer } from './player';
import { StepProgress } from './step-progress';
import { type TacticData, tactic } from './tactic';

/**
 * A random walk through the situations in which consensus depends on a single store. At each step, only a bare majority
 * is connected. The step ends at some phase of the protocol, and the next majority shares one store with this one, the
 * **pivot**. All that was promised or decided must now pass through the pivot, which may restart just then. The other
 * stores, the **outsiders**, keep their roles, some clients and their waits, and later come back.
 *
 * The walk follows no script. It counts messages, writes and operations, so it fits any timeouts.
 */
export interface ShiftingMajorityFault extends TacticData {
  readonly kind: 'shifting majority';
  readonly steps: readonly MajorityStep[];
}

/** Ghosts at outsiders cause no further messages, so there can be more of them. */
const GHOSTS_PER_MILLE = { nobody: 0, pivot: 80, outsiders: 150, all: 40 };
const SLOWDOWN = 15;
const LOSSY = [
  { kind: 'loss', from: 'any', to: 'any', perMille: 100 },
  { kind: 'reordering', from: 'any', to: 'any', perMille: 250, extraMs: 40 },
] as const;
const DUPLICATES_PER_MILLE = 400;

export const shiftingMajority = tactic<ShiftingMajorityFault>({
  kind: 'shifting majority',
  countMax: 12,
  usesGhosts: true,
  draw: (draw) => ({ kind: 'shifting majority', atMs: draw.atMs(), steps: drawSteps(draw) }),
  describe: ({ steps }) => `only a bare majority is connected, and it changes ${quantity(steps.length, 'time')}`,
  async play({ steps }, player) {
    if ((await player.answers(3)) === undefined) return;
    const serving = player.busiest(player.storesExcept());
    const walk = new MajorityWalk(player, serving);
    let last: StepEnd | undefined = { actor: serving };
    for (const step of steps) {
      if (last === undefined) return;
      walk.begin(step, last);
      last = await walk.finish(step);
    }
    // The last majority serves a little longer, unless it waits for a held write.
    if (last?.losesWrite !== true) await walk.finish({ until: 'update', count: 1, delayMs: 0 });
  },
});

interface StepEnd extends Pick<Observation, 'actor' | 'other'> {
  /** Whether the actor has a write that must not complete. */
  readonly losesWrite?: boolean;
}

class MajorityWalk {
  private readonly stores: readonly Address[];
  private majority: readonly Address[];
  private pivot: Address | undefined;
  /** The stores that the pivot does not reach in this step. */
  private unreachable: readonly Address[] = [];
  /** The functions that end the moves of this step, the delays of the last two steps, and the holds. */
  private moves: (() => void)[] = [];
  private readonly delays: (() => void)[][] = [];
  private readonly holds = new Map<Address, () => void>();

  constructor(
    private readonly player: TacticPlayer,
    private readonly serving: Address,
  ) {
    this.stores = player.storesExcept();
    this.majority = [serving, ...player.storesExcept(serving).slice(0, this.stores.length >> 1)];
  }

  begin(step: MajorityStep, last: StepEnd): void {
    const { player, stores } = this;
    const pivot = (this.pivot = this.nextPivot(step, last));
    this.majority = this.nextMajority(step, pivot);
    const outsiders = player.storesExcept(...this.majority);
    const sets: Record<StoreSet, readonly Address[]> = { nobody: [], pivot: [pivot], outsiders, all: stores };

    for (const store of new Set([...(last.losesWrite === true ? [pivot] : []), ...sets[step.restarts]]))
      player.crash(store, 1, 'only its disk remains');
    this.delay(step.delaysOutsiders ? outsiders : []);
    const oldMoves = this.moves;
    this.moves = [];
    this.separate(step, pivot, outsiders);
    // The old moves end after that, so that the messages that they have held meet the new borders.
    for (const end of oldMoves) end();
    this.sendGhosts(step.ghosts, sets[step.ghosts]);
    for (const store of sets[step.slowDisks])
      this.start({ kind: 'slow disk', store, factor: SLOWDOWN }, 'much can happen during a sync');
    this.duplicate(step, outsiders);
    if (step.isLossy) for (const move of LOSSY) this.start(move, 'messages may come with gaps');
    this.holdWaits(step, outsiders);
  }

  /** Waits for the end of the step. Returns `undefined` if the stores have fallen silent. */
  async finish(step: Pick<MajorityStep, 'until' | 'count' | 'delayMs'>): Promise<StepEnd | undefined> {
    const { player } = this;
    const progress = new StepProgress(step, this.unreachable);
    let [last, isOver]: [Observation | undefined, boolean] = [undefined, false];
    // Each operation renews the player's patience.
    do last = await player.next((event) => (isOver = progress.add(event)) || event.kind === 'answer');
    while (last !== undefined && !isOver);
    if (step.until === 'linger') await player.sleep(step.delayMs);
    if (last?.kind === 'answer') return { actor: player.busiest(this.majority) };
    if (last?.kind !== 'write') return last;
    this.moves.push(this.hold(last.actor, 'disk write', 'nothing may rely on it yet'));
    await player.next(({ kind, isUpdate }) => kind === 'answer' && isUpdate === true, step.delayMs);
    return { actor: last.actor, losesWrite: true };
  }

  private nextPivot({ pivot, choice }: MajorityStep, { actor, other, losesWrite }: StepEnd): Address {
    if (losesWrite === true || pivot === 'actor') return actor;
    if (pivot === 'same') return this.pivot ?? actor;
    const peers = this.majority.filter((id) => id !== actor);
    if (pivot === 'bystander') return peers.find((id) => id !== this.serving) ?? this.serving;
    return other ?? peers[choice % peers.length]!;
  }

  private nextMajority({ shape, choice }: MajorityStep, pivot: Address): Address[] {
    const others = this.player.storesExcept(pivot);
    const rotated = others.map((_, i) => others[(i + (choice >> 2)) % others.length]!);
    const isNew = (id: Address): number => Number(shape === 'swap' && !this.majority.includes(id));
    const preferred = rotated.sort((left, right) => isNew(right) - isNew(left));
    return [pivot, ...preferred.slice(0, this.stores.length >> 1)].sort((left, right) => left - right);
  }

  private separate({ shape, border, writers, choice }: MajorityStep, pivot: Address, outsiders: Address[]): void {
    const { majority, player } = this;
    this.unreachable = shape === 'whole' || shape === 'bridge' ? [] : outsiders;
    if (shape === 'whole') return;
    const from = shape === 'bridge' ? majority.filter((id) => id !== pivot) : majority;
    this.start({ kind: 'partition', side: outsiders, from, border }, `everything depends on ${actorName(pivot)}`);
    if (writers === 'free') return;
    // A retry on the other side would repeat a lost update, and so hide the loss.
    const stays = writers === 'split' ? player.writers[(choice >> 4) % player.writers.length] : undefined;
    const outside = writers === 'majority' ? [] : player.writers.filter((client) => client !== stays);
    const inside = player.writers.filter((client) => !outside.includes(client));
    const keep = (side: Address[], stores: readonly Address[]): void => {
      if (side.length > 0) this.start({ kind: 'partition', side, from: stores, border: 'loss' }, 'writers take sides');
    };
    keep(inside, outsiders);
    keep(outside, majority);
  }

  /** Delivers what was delayed two steps ago, and delays the messages among `stores`. */
  private delay(stores: readonly Address[]): void {
    const stalls = linksAmong(stores).map((link) => this.player.start({ kind: 'clog', ...link }, 'it must come late'));
    if (this.delays.push(stalls) > 2) for (const end of this.delays.shift()!) end();
  }

  private sendGhosts(set: StoreSet, stores: readonly Address[]): void {
    const ghosts = {
      kind: 'ghosts',
      from: 'any',
      perMille: GHOSTS_PER_MILLE[set],
      areOlder: set !== 'all',
    } as const;
    for (const to of set === 'all' ? (['any'] as const) : stores)
      this.start({ ...ghosts, to }, 'old messages must do no harm');
    for (const store of stores) this.player.sendGhosts(store);
  }

  private duplicate({ duplicates }: MajorityStep, outsiders: readonly Address[]): void {
    const start = (direction: Direction, perMille: number): void =>
      this.start({ kind: 'duplication', ...direction, perMille }, 'a copy must not count');
    if (duplicates === 'all') start({ from: 'any', to: 'any' }, DUPLICATES_PER_MILLE);
    if (duplicates === 'outsiders') for (const link of linksAmong(outsiders)) start(link, 1_000);
  }

  private holdWaits({ holds, delayMs }: MajorityStep, outsiders: readonly Address[]): void {
    for (const store of this.majority) {
      const release = this.holds.get(store);
      if (release !== undefined) void this.player.sleep(delayMs).then(release);
      this.holds.delete(store);
    }
    if (holds === 'nothing') return;
    for (const store of outsiders)
      if (!this.holds.has(store)) this.holds.set(store, this.hold(store, holds, 'it will end in another situation'));
  }

  private hold(store: Address, wait: WaitKind, reason: string): () => void {
    return this.player.start({ kind: 'hold', store, wait: WAIT_KINDS.indexOf(wait), nthName: 1 }, reason);
  }

  private start(...move: Parameters<TacticPlayer['start']>): void {
    this.moves.push(this.player.start(...move));
  }
}

function linksAmong(stores: readonly Address[]): Direction[] {
  return stores.flatMap((from) => stores.filter((to) => to !== from).map((to) => ({ from, to })));
}
