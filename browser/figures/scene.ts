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
  /** The virtual time that the picture shows, in milliseconds. It shows more to keep recent presses in view. */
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
   * each possible answer. The last picture of the first run is the figure's still picture.
   */
  readonly recordings: readonly [Script, ...Script[]];
  /** Whether the figure plays its first recording's script as soon as the page opens. */
  readonly startsAtOnce?: boolean;
  /** Starts the system, and adds the reader's buttons. It may run forever. */
  run(stage: Stage): Promise<void>;
}

/** The scripted button presses of a recorded run. Times are virtual milliseconds. */
export interface Script {
  /** The text of the button that selects this recording. */
  readonly label: string;
  /** When the recording ends. Default: at the first `Stage.hold` after the last press. */
  readonly endMs?: number;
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
   * Adds the table below the timeline.
   * @param boxes is called before each frame. It returns the boxes of each row, for example the log of each store
   */
  show(title: string, boxes: () => Readonly<Record<string, readonly Box[]>>): void;
  /** @param outcome is called before each frame. It says in words what has happened, from the state of the run */
  tell(outcome: () => string): void;
  /** Pauses the figure after a moment, so that an outcome does not scroll away. Any button resumes it. */
  hold(): void;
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
  /** Boxes with the same number are below each other, and the columns ascend. It is, for example, a log index. */
  readonly column: number;
  /** The heading of the column. Default: its number. */
  readonly heading?: string;
  /** What the box's colour means, for the legend. */
  readonly meaning?: string;
  /** Selects the colour: boxes with the same number have the same colour. It is, for example, a term or a region id. */
  readonly color: number;
  /** `open`: not committed yet. `volatile`: not on the disk yet. `wrong`: lost or inconsistent. */
  readonly state?: 'open' | 'volatile' | 'wrong';
}
