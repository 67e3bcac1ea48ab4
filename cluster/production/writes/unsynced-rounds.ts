import { cover } from '#cluster/coverage';
import { override } from '#cluster/production/override';
import type { StorePolicies } from '#cluster/store/policies';
import { copyBytes, equalBytes } from '#kit/bytes';
import type { Engine, EngineSnapshot, WriteBatch, WriteOperation, WriteOptions } from '#kit/engine';
import type { RaftState } from '#kit/raft/state';
import { RAFT_COLUMN_FAMILY, parseRecordKey } from '#kit/store/layout';

/** A round that only advances commit indexes skips the sync. */
export function withUnsyncedRounds(disk: Engine, inner: StorePolicies): StorePolicies {
  // A solution may keep state per engine, so lab2b and lab2c always get this one object.
  const engine = new RoundEngine(disk);
  return override(inner, {
    peers: { engine },
    rounds: {
      process(_, busy) {
        const needsSync = (): boolean => busy.some((peer) => mustSync(peer.inspect()));
        if (needsSync()) return inner.rounds.process(engine, busy);
        cover('a round needed no sync');
        return engine.withoutSyncs(needsSync, () => inner.rounds.process(engine, busy));
      },
    },
  });
}

/**
 * Whether the next ready has state that must survive a crash: entries, a snapshot, a term or a vote. A commit index
 * need not survive, because a restarted node learns it from its leader.
 */
function mustSync({ log, pendingSnapshot, persisted, term, vote }: Readonly<RaftState>): boolean {
  const hasEntries = log.stable < log.snapshotIndex + log.entries.length;
  return hasEntries || pendingSnapshot !== undefined || persisted.term !== term || persisted.vote !== vote;
}

/** Passes calls to the disk, and decides which writes are synced. */
class RoundEngine implements Engine {
  readonly #disk: Engine;
  /** Defined only during `withoutSyncs`. */
  #needsSync: (() => boolean) | undefined;
  #delayed: WriteBatch = [];

  constructor(disk: Engine) {
    this.#disk = disk;
  }

  /**
   * Ignores `sync: true` while `process` runs. Also delays a batch that has only Raft states, and merges it with the
   * next batch, which applies the committed entries. That saves a round trip to LevelDB's thread.
   * @param needsSync is asked again at the write. lab2b may await something before it takes a ready, and entries can
   *   arrive meanwhile
   */
  async withoutSyncs(needsSync: () => boolean, process: () => Promise<void>): Promise<void> {
    this.#needsSync = needsSync;
    await process();
    this.#needsSync = undefined;
    if (this.#delayed.length > 0) await this.#disk.write(this.#delayed, { sync: false });
    this.#delayed = [];
  }

  write(batch: WriteBatch, options: WriteOptions): Promise<void> {
    const sync = options.sync && (this.#needsSync === undefined || this.#needsSync());
    if (this.#needsSync === undefined) return this.#disk.write(batch, { sync });
    const all = [...this.#delayed, ...batch];
    this.#delayed = !sync && all.every(isRaftState) ? all : [];
    return this.#delayed.length > 0 ? Promise.resolve() : this.#disk.write(all, { sync });
  }

  snapshot(): EngineSnapshot {
    const reader = this.#disk.snapshot();
    return this.#delayed.length === 0 ? reader : withDelayed(reader, this.#delayed);
  }

  open(): Promise<void> {
    return this.#disk.open();
  }

  close(): Promise<void> {
    return this.#disk.close();
  }
}

/** A reader that sees the delayed Raft states. They only change commit indexes, so their keys exist on the disk. */
function withDelayed(reader: EngineSnapshot, delayed: WriteBatch): EngineSnapshot {
  const delayedValue = (cf: string, key: Uint8Array): Uint8Array | undefined => {
    const last = delayed.findLast((operation) => operation.cf === cf && equalBytes(operation.key, key));
    return last?.type === 'put' ? copyBytes(last.value) : undefined;
  };
  return {
    get: async (cf, key) => delayedValue(cf, key) ?? reader.get(cf, key),
    iterator(cf, range) {
      const iterator = reader.iterator(cf, range);
      return {
        async next() {
          const entry = await iterator.next();
          return entry && { key: entry.key, value: delayedValue(cf, entry.key) ?? entry.value };
        },
        close: () => iterator.close(),
      };
    },
    close: () => reader.close(),
  };
}

function isRaftState({ cf, key }: WriteOperation): boolean {
  return cf === RAFT_COLUMN_FAMILY && parseRecordKey(key)?.kind === 'raft state';
}
