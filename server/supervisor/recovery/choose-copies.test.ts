import { withStorage } from '#cluster/store/disk/load-peers';
import { changePeer, headerOf, putOf, splitOf } from '#cluster/store/testing/driven-cluster';
import { bytesOf } from '#kit/bytes';
import { adminCommand, encodeCommand } from '#kit/store/command';
import { contains } from '#kit/store/key-range';
import { type Peer, PeerRole, type Region } from '#kit/wire/meta';
import { ConfChangeType, EntryType } from '#kit/wire/raft';
import type { RaftCmdRequest } from '#kit/wire/raft-command';

import { chooseCopies } from './choose-copies';
import { copyOf, type RegionCopy } from './region-copies';

interface Sample {
  readonly id?: number;
  readonly range?: readonly [string, string];
  readonly version?: number;
  readonly storeId?: number;
  readonly peers?: Peer[];
  /** The entries after index 5, each with its term. One without a command is the empty entry of a leader. */
  readonly log?: readonly (readonly [number, ((region: Region) => RaftCmdRequest)?])[];
  readonly commit?: number;
}

const peer = (id: number): Peer => ({ id, storeId: id });
const put = (region: Region) => putOf(region, 'z', 'value');
const split = (region: Region) => splitOf(region, 'k', 7);

function copy(sample: Sample): RegionCopy {
  const {
    id = 1,
    range = ['', ''],
    version = 1,
    storeId = 1,
    peers = [1, 2, 3].map(peer),
    log = [],
    commit = 5,
  } = sample;
  const region = {
    id,
    startKey: bytesOf(range[0]),
    endKey: bytesOf(range[1]),
    regionEpoch: { version, confVer: 1 },
    peers,
  };
  const entries = log.map(([term, command], i) => ({
    entryType: EntryType.EntryNormal,
    term,
    index: 6 + i,
    data: command === undefined ? bytesOf('') : encodeCommand(command(region)),
  }));
  const raftState = {
    hardState: { term: 9, vote: 0, commit },
    lastIndex: 5 + log.length,
    lastTerm: log.at(-1)?.[0] ?? 1,
  };
  const applyState = { appliedIndex: 5, truncatedIndex: 5, truncatedTerm: 1 };
  return copyOf(storeId, withStorage({ region, raftState, applyState }, entries));
}

/**
 * For four sample keys, the chosen copy as `region@store`. `?` is appended if its last writes may be missing; `-` means
 * that there is no copy.
 */
function sources(copies: readonly RegionCopy[]): string[] {
  const { pieces, lost, incomplete } = chooseCopies(copies);
  return ['a', 'h', 'n', 'z'].map((key) => {
    const found = pieces.filter(({ range }) => contains(range, bytesOf(key)));
    const isLost = lost.some((range) => contains(range, bytesOf(key)));
    expect(found.length + Number(isLost)).toBe(1);
    const isIncomplete = incomplete.some((range) => contains(range, bytesOf(key)));
    return found[0] === undefined
      ? '-'
      : `${found[0].copy.region.id}@${found[0].copy.storeId}${isIncomplete ? '?' : ''}`;
  });
}

test('each key is read from the copy with the most up-to-date log, and it is known whether a majority is there', () => {
  const left = [copy({ range: ['', 'k'] }), copy({ range: ['', 'k'], storeId: 2, log: [[2, put]] })];
  const right = copy({ id: 7, range: ['k', ''], storeId: 2 });
  expect(sources([...left, right])).toEqual(['1@2', '1@2', '7@2?', '7@2?']);
});

test('a region that was split off wins against an old copy of the whole, wherever it is', () => {
  const old = copy({ id: 1, range: ['', ''], storeId: 1 });
  const middle = copy({ id: 7, range: ['g', 'm'], version: 3, storeId: 2 });
  const first = copy({ id: 9, range: ['', 'b'], version: 2, storeId: 3 });
  expect(sources([old, middle, first])).toEqual(['9@3?', '7@2?', '1@1?', '1@1?']);
});

test('keys without a copy are lost', () => {
  expect(sources([copy({ id: 7, range: ['g', 'm'] })])).toEqual(['-', '7@1?', '-', '-']);
  expect(sources([])).toEqual(['-', '-', '-', '-']);
});

test('a split counts only if the winning log has it', () => {
  const uncommitted = copy({ storeId: 1, log: [[2, split]] });
  expect(sources([uncommitted, copy({ storeId: 2, log: [[3, put]] })])).toEqual(['1@2', '1@2', '1@2', '1@2']);
  // A lost store may have applied the split, and may have acknowledged writes of the right half.
  expect(sources([uncommitted, copy({ storeId: 2 })])).toEqual(['1@1', '1@1', '1@1?', '1@1?']);
});

test('if the right half of a split is lost, its keys come from a copy that has missed the split', () => {
  const left = copy({ range: ['', 'k'], version: 2, log: [[2, put]] });
  expect(sources([left, copy({ storeId: 2 })])).toEqual(['1@1', '1@1', '1@2?', '1@2?']);
});

test('a log with a later term loses if it lacks an entry that is known to be committed', () => {
  const peers = [1, 2, 3, 4, 5].map(peer);
  const later = copy({ storeId: 2, peers, log: [[3, put]] });
  expect(sources([copy({ peers, log: [[2, put]], commit: 6 }), later])[0]).toBe('1@1?');
  expect(sources([copy({ peers, log: [[2, put]] }), later])[0]).toBe('1@2?');
});

test('without a majority, the empty entry of a later term does not replace a write', () => {
  const peers = [1, 2, 3, 4, 5].map(peer);
  const copies = [copy({ peers, log: [[2, put]] }), copy({ storeId: 2, peers, log: [[3]] })];
  expect(sources(copies)[0]).toBe('1@1?');
  expect(sources([...copies, copy({ storeId: 3, peers })])[0]).toBe('1@2');
});

test('the majority is one of the voters with which the log ends', () => {
  const learner = { ...peer(4), role: PeerRole.Learner };
  const peers = [peer(1), peer(2), learner];
  expect(sources([copy({ peers }), copy({ peers, storeId: 4 })])[0]).toBe('1@1?');
  const add = (region: Region) => adminCommand(headerOf(region), changePeer(ConfChangeType.AddNode, peer(4)));
  expect(sources([copy({ log: [[2, add]] }), copy({ storeId: 2 })])[0]).toBe('1@1?');
});

test('an older copy of a folder is read, but counts for no majority', () => {
  const old = { ...copy({ storeId: 2, log: [[2, put]] }), isOld: true };
  expect(sources([copy({}), old])).toEqual(['1@2?', '1@2?', '1@2?', '1@2?']);
});

test('neighbouring ranges are listed as one', () => {
  const halves = [copy({ range: ['', 'k'], version: 2 }), copy({ id: 7, range: ['k', 't'], version: 3 })];
  expect(chooseCopies(halves)).toMatchObject({ incomplete: [{ end: bytesOf('t') }], lost: [{ start: bytesOf('t') }] });
});
