/**
 * Fewer waits for the disk, and fewer messages. A leader sends its appends before it writes their entries, so the
 * followers write them at the same time (Raft thesis, section 10.2.1). And a round whose only news is a commit index
 * needs no sync: after a restart, a node learns it from its leader.
 */
import type { Engine, WriteBatch, WriteOperation } from '#kit/engine';
import type { RaftState } from '#kit/raft/state';
import { RAFT_COLUMN_FAMILY, parseRecordKey } from '#kit/store/layout';
import { type Message, MessageType } from '#kit/wire/raft';

/** Whether the next ready has state that a crash must not undo: entries, a snapshot, a term or a vote. */
export function mustSync({ log, pendingSnapshot, persisted, term, vote }: Readonly<RaftState>): boolean {
  const hasEntries = log.stable < log.snapshotIndex + log.entries.length;
  return hasEntries || pendingSnapshot !== undefined || persisted.term !== term || persisted.vote !== vote;
}

/**
 * Calls `process` with an engine that syncs no write. A write of commit indexes waits for the next write, with the
 * entries that they commit: each write costs a round trip to another thread.
 */
export async function withoutSyncs(engine: Engine, process: (engine: Engine) => Promise<void>): Promise<void> {
  let waiting: WriteBatch = [];
  const write = async (batch: WriteBatch): Promise<void> => {
    const all = [...waiting, ...batch];
    waiting = all.every(isRaftState) ? all : [];
    if (waiting.length === 0) await engine.write(all, { sync: false });
  };
  await process({ open: () => engine.open(), close: () => engine.close(), snapshot: () => engine.snapshot(), write });
  if (waiting.length > 0) await engine.write(waiting, { sync: false });
}

function isRaftState({ cf, key }: WriteOperation): boolean {
  return cf === RAFT_COLUMN_FAMILY && parseRecordKey(key)?.kind === 'raft state';
}

/**
 * Divides the messages of a node between two rounds into appends that may leave now, and others. The leader has counted
 * its own copies of the last entries already, but they are not durable. So the commit index of these appends is
 * limited.
 */
export function earlyAppends(state: Readonly<RaftState>): { readonly appends: Message[]; readonly others: Message[] } {
  const { role, term, persisted, messages, log, config } = state;
  if (role !== 'leader' || persisted.term !== term) return { appends: [], others: messages };
  const isAppend = ({ msgType }: Message): boolean => msgType === MessageType.MsgAppend;
  const appends = joined(messages.filter(isAppend), config.maxAppendBytes);
  return {
    appends: appends.map((message) => ({ ...message, commit: Math.min(message.commit, log.stable) })),
    others: messages.filter((message) => !isAppend(message)),
  };
}

/** Each proposal makes an append. Those that continue each other become one, which the follower answers once. */
function joined(appends: readonly Message[], maxBytes: number): Message[] {
  const found: Message[] = [];
  /** For each follower, its last append, and the bytes in it. */
  const last = new Map<number, { readonly message: Message; bytes: number }>();
  for (const append of appends) {
    const bytes = append.entries.reduce((sum, { data }) => sum + data.length, 0);
    const before = last.get(append.to);
    const continues = before !== undefined && before.message.index + before.message.entries.length === append.index;
    if (continues && append.entries.length > 0 && before.bytes + bytes <= maxBytes) {
      before.message.entries.push(...append.entries);
      before.message.commit = append.commit;
      before.bytes += bytes;
    } else {
      const message = { ...append, entries: [...append.entries] };
      last.set(append.to, { message, bytes });
      found.push(message);
    }
  }
  return found;
}
