/** The settings that vary the numbers and the entries in the scripted tests of logs, readies and snapshots. */
import * as shared from '#grader/parts/scenarios/settings';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Setting } from '#harness/scenario/settings';
import { bytesOf } from '#kit/bytes';
import { makeEntry } from '#kit/raft/message';
import { MemoryRaftStorage } from '#kit/raft/storage';
import { type Entry, EntryType } from '#kit/wire/raft';

/** Numbers that are counted from these soon need a 33rd bit, or a 16th digit, which changes their order as texts. */
const OFFSETS = [2 ** 32 - 3, 10 ** 15 - 3];

export const INDEX_OFFSET = { ...shared.INDEX_OFFSET, values: OFFSETS };
export const TERM_OFFSET = { ...shared.TERM_OFFSET, values: OFFSETS };
export const ID_OFFSET = { ...shared.ID_OFFSET, values: OFFSETS };

export const ALL_ENTRY_TYPES: Setting<boolean> = {
  name: 'allEntryTypes',
  meaning: 'Whether the entries have all values of `entryType`, and not just `EntryNormal`.',
  default: false,
  values: [true],
};

/** What `logOrigin` and `drawnEntry` read. */
export const LOG_SETTINGS: readonly Setting[] = [INDEX_OFFSET, TERM_OFFSET, ALL_ENTRY_TYPES, shared.VALUE_PREFIX];

export type Position = Readonly<Pick<Entry, 'index' | 'term'>>;

/** The origin of a new log. */
export const NO_ENTRY: Position = { index: 0, term: 0 };

/** The entry after which the logs of a run begin. Only "entry 0" has term 0, so one offset also moves the other. */
export function logOrigin(context: ScenarioContext): Position {
  const [index, term] = [context.setting(INDEX_OFFSET), context.setting(TERM_OFFSET)];
  return index + term === 0 ? NO_ENTRY : { index: Math.max(1, index), term: Math.max(1, term) };
}

/** The storage of a node that has discarded all of its entries, up to `origin`. */
export function storageAfter({ index, term }: Position): MemoryRaftStorage {
  const storage = new MemoryRaftStorage();
  storage.reset(index, term, []);
  storage.setHardState({ term, vote: 0, commit: index });
  return storage;
}

const TINY_DATA = ['', 'a', 'b', 'cd', 'e'].map((text) => bytesOf(text));

/** Whether these are the data of a `tinyEntry`. */
export function isTiny(data: Uint8Array): boolean {
  return TINY_DATA.includes(data);
}

const ENTRY_TYPES = [EntryType.EntryNormal, EntryType.EntryConfChange, EntryType.EntryConfChangeV2];

/** An entry with the run's types and prefix. Its type depends on its position, so all copies of an entry agree. */
export function drawnEntry(context: ScenarioContext, { index, term }: Position, data: Uint8Array): Entry {
  const type = context.setting(ALL_ENTRY_TYPES) ? ENTRY_TYPES[(index + term) % ENTRY_TYPES.length] : undefined;
  return makeEntry(term, index, shared.withPrefix(context, shared.VALUE_PREFIX, data), type);
}

/** An entry of the padding, for tests that copy and compare its data often. Its content depends on its position. */
export function tinyEntry({ index, term }: Position): Entry {
  const type = index % 7 === 0 ? EntryType.EntryConfChange : EntryType.EntryNormal;
  return makeEntry(term, index, TINY_DATA[(index + term) % TINY_DATA.length], type);
}
