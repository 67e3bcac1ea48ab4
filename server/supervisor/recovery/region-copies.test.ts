import { withStorage } from '#cluster/store/disk/load-peers';
import { bytesOf, textOf } from '#kit/bytes';
import { adminCommand, encodeCommand, writeCommand } from '#kit/store/command';
import { ConfChangeType, EntryType } from '#kit/wire/raft';
import { AdminCmdType, type RaftCmdRequest } from '#kit/wire/raft-command';

import { copyOf } from './region-copies';

const peers = [1, 2, 3].map((id) => ({ id, storeId: id }));
const region = { id: 1, startKey: bytesOf(''), endKey: bytesOf(''), regionEpoch: { version: 4, confVer: 2 }, peers };
const header = (version: number, confVer = 2) => ({
  regionId: 1,
  peer: undefined,
  regionEpoch: { version, confVer },
  term: 0,
});

function put(key: string, version: number): RaftCmdRequest {
  return writeCommand(header(version), [{ type: 'put', cf: 'default', key: bytesOf(key), value: bytesOf(key) }]);
}

test('unapplied entries are part of the copy, under the rules of epochs', () => {
  const split = { splitKey: bytesOf('m'), newRegionId: 7, newPeerIds: [11, 12, 13] };
  const commands = [
    put('applied', 4),
    put('a', 4),
    put('p', 4),
    put('with an old epoch', 3),
    adminCommand(header(4), { cmdType: AdminCmdType.Split, split }),
    put('before the split was known', 4),
    adminCommand(header(5), {
      cmdType: AdminCmdType.ChangePeer,
      changePeer: { changeType: ConfChangeType.RemoveNode, peer: peers[2] },
    }),
    put('b', 5),
    // This put is rejected, because after the split its key is outside of the region.
    put('q', 5),
  ];
  const entries = commands.map((command, i) => ({
    entryType: EntryType.EntryNormal,
    term: 6,
    index: i + 6,
    data: encodeCommand(command),
  }));
  const raftState = { hardState: { term: 6, vote: 0, commit: 6 }, lastIndex: entries.at(-1)!.index, lastTerm: 6 };
  const applyState = { appliedIndex: 6, truncatedIndex: 5, truncatedTerm: 5 };
  const { writes, afterLog } = copyOf(2, withStorage({ region, raftState, applyState }, entries));
  expect(writes.map(({ key }) => textOf(key))).toEqual(['a', 'p', 'b']);
  expect(afterLog).toEqual({
    ...region,
    endKey: bytesOf('m'),
    regionEpoch: { version: 5, confVer: 3 },
    peers: peers.slice(0, 2),
  });
});
