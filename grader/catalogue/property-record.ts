import type { TopicName } from '#harness/report/story/from-trace/topics';

/** What TypeKV knows about a property. The records of a part are in its `properties.ts`. */
export interface PropertyRecord {
  /** The section that explains it: one for all parts, or one per page. Tests of other pages use their `docsAnchor`. */
  readonly anchor: Anchor | AnchorsByPage;
  /** Selects the events and the state that a story shows. Omit it if any part of a system can violate the property. */
  readonly topic?: TopicName;
  /** What it promises, in a short sentence that fits every test. It heads a report in place of the test's title. */
  readonly headline?: string;
  /** The level of a failure in any test. Default: that of the test's method. */
  readonly level?: Level;
  /** The level of a failure in a simulation only. Default: `invariant`. */
  readonly levelInSimulation?: Level;
  /**
   * Why it makes a weak exam question. A `chore` is about cleaning up or about invalid arguments, and not about the
   * idea of a lesson. Tests of `sharing` change or watch objects in memory, which no story shows. A violation of
   * `speed` only costs time.
   */
  readonly concern?: 'chore' | 'sharing' | 'speed';
}

/** Records by the name of the property. A failure shows this name, so it uses the terms of the lab's page. */
export type PropertyRecords = Readonly<Record<string, PropertyRecord>>;

/** Page and heading: `lab2aa#votes`. */
export type Anchor = `${string}#${string}`;

export type AnchorsByPage = Readonly<Record<string, Anchor>>;

export function explainedAt(anchor: Anchor | AnchorsByPage, more?: Omit<PropertyRecord, 'anchor'>): PropertyRecord {
  return { anchor, ...more };
}

/**
 * The levels of failures, the most basic first. A failure often causes failures of later levels. An earlier level is
 * closer to the cause, and its report is shorter.
 */
export const LEVELS = [
  /** Missing code explains everything that depends on it. */
  'not implemented',
  /** The loader rejected the code, so it has never run. */
  'refused to load',
  /** A scripted test has few calls, each with its expected result. */
  'scripted test',
  /** An exploration reports the shortest sequence of steps that leads to the failure. */
  'exploration',
  /** An invariant is violated in a long run, which ends at the first wrong state. */
  'invariant',
  /**
   * A crash shows only the line that threw, often an assertion that notices a state that went wrong earlier. The
   * earlier levels in this list report the wrong state itself.
   */
  'crash',
  /** A violation is found only when the clients' history is checked, long after the wrong step. */
  'linearizability',
  /** Something that should happen never does, and no single step is wrong. */
  'liveness',
  /** The results are right but too expensive. A wrong result often has the same cause, and shows it more clearly. */
  'measurement',
  /** An internal error says nothing about the solution. */
  'internal error',
] as const;

export type Level = (typeof LEVELS)[number];
