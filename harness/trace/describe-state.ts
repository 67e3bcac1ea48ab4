import type { EntryPosition, LogFacts } from '#harness/trace/facts';
import type { StateNote } from '#harness/trace/vocabulary';
import { describeConfState } from '#kit/raft/conf-state';
import { printBytes } from '#kit/bytes';
import type { Reads } from '#kit/raft/reads';
import type { LogState, Progress, RaftState } from '#kit/raft/state';
import { describeIndexes } from '#harness/trace/describe-ready';

/** The maximum number of entries of a log that are listed. */
const ENTRIES_SHOWN = 6;

/** The maximum number of entries in the facts of a log. */
export const ENTRIES_KEPT = 12;

/**
 * Describes a Raft node's internal state as the fields of a `state` event. They cover the log, the stable index, votes
 * and pre-votes, the pending membership change, pending reads, the lease, and the configuration if some members do not
 * vote. For a leader, they also cover a leader transfer and the progress of each member.
 *
 * Fields that do not apply are empty. Never throws, although the solution may have left the state invalid.
 * @param nameOf the name of a member in the fields
 */
export function describeState(
  state: Readonly<RaftState>,
  nameOf: (id: number) => string = (id) => `node ${id}`,
): StateNote {
  try {
    const {
      role,
      vote,
      votes,
      progress,
      log,
      members,
      confState,
      config,
      transferTarget,
      transferElapsed,
      pendingConfIndex,
    } = state;
    const ofMembers = members
      .filter((id) => id !== config.id)
      .map((id) => [nameOf(id), role === 'leader' ? describeProgress(progress.get(id)) : ''] as const);
    return {
      vote: vote === 0 ? '' : vote,
      log: describeLog(log),
      logFacts: logFacts(log.entries, log),
      stable: log.stable,
      votes:
        role === 'candidate'
          ? [...votes].map(([id, granted]) => `${granted ? 'yes' : 'no'} from ${id}`).join(', ')
          : '',
      transfer:
        transferTarget === 0 ? '' : `to ${nameOf(transferTarget)}, ${transferElapsed} of ${config.electionTicks} ticks`,
      change: pendingConfIndex > log.applied ? `pendingConfIndex ${pendingConfIndex}, applied ${log.applied}` : '',
      ...(config.preVote === 'asks' ? { 'pre-votes': describePreVotes(state) } : {}),
      ...(config.readsWithoutLog ? { reads: describeReads(state.reads) } : {}),
      ...(config.lease !== null ? { lease: describeLease(state) } : {}),
      ...(config.jointConsensus ? { configuration: describeConfState(confState) } : {}),
      ...Object.fromEntries(ofMembers),
      progressFields: ofMembers.map(([name]) => name),
    };
  } catch {
    return {};
  }
}

/** Describes the pre-vote round in progress, if there is one: `round "17", yes from 1, 3`. */
function describePreVotes({ role, leader, preVoteRound, preVotes }: Readonly<RaftState>): string {
  if (role !== 'follower' || leader !== 0 || preVotes.size === 0) return '';
  return `round "${preVoteRound}", yes from ${[...preVotes].join(', ') || 'none'}`;
}

/**
 * Describes the reads that are queued, are being confirmed, or have their read index: `wait: "b"; round "3" for "a",
 * index 7, answered by 1; at index 5: "c"`.
 */
export function describeReads({ waiting, confirming, round, index, answered, confirmed }: Reads): string {
  const names = (reads: readonly { readonly context: Uint8Array }[]): string =>
    reads.map(({ context }) => printBytes(context)).join(', ');
  const parts = [
    ...(waiting.length > 0 ? [`wait: ${names(waiting)}`] : []),
    ...(confirming.length > 0
      ? [`round "${round}" for ${names(confirming)}, index ${index}, answered by ${[...answered].join(', ') || 'none'}`]
      : []),
    ...confirmed.map((read) => `at index ${read.index}: ${names([read])}`),
  ];
  return parts.join('; ');
}

/**
 * Describes a leader's lease (`latest round began at 1000.0 ms, lease ends at 1073.6
 * ms`) or a follower's promise (`promised at 2000.0 ms`). The times are on the node's own clock.
 */
function describeLease({ role, reads }: Readonly<RaftState>): string {
  const at = (ms: number): string => `at ${ms.toFixed(1)} ms`;
  if (role !== 'leader') return `promised ${at(reads.promisedAt)}`;
  if (reads.hasTransferred) return 'given up for a transfer';
  return reads.leaseEndsAt === -Infinity
    ? ''
    : `latest round began ${at(reads.roundBeganAt)}, lease ends ${at(reads.leaseEndsAt)}`;
}

/** Describes a log by index and term (`1@1 2@1`), and the compacted prefix before these entries. */
export function describeLog({ entries, snapshotIndex, snapshotTerm }: LogState): string {
  const hidden = entries.length - ENTRIES_SHOWN;
  const shown = `${hidden > 0 ? '… ' : ''}${describeIndexes(hidden > 0 ? entries.slice(hidden) : entries)}`;
  return snapshotIndex === 0 ? shown : `${shown}, after ${snapshotIndex}@${snapshotTerm}`;
}

/** Leaves out the holes that a solution may have made in the array. */
export function logFacts(
  entries: readonly { readonly index: number; readonly term: number }[],
  { snapshotIndex, snapshotTerm } = { snapshotIndex: 0, snapshotTerm: 0 },
): LogFacts {
  return {
    entries: entries.slice(-ENTRIES_KEPT).filter(Boolean).map(entryPosition),
    ...(snapshotIndex !== 0 && { snapshot: entryPosition({ index: snapshotIndex, term: snapshotTerm }) }),
  };
}

/** A solution may have stored values of any type, and facts must be plain JSON. */
export function entryPosition({ index, term }: { readonly index: number; readonly term: number }): EntryPosition {
  return [Number(index), Number(term)];
}

/** Describes a member's replication progress: `match 3, next 5, in flight 4`. */
function describeProgress(progress: Progress | undefined): string {
  if (progress === undefined) return 'no progress';
  const { match, next, probing, inflight, active } = progress;
  const more = [
    ...(probing ? ['probing'] : []),
    ...(inflight.length > 0 ? [`in flight ${inflight.join(' ')}`] : []),
    ...(active ? [] : ['not active']),
  ];
  return [`match ${match}`, `next ${next}`, ...more].join(', ');
}

/**
 * Describes the election timer as elapsed and total ticks: `6 of 13 ticks`. On a leader, this timer triggers the quorum
 * check.
 */
export function describeTimer({ electionElapsed, electionTimeout }: Readonly<RaftState>): string {
  return `${electionElapsed} of ${electionTimeout} ticks`;
}
