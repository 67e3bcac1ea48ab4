import { bytesOf } from '#kit/bytes';
import { MemTree } from '#kit/engines/mem-tree';
import type { LogState } from '#kit/raft/state';
import { encodeCommand, writeCommand } from '#kit/store/command';
import { sampleRegion } from '#cluster/store/testing/sample-region';
import { EntryType } from '#kit/wire/raft';

import { RegionHistory } from './region-history';

const header = { regionId: 7, regionEpoch: { confVer: 1, version: 1 }, peer: undefined, term: 0 };

/** A log whose entries from index 1 on have these terms. Each entry writes its own term as the value. */
function logOf(terms: readonly number[], committed = terms.length): LogState {
  const entries = terms.map((term, i) => {
    const data = encodeCommand(
      writeCommand(header, [{ type: 'put', cf: 'default', key: bytesOf('k'), value: bytesOf(String(term)) }]),
    );
    return { entryType: EntryType.EntryNormal, term, index: i + 1, data };
  });
  return { entries, committed, applied: 0, stable: 0, snapshotIndex: 0, snapshotTerm: 0 };
}

function valuesOf(history: RegionHistory): (string | undefined)[] {
  const values = Array.from({ length: history.last }, (_, i) => history.at(i + 1)!.data.get('default', bytesOf('k')));
  return values.map((value) => value && new TextDecoder().decode(value));
}

function historyWith(peers: number): RegionHistory {
  const region = sampleRegion({ peers: sampleRegion().peers.slice(0, peers) });
  return new RegionHistory(0, { region, data: MemTree.empty() });
}

test('entries that the only member of a region has committed, but lost unwritten in a crash, are replaced', () => {
  const history = historyWith(1);
  history.committed(logOf([1, 2, 2, 2]));
  history.committed(logOf([1, 2], 2));
  expect(valuesOf(history)).toEqual(['1', '2', '2', '2']);
  history.committed(logOf([1, 2, 3]));
  expect(valuesOf(history)).toEqual(['1', '2', '3']);
});

test('a region with several members never loses a committed entry', () => {
  const history = historyWith(3);
  history.committed(logOf([1, 2, 2]));
  history.committed(logOf([1, 3, 3, 3]));
  expect(valuesOf(history)).toEqual(['1', '2', '2', '3']);
});
