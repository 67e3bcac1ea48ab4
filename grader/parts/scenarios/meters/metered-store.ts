import { putOperation } from '#grader/parts/scenarios/store/commands';
import type { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import { ScriptedStore } from '#grader/parts/scenarios/store/scripted-store';
import type { ScenarioContext } from '#harness/scenario/context';
import type { NodeCode } from '#harness/scenario/node-code';
import { bytesOf } from '#kit/bytes';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { Engine, WriteBatch, WriteOperation } from '#kit/engine';
import { makeEntry } from '#kit/raft/message';
import { putEntry } from '#kit/store/records';
import type { Counts } from '#grader/costs/units';
import { numberedKeys, times } from '#grader/costs/workload';

import { DiskMeter } from './disk-meter';

/** The code of one store, and an engine that counts its calls. */
export class MeteredStore {
  private constructor(
    readonly code: NodeCode,
    readonly engine: Engine,
    readonly meter: DiskMeter,
  ) {}

  static async start(context: ScenarioContext, records: WriteBatch): Promise<MeteredStore> {
    const { code, engine } = await ScriptedStore.start(context);
    await engine.write(records, { sync: true });
    const meter = new DiskMeter(context.simulation);
    return new MeteredStore(code, meter.watch(engine), meter);
  }

  /** The costs of a function that adds to a batch, which its caller would write. */
  countBatch(fill: (batch: WriteOperation[]) => unknown): Promise<Counts> {
    const batch: WriteOperation[] = [];
    return this.meter.count(
      () => fill(batch),
      () => this.meter.addBatch(batch),
    );
  }

  /** The costs of calls that propose commands to the peer's Raft node. */
  countProposals({ raft }: FakePeer, propose: () => void): Promise<Counts> {
    const before = raft.entries.length;
    return this.meter.count(propose, () => {
      for (const { data } of raft.entries.slice(before)) {
        this.meter.add('entries proposed');
        this.meter.add('bytes sent', data.length);
      }
    });
  }
}

/**
 * Gives the peer a past: `discarded` entries that are compacted, and then `kept` applied ones.
 *
 * @returns the records of the kept entries
 */
export function giveLog(peer: FakePeer, discarded: number, kept: number): WriteBatch {
  const { raft, regionId } = peer;
  const lastIndex = discarded + kept;
  raft.startAfter(lastIndex);
  // This ready is dropped, so that the next one has no change of the hard state.
  raft.ready();
  peer.raftState = { hardState: raft.hardState, lastIndex, lastTerm: 1 };
  peer.applyState = { appliedIndex: lastIndex, truncatedIndex: discarded, truncatedTerm: 1 };
  return times(kept, (i) => putEntry(regionId, makeEntry(1, discarded + i + 1, bytesOf('old'))));
}

/** No workload has a peer of this region. */
const OTHER_REGION = 100;

/** Keys before and after those that begin with `k`, in every family of data, and the log of another region. */
export function otherData(count: number): WriteBatch {
  const keys = [...numberedKeys('a', count), ...numberedKeys('z', count)];
  return [
    ...DATA_COLUMN_FAMILIES.flatMap((cf) => keys.map((key) => putOperation(key, 'other', cf))),
    ...times(count, (i) => putEntry(OTHER_REGION, makeEntry(1, i + 1, bytesOf('other')))),
  ];
}
