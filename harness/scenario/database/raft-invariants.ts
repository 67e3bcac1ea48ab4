import type { NoteData } from '#harness/trace/vocabulary';
import type { LogState, RaftState } from '#kit/raft/state';

type Broken = NoteData['broken'];

/** The values before a call that the invariants compare with. */
export interface StateBefore extends Pick<RaftState, 'term' | 'vote' | 'role'> {
  readonly commit: number;
  readonly applied: number;
}

export function stateBefore({ term, vote, role, log }: RaftState): StateBefore {
  return { term, vote, role, commit: log.committed, applied: log.applied };
}

/** Only the end of a log is checked, because a call changes a log at its end. */
const ENTRIES_CHECKED = 16;

/** The first invariant of `kit/raft/state.ts` that a call of the node has broken. */
export function brokenInvariant(state: RaftState, before: StateBefore): Broken | undefined {
  return wentBack(state, before) ?? brokenLog(state.log) ?? brokenProgress(state, before);
}

function wentBack({ term, vote, log }: RaftState, before: StateBefore): Broken | undefined {
  if (term < before.term) return { field: 'term', what: `The term went back from ${before.term} to ${term}.` };
  if (term === before.term && before.vote !== 0 && vote !== before.vote)
    return { field: 'vote', what: `The vote of term ${term} changed from ${before.vote} to ${vote}.` };
  if (log.committed < before.commit)
    return { field: 'commit', what: `The commit index went back from ${before.commit} to ${log.committed}.` };
  if (log.applied < before.applied)
    return { field: 'applied', what: `The applied index went back from ${before.applied} to ${log.applied}.` };
  return undefined;
}

function brokenLog(log: LogState): Broken | undefined {
  const { snapshotIndex, snapshotTerm, entries, committed, applied, stable } = log;
  for (let i = Math.max(0, entries.length - ENTRIES_CHECKED); i < entries.length; i++) {
    const { index, term } = entries[i]!;
    const previous = entries[i - 1] ?? { index: snapshotIndex, term: snapshotTerm };
    if (index !== snapshotIndex + 1 + i)
      return { field: 'log', what: `The log has entry ${index} in the place of entry ${snapshotIndex + 1 + i}.` };
    if (term < previous.term)
      return {
        field: 'log',
        what: `Entry ${index}@${term} follows ${previous.index}@${previous.term}, of a later term.`,
      };
  }
  const last = lastIndex(log);
  if (committed > last)
    return { field: 'commit', what: `The commit index is ${committed}, but the log ends at ${last}.` };
  if (applied > committed)
    return { field: 'applied', what: `The applied index is ${applied}, but the commit index is ${committed}.` };
  if (snapshotIndex > applied)
    return { field: 'log', what: `The log is compacted up to ${snapshotIndex}, but the applied index is ${applied}.` };
  if (stable > last) return { field: 'stable', what: `The stable index is ${stable}, but the log ends at ${last}.` };
  return undefined;
}

function brokenProgress({ config, role, term, log, progress }: RaftState, before: StateBefore): Broken | undefined {
  if (role !== 'leader') return undefined;
  const isNew = before.role !== 'leader' || before.term !== term;
  for (const [id, { match, next }] of progress) {
    const field = `progress ${id} match`;
    if (isNew && id !== config.id && match !== 0)
      return { field, what: `The new leader has \`match\` ${match} for node ${id}, which has acknowledged nothing.` };
    if (match > lastIndex(log))
      return {
        field,
        what: `The leader has \`match\` ${match} for node ${id}, but its log ends at ${lastIndex(log)}.`,
      };
    if (id !== config.id && next <= match)
      return {
        field: `progress ${id} next`,
        what: `The leader has \`next\` ${next} for node ${id}, which is not greater than \`match\` ${match}.`,
      };
  }
  return undefined;
}

function lastIndex({ snapshotIndex, entries }: LogState): number {
  return snapshotIndex + entries.length;
}
