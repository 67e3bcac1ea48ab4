import type { Comparison } from './comparison';

/**
 * A story explains a run in a few steps. It is plain JSON, so the terminal and the pages draw the same data.
 *
 * In every text, `backticks` enclose code and values. Texts may contain text of the solution.
 */
export interface Story {
  /** What went wrong, in one or two plain sentences. Missing if only the failure's message can say it. */
  readonly summary?: string;
  /** The actors that take part. Clients are drawn above the machines. */
  readonly actors: readonly Actor[];
  /** At least one. Only the story of a report may have more than `STEPS_MAX`. */
  readonly steps: readonly Step[];
  /** The expected and the found value, if the failed check has them. */
  readonly comparison?: Comparison;
  /** The machines that have broken the rule, if these are known. A table shows their state first. */
  readonly blamed?: readonly string[];
  /** In a story of transactions, the printed key whose versions explain the failure. */
  readonly versionedKey?: string;
}

export const STEPS_MAX = 7;
/** The maximum number of characters of `Step.say` in a figure. */
export const SENTENCE_MAX = 200;
export const MESSAGES_MAX = 2;
export const ACTORS_MAX = 5;
export const TINTS = 5;

/** The tint of the log entries of a term. */
export function termTint(term: number): number {
  return ((term + TINTS - 2) % TINTS) + 1;
}

export interface Actor {
  /** The name in the trace: `client 1`, `store 2`, `node 3`. Unique in a story. */
  readonly name: string;
  readonly kind: 'client' | 'machine';
  /** The state before the first step. */
  readonly state: ActorState;
}

export interface ActorState {
  /** Shown instead of the actor's name, for example when a client begins another transaction. */
  readonly title?: string;
  /** A few words beside the name: `leader, term 2`, `restarted`. `leader` or `leads` at its start marks a leader. */
  readonly standing?: string;
  /** A line below the name: `term 2`. `cut off` at its end marks a machine that runs, but reaches no other one. */
  readonly detail?: string;
  /** Whether the actor is down or paused. `standing` says which. */
  readonly isOff?: boolean;
  /**
   * What the actor holds, by label: `memory`, `disk`, `log`, `lock`, `versions`. What a client waits for or believes
   * has the empty label.
   */
  readonly rows?: Readonly<Record<string, readonly Cell[]>>;
  /** The regions of a store. They are drawn as ranges of keys, from top to bottom. */
  readonly regions?: readonly RegionState[];
}

export interface RegionState {
  /** `region 7` */
  readonly name: string;
  /** The first key, and the first key after the range. An empty key means that the range is open at that end. */
  readonly start: string;
  readonly end: string;
  readonly tint: number;
  /** Short lines below the range: `version 5`, `leader`. */
  readonly facts: readonly Cell[];
  readonly log?: readonly Cell[];
  /** The keys in the range, with their values. */
  readonly data?: readonly Cell[];
}

export interface Cell {
  /** A short value: `x = "x2"`, `3@2`. */
  readonly text: string;
  /** A remark below the value: `not synced`, `committed at 6`. */
  readonly note?: string;
  /** `pending` is not final, `safe` is durable or committed, `lost` is gone, and `bad` violates the property. */
  readonly is?: 'pending' | 'safe' | 'lost' | 'bad';
  /** The cell's index in a log. In a figure, the cells of all actors with the same index are level. */
  readonly index?: number;
  /** From 1 to `TINTS`. It tells terms or regions apart, and means nothing else. */
  readonly tint?: number;
  /** Whether the cell is the reason for what happens in this step, such as the lock that a request meets. */
  readonly isBlamed?: boolean;
}

export interface Step {
  /** One sentence. */
  readonly say: string;
  /** The changes of this step, by the name of the actor. A field or row that is missing keeps its value. */
  readonly state?: Readonly<Record<string, ActorState>>;
  /** At most `MESSAGES_MAX`. Equal messages with the same sender or receiver count as one: see `bundleMessages`. */
  readonly messages?: readonly StoryMessage[];
  /** A fault that the test injects in this step, in two or three words: `power fails`. */
  readonly fault?: string;
  /** Whether this step violates the property. */
  readonly isBroken?: boolean;
  /** Whether a short screen should leave out this step first. */
  readonly isMinor?: boolean;
  /** The index of the event in the report that this step tells of. With `faultIndex`, that of the next event. */
  readonly event?: number;
  /** For a fault that leaves no event, such as a partition, its index in the faults of the report. */
  readonly faultIndex?: number;
  /** The number of the step that this one continues, from 1. Default: the previous step. */
  readonly after?: number;
  /** The label of the button that leads to this step, if the reader causes it: `Kill the leader`. */
  readonly button?: string;
  /** A question that the reader of a figure answers before the next step is shown. */
  readonly ask?: Question;
}

export interface Question {
  readonly question: string;
  readonly choices: readonly Choice[];
}

export interface Choice {
  readonly text: string;
  /** What the reader is told after this choice, together with the next step. */
  readonly reply: string;
  readonly isRight?: boolean;
}

export interface StoryMessage {
  /** The names of two actors. */
  readonly from: string;
  readonly to: string;
  readonly label: string;
  /** `pending` means that the message is still in flight when the run ends. */
  readonly is?: 'ok' | 'refused' | 'lost' | 'wrong' | 'pending';
  /** Its number in the trace, if it was sent over a network. */
  readonly number?: number;
}

type States = ReadonlyMap<string, ActorState>;

/** The state of each actor, by name, after each step. */
export function statesAfterSteps({ actors, steps }: Story): States[] {
  const all: States[] = [new Map(actors.map(({ name, state }) => [name, state]))];
  for (const [index, step] of steps.entries()) {
    const states = new Map(all[step.after ?? index]);
    for (const [name, change] of Object.entries(step.state ?? {})) {
      const before = states.get(name);
      states.set(name, { ...before, ...change, rows: { ...before?.rows, ...change.rows } });
    }
    all.push(states);
  }
  return all.slice(1);
}
