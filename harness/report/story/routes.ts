/**
 * Where the arrows of a step run. Each bundle of messages has a lane in the gap between the clients and the machines.
 * Its arrows lead from the senders to that lane, along it, and to the receivers. Every `x` is in percent of the width.
 */
import type { SceneSize } from './boxes';
import type { Actor, StoryMessage } from './story';

/** Messages that are drawn with one label: they are equal, and have one sender or one receiver. */
export interface Bundle extends Pick<StoryMessage, 'label' | 'is'> {
  readonly from: readonly string[];
  readonly to: readonly string[];
}

/** Where an arrow touches a box. */
export interface End {
  readonly x: number;
  /** Whether the box is above the gap. */
  readonly isAbove: boolean;
}

export type Wire = readonly [from: End, to: End];

export interface Route extends Bundle {
  /** Empty if a sender or a receiver has no box. */
  readonly wires: readonly Wire[];
  /** The middle of the label. */
  readonly x: number;
}

interface Plan {
  readonly routes: Route[];
  /** The higher it is, the harder the arrows are to follow. */
  readonly cost: number;
}

/** If two bundles touch one box, each is this far from its middle, as a share of the box's width. */
const SHIFT = 0.22;
/** A client of a figure is narrow. Arrows touch it at most this far from its middle. */
const CLIENT_REACH = 11;
/** The width of a character of a label, and of the label's margins, on a phone. */
const LABEL = { perCharacter: 2.2, around: 9 };
const COST = { sharedEnd: 1000, crossing: 200, coveredWire: 250, hiddenBend: 40, swappedLanes: 30 };

export function bundleMessages(messages: readonly StoryMessage[]): Bundle[] {
  const bundles: { from: string[]; to: string[]; label: string; is: StoryMessage['is'] }[] = [];
  const isOnly = (names: readonly string[], name: string): boolean => names.every((other) => other === name);
  for (const { from, to, label, is } of messages) {
    const same = bundles.find(
      (bundle) => bundle.label === label && bundle.is === is && (isOnly(bundle.from, from) || isOnly(bundle.to, to)),
    );
    if (same === undefined) bundles.push({ from: [from], to: [to], label, is });
    else [same.from, same.to] = [[...new Set([...same.from, from])], [...new Set([...same.to, to])]];
  }
  return bundles;
}

/** The routes from the top lane to the bottom lane. Of all possible plans, it chooses the one that is the clearest. */
export function planRoutes(actors: readonly Actor[], messages: readonly StoryMessage[], size: SceneSize): Route[] {
  const bundles = bundleMessages(messages);
  const shared = actors.filter(({ name }) => bundles.filter((bundle) => namesOf(bundle).includes(name)).length > 1);
  const plans = [bundles, bundles.toReversed()].flatMap((order, isSwapped) =>
    // Each bit says on which side of a shared box the upper bundle touches it.
    Array.from({ length: 2 ** shared.length }, (_, sides) => {
      const wires = order.map((bundle, lane) => {
        const side = (actor: Actor): number =>
          shared.includes(actor) ? (((sides >> shared.indexOf(actor)) + lane) % 2) * 2 - 1 : 0;
        return wiresOf(bundle, actors, side, size);
      });
      return [wires.map(straighten), wires].map((each) => rate(order, each, isSwapped * COST.swappedLanes));
    }).flat(),
  );
  return plans.reduce((best, plan) => (plan.cost < best.cost - 0.01 ? plan : best)).routes;
}

/** @param wires of each bundle */
function rate(bundles: readonly Bundle[], wires: readonly (readonly Wire[])[], cost: number): Plan {
  const placed = bundles.map((bundle, lane) => placeLabel(bundle, wires[lane]!, obstacles(wires, lane)));
  const [upper = [], lower = []] = wires.map((ofLane) => ofLane.flat());
  const isClose = (one: End, other: End): boolean => one.isAbove === other.isAbove && Math.abs(one.x - other.x) < 5;
  if (upper.some((end) => lower.some((other) => isClose(end, other)))) cost += COST.sharedEnd;
  return { routes: placed.map(({ route }) => route), cost: placed.reduce((sum, each) => sum + each.cost, cost) };
}

function namesOf({ from, to }: Bundle): string[] {
  return [...from, ...to];
}

/** An end of an arrow, which can move by `reach` from the `middle` of its box. */
interface Port extends End {
  readonly middle: number;
  readonly reach: number;
}

type Ports = readonly [from: Port, to: Port];

/** @param side -1 if the bundle touches a box left of its middle, 1 if right of it, and otherwise 0 */
function wiresOf(bundle: Bundle, actors: readonly Actor[], side: (actor: Actor) => number, size: SceneSize): Ports[] {
  if (!namesOf(bundle).every((name) => actors.some((actor) => actor.name === name))) return [];
  const portOf = (name: string, offset: number): Port => {
    const actor = actors.find((each) => each.name === name)!;
    const row = actors.filter(({ kind }) => kind === actor.kind);
    const [width, isAbove] = [100 / row.length, actor.kind === 'client'];
    const reach = Math.min(0.44 * width, isAbove && size === 'figure' ? CLIENT_REACH : Infinity);
    const middle = (row.indexOf(actor) + 0.5) * width;
    return { x: middle + (side(actor) + offset) * Math.min(SHIFT * width, reach), isAbove, middle, reach };
  };
  return bundle.from.flatMap((from) =>
    bundle.to.map((to): Ports =>
      from === to ? [portOf(from, -0.5), portOf(to, 0.5)] : [portOf(from, 0), portOf(to, 0)],
    ),
  );
}

/** A single arrow across the gap can be straight if the wider box is opposite the other end. */
function straighten(wires: readonly Ports[]): readonly Wire[] {
  const [from, to] = wires[0] ?? [];
  if (wires.length > 1 || from === undefined || to === undefined || from.isAbove === to.isAbove) return wires;
  const [{ x }, wide] = from.reach < to.reach ? [from, to] : [to, from];
  return Math.abs(x - wide.middle) > wide.reach
    ? wires
    : [
        [
          { ...from, x },
          { ...to, x },
        ],
      ];
}

/** Where the arrows of other lanes pass through a lane. */
function obstacles(wires: readonly (readonly Wire[])[], lane: number): number[] {
  return wires.flatMap((others, other) =>
    other === lane ? [] : others.flat().flatMap(({ x, isAbove }) => (isAbove === other > lane ? x : [])),
  );
}

/** Puts the label on its arrow, near the middle of the shortest one, where it hides no other arrow and no fork. */
function placeLabel(
  bundle: Bundle,
  wires: readonly Wire[],
  passing: readonly number[],
): { route: Route; cost: number } {
  if (wires.length === 0) return { route: { ...bundle, wires, x: 50 }, cost: 0 };
  const xs = wires.flat().map(({ x }) => x);
  const [left, right] = [Math.min(...xs), Math.max(...xs)];
  const length = ([from, to]: Wire): number => Math.abs(from.x - to.x) || Infinity;
  const [from, to] = wires.reduce((shortest, wire) => (length(wire) < length(shortest) ? wire : shortest));
  const middle = (from.x + to.x) / 2;
  const half = (bundle.label.length * LABEL.perCharacter + LABEL.around) / 2;
  // Between the outer ends of a fork, the label may sit exactly on a branch: all lines then lead straight out of it.
  const bends = wires.length > 1 ? [...new Set(xs)] : [];
  const branches = bends.filter((x) => x > left && x < right);
  const costAt = (x: number): number => {
    const hidden = bends.filter((bend) => Math.abs(bend - x) < half && !(bend === x && branches.includes(x)));
    const covered = passing.map((other) => Math.max(0, 1 - Math.abs(other - x) / half));
    return Math.abs(x - middle) + Math.max(0, ...covered) * COST.coveredWire + hidden.length * COST.hiddenBend;
  };
  const candidates = [middle, ...branches, ...Array.from({ length: 21 }, (_, i) => left + ((right - left) * i) / 20)];
  const x = candidates.reduce((best, other) => (costAt(other) < costAt(best) ? other : best));
  const crossings = passing.filter((other) => other > left - 2 && other < right + 2).length;
  return { route: { ...bundle, wires, x }, cost: costAt(x) + crossings * COST.crossing + (right - left) / 10 };
}
