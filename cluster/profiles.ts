/**
 * The two profiles of a store.
 *
 * - `course`: the plain store with which the labs are graded. Its traces are frozen, because replay files and recorded
 *   seeds depend on them.
 * - `production`: the store of `typekv cluster`. It adds the optimizations in `production/`, and is tested by
 *   `typekv soak --part production`.
 *
 * The features of Raft are a separate choice: they depend on the parts that a solution has.
 */
import { SQL_PREFIX } from './keys/key-ranges';

export type Profile = 'course' | 'production';

/** The extensions of the Raft paper that a store uses. See `StoreConfig`. */
export interface RaftFeatures {
  readonly preVote: boolean;
  readonly readsWithoutLog: boolean;
  readonly jointConsensus: boolean;
  readonly hasLearners: boolean;
}

/** The fields of `StoreConfig` that all stores of a real cluster have. */
export interface ProductionConfig extends RaftFeatures {
  readonly profile: 'production';
  readonly electionTicks?: number;
}

/** The Raft of the paper, or with what production systems add. */
export const RAFT_KINDS = ['basic', 'production'] as const;
export type RaftKind = (typeof RAFT_KINDS)[number];

/** Which parts a solution has. */
export interface RaftParts {
  /** lab3. */
  readonly changesRegions: boolean;
  /** lab5a. */
  readonly preVote: boolean;
  /** lab5b. */
  readonly readsWithoutLog: boolean;
  /** lab5c. */
  readonly jointConsensus: boolean;
}

/**
 * A basic cluster understands learners and joint configurations, if its code does: it may continue with the data of
 * another one. It does not make new ones.
 */
export function raftFeatures(kind: RaftKind, parts: RaftParts): RaftFeatures {
  const isProduction = kind === 'production';
  const jointConsensus = parts.changesRegions && parts.jointConsensus;
  return {
    preVote: isProduction && parts.preVote,
    readsWithoutLog: isProduction && parts.readsWithoutLog,
    jointConsensus,
    hasLearners: isProduction && jointConsensus,
  };
}

const OF_ONE_REGION = raftFeatures('production', {
  changesRegions: false,
  preVote: true,
  readsWithoutLog: true,
  jointConsensus: false,
});

/**
 * The election timeout of stores with pre-votes. On a busy machine, a process can wait for a second until it runs
 * again. The end of a process is noticed sooner: its connections end (`Store.disconnected`).
 */
const PATIENT_ELECTION_TICKS = 20;

/** @param features default: those of production systems that a cluster with one region can use */
export function productionConfig(features: RaftFeatures = OF_ONE_REGION): ProductionConfig {
  return { profile: 'production', ...(features.preVote && { electionTicks: PATIENT_ELECTION_TICKS }), ...features };
}

/** The options of the transaction client with which a SQL server uses a cluster. */
export const SQL_CLIENT_OPTIONS = {
  keyPrefix: SQL_PREFIX,
  usesOnePhaseCommit: true,
  usesAsyncCommit: true,
  prefetchesTimestamps: true,
} as const;
