/** A story is told at the **level** of the code under test. The level decides which rules find its steps. */
import type { ReportEvent } from '#harness/report/report-data';
import { STEPS_MAX } from '#harness/report/story/story';
import { ofKind } from '#harness/trace/trace';

import { type LevelName, TOPICS, type Topic, type TopicName } from './topics';

/** The names of the sets in `rules/`. */
export type RuleSet =
  | ('violation' | 'values' | 'writers' | 'repetitions')
  | ('store' | 'raft' | 'log' | 'leaders' | 'inputs')
  | ('expectations' | 'messages' | 'more messages')
  | ('replicas' | 'standstill' | 'groups' | 'more commands');

/** Its rules add steps, in this order, until the story has `stepsMax` before the violation. */
export interface Stage {
  readonly rules: readonly RuleSet[];
  readonly stepsMax: number;
}

export interface Level {
  /** The steps without which the violation cannot be understood. */
  readonly proofs: Stage;
  /** What has led to them. Faults can take their place. */
  readonly causes: Stage;
  /** What helps to follow the story. A short screen leaves it out. */
  readonly context: Stage;
  /** The maximum number of faults, besides those that a rule has found. Default: all that the steps need. */
  readonly faultsMax?: number;
  /** Whether the story tells what nodes do for a request. Otherwise that is routine, and only the answer matters. */
  readonly opensRequests?: boolean;
  /** Whether the solution chooses its messages, records and fields, so that a step must quote them as they are. */
  readonly quotesData?: boolean;
  /** Whether the code may depend on times, and on what it finds after a restart. */
  readonly tellsTimes?: boolean;
  /** Whether a message that leaves during a write may be a mistake, although no check has rejected it. */
  readonly tellsEarlySends?: boolean;
  /** Whether a field that a step changes gets a step for each change in between, too. */
  readonly tellsEveryChange?: boolean;
}

const FULL = STEPS_MAX - 1;

/** The rules of a known protocol find what matters, so the story needs little context. */
function ofDatabase(...rules: readonly RuleSet[]): Level {
  return {
    proofs: { rules: ['violation'], stepsMax: FULL },
    causes: { rules, stepsMax: FULL - 1 },
    context: { rules: ['inputs'], stepsMax: 3 },
  };
}

const OWN_DESIGN = { opensRequests: true, quotesData: true, tellsTimes: true, tellsEarlySends: true };

const LEVELS: Readonly<Record<LevelName, Level>> = {
  raft: ofDatabase('raft', 'leaders'),
  /** A log or a commit index is wrong. Faults only set the stage for that, because Raft must survive all of them. */
  log: {
    ...ofDatabase('store', 'raft', 'leaders'),
    proofs: { rules: ['violation', 'log'], stepsMax: FULL },
    faultsMax: 2,
  },
  /** The code that sends Raft's messages, writes its log and applies its entries. */
  'replicated store': ofDatabase('store', 'raft', 'leaders'),
  /** Keys and values on a disk. */
  store: ofDatabase('store'),
  /** The code that uses replicated stores, such as transactions and the scheduler. */
  cluster: ofDatabase('store', 'leaders'),
  /** Nodes with their own messages and their own disks. */
  protocol: {
    ...OWN_DESIGN,
    proofs: { rules: ['violation', 'expectations', 'values'], stepsMax: FULL },
    causes: { rules: ['messages', 'repetitions'], stepsMax: FULL },
    context: { rules: ['writers', 'more messages'], stepsMax: FULL },
    tellsEveryChange: true,
  },
  /** A state machine on `startRaft`. Its steps are long, because they quote commands. */
  service: {
    ...OWN_DESIGN,
    proofs: { rules: ['violation', 'values', 'replicas', 'standstill'], stepsMax: FULL },
    causes: { rules: ['repetitions', 'groups'], stepsMax: FULL - 1 },
    context: { rules: ['writers', 'more commands'], stepsMax: FULL - 2 },
  },
};

/** @param name the topic of the violated property */
export function chooseLevel(
  events: readonly ReportEvent[],
  name: TopicName = 'general',
): { level: Level; topic: Topic } {
  const isAboveRaft = events.some(({ isFolded }) => isFolded);
  if (ofKind(events, 'start').some(({ data }) => data.isLabNode === true))
    return { level: LEVELS[isAboveRaft ? 'service' : 'protocol'], topic: TOPICS.own };
  const topic: Topic = TOPICS[name];
  if (isAboveRaft) return { level: LEVELS.cluster, topic: { ...topic, fields: [] } };
  return { level: LEVELS[topic.level ?? 'replicated store'], topic };
}
