import { RaftNode } from '#cluster/raft-node';
import type { Ready } from '#kit/raft/ready';
import { commandOf } from '#kit/store/command';
import { type Entry, EntryType } from '#kit/wire/raft';

/**
 * The Raft node of a region whose peers have roles (part 5c). Part 2b applies a command from the data of each entry,
 * and part 5c has the command inside of its own data. So the entries to apply are shown as the commands that they
 * contain. Those to persist stay as they are.
 */
export class JointRaftNode extends RaftNode {
  override ready(): Ready {
    const ready = super.ready();
    if (!ready.committedEntries.some(isChange)) return ready;
    return {
      ...ready,
      committedEntries: ready.committedEntries.map((entry) => (isChange(entry) ? asCommand(entry) : entry)),
    };
  }
}

function isChange({ entryType }: Entry): boolean {
  return entryType === EntryType.EntryConfChangeV2;
}

function asCommand(entry: Entry): Entry {
  return { ...entry, entryType: EntryType.EntryConfChange, data: commandOf(entry) };
}
