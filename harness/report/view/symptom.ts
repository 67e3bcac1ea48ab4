/** Shortens what the test has observed, so that it fits a screen. */
import { abridge, abridgeAfterFinding, abridgeLists, countLines } from '#harness/report/abridge';
import { type Comparison, aroundDifference, differs } from '#harness/report/story/comparison';
import { STEPS_MAX, type Step, type Story } from '#harness/report/story/story';

import { type FailureFacts, brokenClause } from './facts';

/** What the test has observed. */
export interface Symptom {
  /** The verdict and the property: `violation: durability`. */
  readonly name: string;
  /** The whole story, whose last step is the violation. Missing if the message is enough. */
  readonly story?: Story | undefined;
  /** The numbers of the steps that a short screen shows before the violation, from 1. */
  readonly steps: readonly number[];
  /** Whole sentences and lines that say what went wrong. */
  readonly message: string;
  /** Whether the failure's own message has more. */
  readonly isAbridged: boolean;
  /** The values that differ, if `message` may have lost them. */
  readonly comparison?: Comparison | undefined;
}

export interface ViewOptions {
  /** A story shows at most this many steps, apart from those that it needs. Default: `STEPS_MAX`. */
  readonly stepsMax?: number;
  /** Whether `stepsMax` also limits the steps that a story needs. Default: false. */
  readonly dropsNeededSteps?: boolean;
  /** Whether the last step of a story with a summary always replaces the message. Default: only beside a clause. */
  readonly prefersSummary?: boolean;
}

interface SymptomOptions extends ViewOptions {
  readonly story?: Story | undefined;
  /** Whether a clause shares the screen. Default: false. */
  readonly isBesideClause?: boolean;
}

/** The room for a message, in lines of a standard terminal. */
const MESSAGE_LINES = { besideClause: 4, afterSteps: 6, alone: 14 };

export function describeSymptom(facts: FailureFacts, options: SymptomOptions): Symptom {
  const { story, isBesideClause = false, prefersSummary = false } = options;
  const name = `${facts.verdict}: ${facts.property}`;
  const steps = story === undefined ? [] : chooseSteps(story, brokenClause(facts)?.step, options);

  // A story with a summary tells the violation in its own words, which are shorter.
  const retold = story?.summary === undefined ? undefined : story.steps.at(-1)!.say;
  if (isBesideClause && retold !== undefined) return { name, story, steps, message: retold, isAbridged: false };

  const abridged = abridgeMessage(facts.message, steps, options);
  const isAbridged = abridged !== facts.message.trimEnd();
  const comparison = isAbridged && !isBesideClause ? story?.comparison?.map(aroundDifference) : undefined;
  return { name, story, steps, message: prefersSummary ? (retold ?? abridged) : abridged, isAbridged, comparison };
}

function abridgeMessage(message: string, steps: readonly number[], { story, isBesideClause }: SymptomOptions): string {
  // A clause cannot stand for the finding, because it may be about another mistake. A comparison can.
  if (isBesideClause === true) return abridgeLists(message, MESSAGE_LINES.besideClause);
  const room = steps.length > 0 ? MESSAGE_LINES.afterSteps : MESSAGE_LINES.alone;
  return story?.comparison?.some(differs) ? abridge(message, room) : abridgeAfterFinding(message, room);
}

/** Whether the message needs more lines than a screen has for it below the steps of a story. */
export function hasLongFinding({ symptom }: { readonly symptom: Symptom }): boolean {
  return countLines(symptom.message) > MESSAGE_LINES.afterSteps;
}

/** If there is no room for all steps, those with a higher priority stay. */
const PRIORITY = { minor: 0, ordinary: 1, fault: 2, decisive: 3 };

/** Leaves out minor steps first, then the earliest. The decisive step and the faults stay as long as possible. */
function chooseSteps(
  { actors, steps }: Story,
  decisive: number | undefined,
  { isBesideClause, stepsMax = STEPS_MAX, dropsNeededSteps = false }: SymptomOptions,
): number[] {
  // A story without actors only repeats the sentences of the message.
  if (actors.length === 0) return [];
  // The last step is the violation. It is always shown, and counts towards the limits.
  const candidates = steps.slice(0, -1).map((step, i) => {
    const number = i + 1;
    return { number, priority: stepPriority(step, number === decisive) };
  });

  // Without a clause, any step that is not minor may be the decisive one.
  const neededPriority = isBesideClause ? PRIORITY.fault : PRIORITY.ordinary;
  const needed = candidates.filter(({ priority }) => priority >= neededPriority).length;
  const wanted = Math.max(stepsMax - 1, dropsNeededSteps ? 0 : needed);
  const count = Math.min(STEPS_MAX - 1, wanted);

  candidates.sort((one, other) => other.priority - one.priority || other.number - one.number);
  const chosen = candidates.slice(0, count).map(({ number }) => number);
  return chosen.sort((one, other) => one - other);
}

function stepPriority({ isMinor, fault }: Step, isDecisive: boolean): number {
  if (isDecisive) return PRIORITY.decisive;
  if (isMinor === true) return PRIORITY.minor;
  return fault === undefined ? PRIORITY.ordinary : PRIORITY.fault;
}
