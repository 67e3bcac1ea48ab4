/** The settings of the simulations of a Raft group without stores, and what follows from them. */
import {
  APPEND_BYTES,
  ELECTION_TIMEOUT,
  HEARTBEAT_INTERVAL,
  INFLIGHT_APPENDS,
  VALUE_PREFIX,
  withPrefix,
} from '#grader/parts/scenarios/settings';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Setting } from '#harness/scenario/settings';
import { chooseBetween, latencyPurpose, purpose } from '#harness/simulation/choices/choices';
import { MICROSECONDS_PER_MILLISECOND } from '#harness/simulation/simulation';
import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import { makeEntry } from '#kit/raft/message';
import { MemoryRaftStorage } from '#kit/raft/storage';
import { type Entry, EntryType } from '#kit/wire/raft';

const IS_SLOW = latencyPurpose('disk: is a write of raft slow');
const SLOW_LATENCY = latencyPurpose('disk: latency of a slow write of raft');
const EARLIER_LOG = purpose('raft: log of an earlier leader');
const INITIAL_LOG = purpose('raft: initial log of a node');

export const QUORUM_CHECK: Setting<boolean> = {
  name: 'checkQuorum',
  meaning: 'Whether a leader steps down if it does not hear from a majority.',
  default: false,
  values: [false, true],
};

export const EARLIER_TERMS: Setting<number> = {
  name: 'earlierTerms',
  meaning: 'The number of terms before the run. They have left different logs, with entries of every type.',
  default: 0,
  values: [0, 3, 5],
};

export const EMPTY_PROPOSALS: Setting<boolean> = {
  name: 'emptyProposals',
  meaning: 'Whether every third proposal has no data.',
  default: false,
  values: [false, true],
};

export const SLOW_WRITES: Setting<number> = {
  name: 'slowWriteMs',
  meaning: 'The longest time that an occasional slow write takes, in milliseconds. It ends with the faults.',
  default: 0,
  values: [0, 1500, 1500],
};

/** A heartbeat at every tick doubles the cost of a run, so fewer seeds have it. */
export const TIMER_SETTINGS: readonly Setting[] = [ELECTION_TIMEOUT, { ...HEARTBEAT_INTERVAL, values: [1, 3, 3, 3] }];

/** Some seeds keep short values, because only then does a small append have several entries. */
export const APPEND_SETTINGS: readonly Setting[] = [
  { ...APPEND_BYTES, values: [1, 1, 8, 100] },
  INFLIGHT_APPENDS,
  { ...VALUE_PREFIX, values: [0, 0, 40, 300] },
  EMPTY_PROPOSALS,
];

/** The time in which even a slow solution repairs one entry: it backtracks over it, and then sends it alone. */
const ENTRY_MS = 300;

/** The limit of virtual time for a test that draws these settings. It leaves room for the longest deadline. */
export const RUN_MS_MAX = 300_000;

/**
 * Scales a deadline that is enough for the default settings.
 * @param entries the length of the longest log. Small appends need a round trip for each entry
 */
export function deadlineMs(context: ScenarioContext, defaultMs: number, entries = 0): number {
  const factor = Math.max(1, context.setting(ELECTION_TIMEOUT) / ELECTION_TIMEOUT.default);
  const isLimited = [APPEND_BYTES, INFLIGHT_APPENDS].some((limit) => context.setting(limit) < limit.default);
  return Math.ceil(defaultMs * factor) + (isLimited ? entries * ENTRY_MS : 0);
}

/** The data of a client's `number`-th proposal. */
export function proposalData(context: ScenarioContext, number: number): Uint8Array {
  if (context.setting(EMPTY_PROPOSALS) && number % 3 === 0) return EMPTY_BYTES;
  return withPrefix(context, VALUE_PREFIX, bytesOf(`${number}`));
}

/** One write in this many is slow. */
const SLOW_ONE_IN = 8;

/**
 * Makes some writes before `untilMs` slow. An election, or a new leader's append, can then fall between `ready` and
 * `advance`, and the applied index can lag far behind the commit index.
 */
export function withSlowWrites(context: ScenarioContext, untilMs: number, diskMs: () => number): () => number {
  const { simulation } = context;
  const slowMs = context.setting(SLOW_WRITES);
  if (slowMs === 0) return diskMs;
  let writes = 0;
  return () => {
    const maxMs = Math.min(slowMs, Math.floor(untilMs - simulation.now / MICROSECONDS_PER_MILLISECOND));
    const isSlow = maxMs > 0 && simulation.choices.choose(IS_SLOW, 0, ++writes, SLOW_ONE_IN) === SLOW_ONE_IN - 1;
    return isSlow ? simulation.choices.choose(SLOW_LATENCY, 0, writes, maxMs) : diskMs();
  };
}

const ENTRY_TYPES = [EntryType.EntryNormal, EntryType.EntryConfChange, EntryType.EntryConfChangeV2] as const;

/**
 * The storage of a node after `EARLIER_TERMS` terms that have committed nothing. The leader of each had a part of its
 * predecessor's log, and appended to it. Each node has a part of one of these logs, as in figure 7 of the Raft paper.
 */
export function earlierStorage(context: ScenarioContext, node: number, nodes: number): MemoryRaftStorage {
  const { choices } = context.simulation;
  const terms = context.setting(EARLIER_TERMS);
  const lastTerm = chooseBetween(choices, INITIAL_LOG, node, 0, 1, terms);
  const log: Entry[] = [];
  for (let term = 1; term <= lastTerm; term++) {
    log.length = choices.choose(EARLIER_LOG, term, 0, log.length + 1);
    for (let left = chooseBetween(choices, EARLIER_LOG, term, 1, 1, 5); left > 0; left--) {
      const index = log.length + 1;
      const type = ENTRY_TYPES[choices.choose(EARLIER_LOG, term, 1 + index, ENTRY_TYPES.length)]!;
      log.push(makeEntry(term, index, proposalData(context, 10 * term + index), type));
    }
  }
  const storage = new MemoryRaftStorage();
  storage.setMembers(Array.from({ length: nodes }, (_, i) => i + 1));
  storage.append(log.slice(0, log.length - choices.choose(INITIAL_LOG, node, 1, 2)));
  storage.setHardState({ term: terms, vote: 0, commit: 0 });
  return storage;
}
