import type { Message } from '#kit/wire/raft';

/** Each proposal produces one append per follower. Merges consecutive ones, so that the follower responds only once. */
export function mergeAppends(appends: readonly Message[], maxBytes: number): Message[] {
  const merged: Message[] = [];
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
      merged.push(message);
    }
  }
  return merged;
}
