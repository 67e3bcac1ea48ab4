import type { ScenarioContext } from '#harness/scenario/context';
import type { NetworkOptions } from '#harness/simulation/network/simulated-network';
import type { SimulatedNode } from '#harness/simulation/simulated-node';

/** A small running system in a page. It runs in the simulation, with the code that is graded. */
export interface Scene {
  /** Also the name of its picture, and of the block `::: simulation NAME`. */
  readonly name: string;
  /** What the picture shows, for people who do not see it. */
  readonly title: string;
  /** Virtual milliseconds per second. */
  readonly speed: number;
  /** The virtual time that the picture shows, in milliseconds. */
  readonly spanMs: number;
  readonly network: NetworkOptions;
  /** The region whose peers' roles are shown. Without it, a store with several regions has no role. */
  readonly region?: number;
  /** Messages that would hide the others. */
  readonly omits?: (message: SentMessage) => boolean;
  /** What readers do in the recorded runs: one for each answer to the question beside the figure. */
  readonly recordings: readonly [Script, ...Script[]];
  /** The moment of the first recording that is the still picture. Virtual milliseconds. */
  readonly pictureMs: number;
  /** Starts the system, and offers what a reader can do with it. It may run without end. */
  run(stage: Stage): Promise<void>;
}

/** A run without a reader. Times are virtual milliseconds. */
export interface Script {
  /** The answer, as the text of a button. */
  readonly label: string;
  readonly endMs: number;
  /** Default: 1. */
  readonly seed?: number;
  /** The buttons that are pressed, in the order of their times. */
  readonly presses: readonly { readonly atMs: number; readonly button: string }[];
}

export interface SentMessage {
  readonly from: string;
  readonly to: string;
  readonly type: string;
}

/** What a scene uses besides the simulation. */
export interface Stage {
  readonly context: ScenarioContext;
  /** The stores get buttons that kill, restart and cut off each of them. */
  control(stores: readonly SimulatedNode<unknown>[]): void;
  /** Cuts a store off from all others, as its button does, or connects it again. */
  cutOff(store: SimulatedNode<unknown>): void;
  connect(store: SimulatedNode<unknown>): void;
  /** Adds a button. `press` runs as an event of the simulation. */
  offer(button: StageButton): void;
  /** Called before each picture: the boxes in the lane of each actor, for example the entries of its log. */
  show(boxes: () => Readonly<Record<string, readonly Box[]>>): void;
}

export interface StageButton {
  readonly id: string;
  readonly label: () => string;
  /** Whether it would do something now. Default: always. */
  readonly canPress?: () => boolean;
  readonly press: () => void;
  /** The button belongs to this actor. */
  readonly actor?: string;
}

/** Something that a store has, as a small box: an entry of its log, a region, a version of a key. */
export interface Box {
  readonly text: string;
  /** Boxes with the same number have the same colour: a term, a region. */
  readonly color: number;
  /** `open`: not committed. `volatile`: not on the disk yet. */
  readonly state?: 'open' | 'volatile';
}
