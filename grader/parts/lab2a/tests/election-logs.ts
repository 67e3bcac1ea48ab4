/** The logs of the election tests, moved by the offsets of a run. */
import type { Draws } from '#grader/parts/scenarios/draws';
import { INDEX_OFFSET, TERM_OFFSET } from '#grader/parts/scenarios/raft/election-settings';
import { entriesOf, possibleEnd } from '#grader/parts/scenarios/raft/fake-messages';
import type { ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';
import type { ScenarioContext } from '#harness/scenario/context';
import type { LogState } from '#kit/raft/state';
import { MemoryRaftStorage } from '#kit/raft/storage';

/** The last entry of a log, as a vote request names it. */
export interface LogEnd {
  readonly index: number;
  readonly logTerm: number;
}

/** Adds the run's offsets. An empty log stays empty. */
export function withOffsets(context: ScenarioContext, { index, logTerm }: LogEnd): LogEnd {
  if (index === 0) return { index, logTerm };
  return { index: index + context.setting(INDEX_OFFSET), logTerm: logTerm + context.setting(TERM_OFFSET) };
}

/** The ends of other logs, near to and far from the end of this one, which comes first. */
export function endsAround({ entries, snapshotIndex, snapshotTerm, committed }: LogState): LogEnd[] {
  const [index, logTerm] = [snapshotIndex + entries.length, entries.at(-1)?.term ?? snapshotTerm];
  const firstOfTerm = entries.find(({ term }) => term === logTerm)?.index ?? index;
  const sameTerm = [index, index + 1, 2 * index, Math.max(firstOfTerm, index - 1), firstOfTerm];
  return [
    ...sameTerm.map((each) => ({ index: each, logTerm })),
    { index: committed + 1, logTerm: logTerm + 1 },
    { index: 2 * index, logTerm: logTerm - 1 },
    { index: 0, logTerm: 0 },
  ].map((end) => possibleEnd(end));
}

/** Like `storageWith`, with the run's offsets added to all indexes and terms. */
export function storageWithOffsets(context: ScenarioContext, terms: readonly number[]): MemoryRaftStorage {
  const discarded = context.setting(INDEX_OFFSET);
  const moved = terms.map((term) => term + context.setting(TERM_OFFSET));
  const storage = new MemoryRaftStorage();
  if (discarded > 0) storage.reset(discarded, moved[0]!, []);
  storage.append(entriesOf(moved, discarded + 1));
  storage.setHardState({ term: moved.at(-1)!, vote: 0, commit: discarded });
  return storage;
}

/** The storage of a node that has discarded its whole log. Its term is some terms after that of the last entry. */
export function compactedStorage({ index, logTerm }: LogEnd, members: readonly number[]): MemoryRaftStorage {
  const storage = new MemoryRaftStorage();
  storage.reset(index, logTerm, members);
  storage.setHardState({ term: logTerm + 4, vote: 0, commit: index });
  return storage;
}

/**
 * Draws the indexes that later parts move: how far a node's log is stable, committed and applied, and the
 * `pendingConfIndex` that stays from its last leadership. An election depends on none of them.
 * @returns a description for failure messages
 */
export function drawIndexes(draws: Draws, group: ScriptedGroup, id: number): string {
  const { snapshotIndex } = group.driver(id).node.inspect().log;
  const { lastIndex } = group.status(id);
  const applied = draws.between(snapshotIndex, lastIndex - 1);
  const stable = draws.between(applied, lastIndex);
  const committed = draws.between(applied, lastIndex);
  const pendingConfIndex = draws.oneOf([0, applied, lastIndex]);
  const indexes = `stable ${stable}, committed ${committed}, applied ${applied}, pendingConfIndex ${pendingConfIndex}`;
  const what = `the test sets ${indexes}`;
  group.onState(id, what, (state) => {
    Object.assign(state.log, { stable, committed, applied });
    state.persisted = { ...state.persisted, commit: Math.min(committed, stable) };
    state.pendingConfIndex = pendingConfIndex;
  });
  return what;
}
