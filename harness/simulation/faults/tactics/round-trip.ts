import { type Address, actorName } from '#harness/simulation/address';
import { drawWait } from '#harness/simulation/faults/kinds/hold';
import { WAIT_KINDS, type WaitChoice, type WaitKind } from '#harness/simulation/held-waits';

import type { Observation, PendingOrder, RegionControl, TacticPlayer } from './player';
import { SETTLE_MS, type TacticData, tactic } from './tactic';

/**
 * One wait of a store that serves is held. Meanwhile the store loses its role or its regions, and gets them back. So
 * the old request finds everything as it was before, although another store has served in between (the ABA problem).
 */
export interface RoundTripFault extends TacticData, WaitChoice {
  readonly kind: 'round trip';
  /** An index into `ROUTES`. A scenario that cannot change regions in that way has elections instead. */
  readonly route: number;
  /** Whether the trip takes place only if a client's request waits, too. Many held waits block nobody. */
  readonly needsRequest: boolean;
  /** Selects the other store, and the key of a split. */
  readonly choice: number;
  /** How long each stage lasts, so that clients can queue behind the held wait, or find the other store. */
  readonly stayMs: number;
}

const ROUTES = [
  'it is isolated until another store serves, and returns to its role',
  'its leaderships are transferred to other stores, and back',
  'its regions leave it, and return',
  'its regions are split',
  'its leaderships are transferred, the regions are split, and the leaderships return',
] as const;

const DRAWN_ROUTES = [0, 1, 1, 1, 2, 2, 3, 4];

/** A held write or timer often stops all of Raft on its store, which then cannot return. So they are drawn rarely. */
const DRAWN_WAITS: readonly WaitKind[] = [...WAIT_KINDS, 'disk read', 'disk read', 'reply', 'reply', 'reply'];

/** How long the tactic waits for the wait that it holds, and for a request that this blocks. */
const CATCH_MS = 100;
/** An order is sent again after this time, and given up after `ORDERS_MAX` attempts. */
const ORDER_MS = 4 * SETTLE_MS;
const ORDERS_MAX = 4;
/** Less than an election timeout, so that a store that restarts at this interval never campaigns. */
const RESTART_MS = 400;
const RESTARTS_MAX = 6;

export const roundTrip = tactic<RoundTripFault>({
  kind: 'round trip',
  countMax: 40,
  draw: (draw) => ({
    kind: 'round trip',
    // A trip takes long, so it begins early.
    atMs: Math.floor(draw.atMs() / 4),
    ...drawWait(draw, DRAWN_WAITS),
    route: DRAWN_ROUTES[draw.parameter(2, 0, DRAWN_ROUTES.length - 1)]!,
    needsRequest: draw.parameter(4, 0, 5) > 0,
    choice: draw.parameter(3, 0, 999),
    stayMs: draw.lateness(2 * SETTLE_MS, 200),
  }),
  describe: ({ wait }) => `one ${WAIT_KINDS[wait]} of a store that serves is held, while its role leaves and returns`,
  async play(fault, player) {
    const served = await player.next(({ kind }) => kind === 'answer');
    if (served === undefined) return;
    const { wait, nthName, stayMs } = fault;
    const store = served.actor;
    const route = possibleRoute(fault, player.regions);
    const release = player.start({ kind: 'hold', store, wait, nthName }, `meanwhile ${ROUTES[route]}`);
    const held = await player.next(({ kind, actor }) => kind === 'hold' && actor === store, CATCH_MS);
    const findsWaiting = ({ kind, other = store, hasOldRequest = true }: Observation): boolean =>
      kind === 'call' && other === store && hasOldRequest;
    if (fault.needsRequest && (held === undefined || (await player.next(findsWaiting, CATCH_MS)) === undefined)) return;
    await player.sleep(stayMs);
    await new Trip(player, served, fault).take(route);
    release();
    await player.sleep(2 * SETTLE_MS);
  },
});

function possibleRoute({ route }: RoundTripFault, regions: RegionControl | undefined): number {
  if (regions === undefined || ROUTES[route] === undefined) return 0;
  return (route === 2 && !regions.movesPeers) || (route > 2 && !regions.splits) ? 1 : route;
}

class Trip {
  private readonly store: Address;
  /** The regions that travel: those that the store leads at the start, except those that have ignored an order. */
  private led: readonly number[];

  constructor(
    private readonly player: TacticPlayer,
    private readonly served: Observation,
    private readonly fault: RoundTripFault,
  ) {
    this.store = served.actor;
    this.led = player.regions?.ledBy(this.store) ?? [];
  }

  async take(route: number): Promise<void> {
    const { player, store } = this;
    const { regions } = player;
    const { choice } = this.fault;
    if (route === 0) await this.isolate();
    if (regions === undefined) return this.elect();
    if (route !== 0 && route !== 3) await this.order((id) => regions.transferFrom(id, store, choice));
    if (route === 2) await this.order((id) => regions.remove(id, store));
    if (route > 2) for (const id of this.led) regions.split(id, choice);
    if (this.led.length > 0) await this.stayAway();
    if (route === 2) await this.order((id) => regions.add(id, store));
    await this.order((id) => regions.transferTo(id, store));
  }

  /** Lasts until other stores have served some clients. */
  private async stayAway(): Promise<void> {
    let answers = 0;
    await this.player.next(
      ({ kind, actor }) => kind === 'answer' && actor !== this.store && ++answers >= 4,
      RESTART_MS,
    );
  }

  private async isolate(): Promise<void> {
    const rejoin = this.player.start({ kind: 'partition', side: [this.store] }, 'another store must take over');
    await this.player.next((event) => this.serves(event) && event.actor !== this.store);
    rejoin();
  }

  /** Makes the store win an election: it catches up, and then only its election timer can run out. */
  private async elect(): Promise<void> {
    const { player, store } = this;
    const name = actorName(store);
    await player.sleep(this.fault.stayMs);
    const admit = player.start({ kind: 'partition', side: player.storesExcept() }, `${name} must catch up`);
    await player.sleep(ORDER_MS);
    admit();
    for (let round = 0; round < RESTARTS_MAX; round++) {
      for (const other of player.storesExcept(store)) player.crash(other, 1, `only ${name} may campaign`);
      const leads = (event: Observation): boolean =>
        event.actor === store && (event.kind === 'lead' || this.serves(event));
      if ((await player.next(leads, RESTART_MS)) !== undefined) return player.sleep(2 * SETTLE_MS);
    }
  }

  private serves({ kind, region }: Observation): boolean {
    return kind === 'answer' && region === this.served.region;
  }

  /** Repeats an order for each region until it has taken effect. */
  private async order(send: (region: number) => PendingOrder): Promise<void> {
    let pending: PendingOrder[] = [];
    const isDone = (order: PendingOrder): boolean => order?.() ?? true;
    for (let attempt = 0; attempt < ORDERS_MAX; attempt++) {
      pending = this.led.map(send);
      for (let ms = 0; ms < ORDER_MS && !pending.every(isDone); ms += SETTLE_MS) await this.player.sleep(SETTLE_MS);
      if (pending.every(isDone)) return;
    }
    this.led = this.led.filter((_, i) => isDone(pending[i]));
  }
}
