import type { ScenarioContext } from '#harness/scenario/context';
import type { NetworkOptions } from '#harness/simulation/network/simulated-network';
import type { SimulatedNode } from '#harness/simulation/simulated-node';

/** A small running system in a page. It runs in the simulation, with the code that is graded. */
export interface Scene {
  /** The scene's name. It is also the name of its picture, and is used in `::: simulation NAME`. */
  readonly name: string;
  /** A description of the picture, for screen readers. */
  readonly title: string;
  /** Virtual milliseconds per second. */
  readonly speed: number;
  /** The virtual time that the picture shows, in milliseconds. */
  readonly spanMs: number;
  readonly network: NetworkOptions;
  /**
   * The region for which each store's Raft role is shown. Without it, no role is shown for a store with several
   * regions.
   */
  readonly region?: number;
  /** Selects messages that are not drawn, because they would clutter the picture. */
  readonly omits?: (message: SentMessage) => boolean;
  /**
   * The scripts of the recorded runs. The text beside the figure asks the reader a question, and there is one run for
   * each possible answer.
   */
  readonly recordings: readonly [Script, ...Script[]];
  /** The time in the first recording at which the still picture is taken, in virtual milliseconds. */
  readonly pictureMs: number;
  /** Starts the system, and adds the reader's buttons. It may run forever. */
  run(stage: Stage): Promise<void>;
}

/** The scripted button presses of a recorded run. Times are virtual milliseconds. */
export interface Script {
  /** The text of the button that selects this recording. */
  readonly label: string;
  readonly endMs: number;
  /** The seed of the run. Default: 1. */
  readonly seed?: number;
  /** The buttons that are pressed, in the order of their times. */
  readonly presses: readonly { readonly atMs: number; readonly button: string }[];
}

export interface SentMessage {
  readonly from: string;
  readonly to: string;
  readonly type: string;
}

/** The environment of a scene: the simulation, and the figure's buttons and boxes. */
export interface Stage {
  readonly context: ScenarioContext;
  /** Adds buttons that kill, restart and isolate each of these stores. */
  control(stores: readonly SimulatedNode<unknown>[]): void;
  /** Cuts a store off from all others, as its button does, or connects it again. */
  cutOff(store: SimulatedNode<unknown>): void;
  connect(store: SimulatedNode<unknown>): void;
  /** Adds a button. `press` runs as an event of the simulation. */
  offer(button: StageButton): void;
  /**
   * Registers a function that is called before each frame. It returns the boxes in each actor's lane, for example the
   * entries of its log.
   */
  show(boxes: () => Readonly<Record<string, readonly Box[]>>): void;
}

export interface StageButton {
  readonly id: string;
  readonly label: () => string;
  /** Whether the button would have an effect now. Default: always. */
  readonly canPress?: () => boolean;
  readonly press: () => void;
  /** The button belongs to this actor. */
  readonly actor?: string;
}

/** Something that a store has, as a small box: an entry of its log, a region, a version of a key. */
export interface Box {
  readonly text: string;
  /** Selects the colour: boxes with the same number have the same colour. It is, for example, a term or a region id. */
  readonly color: number;
  /** `open`: not committed yet. `volatile`: not on the disk yet. */
  readonly state?: 'open' | 'volatile';
}
