import { type Address, actorName } from '#harness/simulation/address';
import { drawWait } from '#harness/simulation/faults/kinds/hold';
import { WAIT_KINDS, type WaitChoice, type WaitKind } from '#harness/simulation/held-waits';
import { quantity } from '#kit/quantity';

import type { Observation, PendingOrder, RegionControl, TacticPlayer } from './player';
import { SETTLE_MS, type TacticData, tactic } from './tactic';

/**
 * A few single waits of a store that serves are held. Meanwhile the store loses its role or its regions, and gets them
 * back. So an old request finds everything as before, although another store has served in between (the ABA problem).
 */
export interface RoundTripFault extends TacticData {
  readonly kind: 'round trip';
  readonly waits: readonly WaitChoice[];
  /** An index into `ROUTES`. If the scenario cannot change regions in that way, the trip takes a simpler route. */
  readonly route: number;
  /** Whether the trip takes place only if a client's request waits, too. Many held waits block nobody. */
  readonly needsRequest: boolean;
  /** Selects the other store, and the key of a split. */
  readonly choice: number;
  /** How long clients can queue behind a held wait before the trip begins. */
  readonly queueMs: number;
}

interface Route {
  readonly text: string;
  /** How the store loses its role. */
  readonly leaves?: 'by isolation' | 'by transfer';
  readonly movesPeers?: boolean;
  readonly splits?: boolean;
}

const ISOLATION: Route = { text: 'it loses its role in an election, and regains it', leaves: 'by isolation' };
const TRANSFER: Route = { text: 'its leaderships move away, and back', leaves: 'by transfer' };

const ROUTES: readonly Route[] = [
  ISOLATION,
  TRANSFER,
  { text: 'its regions leave it, and return', leaves: 'by transfer', movesPeers: true },
  { text: 'its regions are split', splits: true },
  { text: 'its leaderships move away, and back after a split', leaves: 'by transfer', splits: true },
];

/** A transfer is the fastest route, so it costs little to draw it often. */
const DRAWN_ROUTES = [0, 1, 1, 1, 1, 1, 1, 1, 2, 2, 3, 4];

const WAITS_MAX = 4;

/** A held write or timer often stops all of Raft on its store, which then follows no order. */
const WAITS_WITH_ORDERS: readonly WaitKind[] = ['disk read', 'request', 'answer', 'reply', 'reply', 'reply'];

/** How long the tactic waits for a wait to hold, and for a request that this blocks. */
const CATCH_MS = 150;
/** An order is sent again after this time, and given up after `ORDERS_MAX` attempts. */
const ORDER_MS = 4 * SETTLE_MS;
const ORDERS_MAX = 4;
/** The store stays away until the others have given so many answers, but at most for `AWAY_MS_MAX`. */
const AWAY_ANSWERS = 4;
const AWAY_MS_MAX = 300;
/** Less than an election timeout, so that a store that restarts at this interval never campaigns. */
const RESTART_MS = 400;
const RESTARTS_MAX = 6;

export const roundTrip = tactic<RoundTripFault>({
  kind: 'round trip',
  countMax: 40,
  draw(draw) {
    const route = DRAWN_ROUTES[draw.parameter(0, 0, DRAWN_ROUTES.length - 1)]!;
    const kinds = ROUTES[route] === ISOLATION ? WAIT_KINDS : WAITS_WITH_ORDERS;
    return {
      kind: 'round trip',
      // A trip takes long, so it begins early.
      atMs: Math.floor(draw.atMs() / 4),
      waits: Array.from({ length: draw.amount(1, WAITS_MAX) }, (_, i) => drawWait(draw, kinds, 3 + 2 * i)),
      route,
      needsRequest: draw.parameter(1, 0, 5) > 0,
      choice: draw.parameter(2, 0, 999),
      queueMs: draw.lateness(0, 150),
    };
  },
  describe: ({ waits }) =>
    `a store that serves loses its role and regains it, with ${quantity(waits.length, 'held wait')}`,
  async play(fault, player) {
    const served = await player.next(({ kind }) => kind === 'answer');
    if (served === undefined) return;
    const store = served.actor;
    const route = possibleRoute(fault, player.regions);
    const releases = fault.waits.map((wait) => player.start({ kind: 'hold', store, ...wait }, `then ${route.text}`));
    const held = await player.next(({ kind, actor }) => kind === 'hold' && actor === store, CATCH_MS);
    const findsWaiting = ({ kind, other = store, hasOldRequest = true }: Observation): boolean =>
      kind === 'call' && other === store && hasOldRequest;
    if (fault.needsRequest && (held === undefined || (await player.next(findsWaiting, CATCH_MS)) === undefined)) return;
    await player.sleep(fault.queueMs);
    await new Trip(player, served).take(route, fault.choice);
    for (const release of releases) release();
    await player.sleep(2 * SETTLE_MS);
  },
});

function possibleRoute(fault: RoundTripFault, regions: RegionControl | undefined): Route {
  const route = ROUTES[fault.route];
  if (regions === undefined || route === undefined) return ISOLATION;
  return (route.movesPeers && !regions.movesPeers) || (route.splits && !regions.splits) ? TRANSFER : route;
}

class Trip {
  private readonly store: Address;
  /** The regions that travel: those that the store leads at the start, except those that have ignored an order. */
  private led: readonly number[];

  constructor(
    private readonly player: TacticPlayer,
    private readonly served: Observation,
  ) {
    this.store = served.actor;
    this.led = player.regions?.ledBy(this.store) ?? [];
  }

  async take({ leaves, movesPeers, splits }: Route, choice: number): Promise<void> {
    const { player, store } = this;
    const { regions } = player;
    if (leaves === 'by isolation') await this.isolate();
    if (regions === undefined) return this.elect();
    if (leaves === 'by transfer') await this.order((id) => regions.transferFrom(id, store, choice));
    if (movesPeers) await this.order((id) => regions.remove(id, store));
    if (splits) for (const id of this.led) regions.split(id, choice);
    if (this.led.length > 0) await this.stayAway();
    if (movesPeers) await this.order((id) => regions.add(id, store));
    await this.order((id) => regions.transferTo(id, store));
  }

  private async stayAway(): Promise<void> {
    let answers = 0;
    const isElsewhere = ({ kind, actor }: Observation): boolean => kind === 'answer' && actor !== this.store;
    await this.player.next((event) => isElsewhere(event) && ++answers >= AWAY_ANSWERS, AWAY_MS_MAX);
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
    await this.stayAway();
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
