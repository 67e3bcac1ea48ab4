/** A scripted group whose ids and entries follow the settings of `log-settings.ts`. */
import { ScriptedGroup, entryResult } from '#grader/parts/scenarios/raft/scripted-group';
import { type MemberConfig, ScriptedMember } from '#grader/parts/scenarios/raft/scripted-member';
import { raftSettings } from '#grader/parts/scenarios/settings';
import type { ScenarioContext } from '#harness/scenario/context';
import { printBytes } from '#kit/bytes';
import type { RaftState } from '#kit/raft/state';
import type { MemoryRaftStorage } from '#kit/raft/storage';
import { type Entry, EntryType } from '#kit/wire/raft';

import { ID_OFFSET, type Position } from './log-settings';

/** Starts one node per storage. Their ids are counted from the run's `idOffset`. */
export async function startDrawnGroup(
  context: ScenarioContext,
  storages: readonly MemoryRaftStorage[],
  options: Partial<MemberConfig>,
): Promise<ScriptedGroup> {
  const ids = storages.map((_, i) => context.setting(ID_OFFSET) + i + 1);
  const members: ScriptedMember[] = [];
  for (const [i, id] of ids.entries()) {
    const config = { id, members: ids, ...raftSettings(context), sendsSnapshots: false, ...options };
    members.push(await ScriptedMember.start(context, config, storages[i]));
  }
  return new ScriptedGroup(context, members);
}

/**
 * Proposes the data and the type of an entry. The host passes a type only through lab3a, so for such an entry this
 * function calls `propose` itself.
 */
export function proposeEntry(group: ScriptedGroup, id: number, { data, entryType }: Entry): Position {
  const { index, term } =
    entryType === EntryType.EntryNormal
      ? group.propose(id, data)
      : group.onState(
          id,
          `propose ${printBytes(data)} as ${EntryType[entryType]}`,
          (state, code) => code.load('#labs/lab2a/replication').propose(state, data, entryType),
          entryResult,
        );
  return { index, term };
}

/** Gives a leader other members, as lab3a does. */
export function changeMembers(state: RaftState, members: readonly number[]): void {
  const { log, progress } = state;
  const next = log.snapshotIndex + log.entries.length + 1;
  for (const id of state.members) if (!members.includes(id)) progress.delete(id);
  for (const id of members)
    if (!state.members.includes(id)) progress.set(id, { match: 0, next, probing: true, inflight: [], active: true });
  state.members = [...members];
}
