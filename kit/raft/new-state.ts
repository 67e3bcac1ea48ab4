import { assert } from '#kit/assert';
import { type RaftConfig, raftConfigWithDefaults } from '#kit/raft/config';
import { newReads } from '#kit/raft/reads';
import { ascending, newConfState } from '#kit/raft/conf-state';
import type { LogState, RaftState } from '#kit/raft/state';
import type { RaftStorage } from '#kit/raft/storage';

/** At each start, a node begins to number its rounds of pre-votes at a random value below this bound. */
const ROUNDS = 2 ** 30;

/**
 * The state of a node when it starts, for the first time or after a crash. It has exactly what the storage has.
 *
 * Term and vote are the persisted ones: a node that forgot its vote could vote twice in one term. Entries up to the
 * applied index are not applied again.
 *
 * @throws TypeKVError `InvalidArgument` for an invalid configuration
 */
export function newRaftState(config: RaftConfig, storage: RaftStorage): RaftState {
  const { term, vote, commit } = storage.hardState();
  const { nodes, v2 } = storage.confState();
  const members = ascending(nodes.length > 0 ? nodes : config.members);
  const complete = raftConfigWithDefaults(config);
  return fixed({
    config: complete,
    term,
    vote,
    role: 'follower',
    leader: 0,
    members,
    confState: v2 ?? newConfState(members),
    log: restoreLog(storage, commit),
    votes: new Map(),
    progress: new Map(),
    electionElapsed: 0,
    electionTimeout: 0,
    heartbeatElapsed: 0,
    messages: [],
    persisted: { term, vote, commit },
    pendingSnapshot: undefined,
    transferTarget: 0,
    transferElapsed: 0,
    pendingConfIndex: 0,
    // Draw a random number only with PreVote, so that runs without it keep their sequence of random numbers.
    preVoteRound: complete.preVote === 'none' ? 0 : complete.random(ROUNDS),
    preVotes: new Set(),
    reads: newReads(complete.lease),
  });
}

/**
 * Returns a copy of `fields` whose properties cannot be redefined as getters, so that the invariant checks read the
 * same values as the solution's code. A solution may still add fields of its own. It copies the object for speed:
 * defining a new property costs a quarter of redefining one, and state-space explorations create thousands of states.
 */
function fixed<State extends object>(fields: State): State {
  const state = {};
  for (const name of Object.keys(fields) as (keyof State)[])
    Object.defineProperty(state, name, { value: fields[name], writable: true, enumerable: true, configurable: false });
  return state as State;
}

function restoreLog(storage: RaftStorage, commit: number): LogState {
  const { index, term } = storage.truncated();
  const entries = [...storage.entries()];
  const applied = Math.max(index, storage.appliedIndex());
  const last = index + entries.length;
  assert(applied <= last, `entry ${applied} was applied, but the log ends at ${last}`);
  // An applied entry was committed, even if the hard state with that commit index was not persisted.
  return Object.seal({
    snapshotIndex: index,
    snapshotTerm: term,
    entries,
    committed: Math.max(commit, applied),
    applied,
    stable: last,
  });
}
