/** The clauses that are common to the two functions that apply an admin command. */
import type { Call, Clause, Effect, Values } from '#grader/diagnosis/contracts/contract';
import type { WriteOperation } from '#kit/engine';
import { MemTree } from '#kit/engines/mem-tree';
import { describeKey } from '#kit/store/describe-record';
import { RAFT_COLUMN_FAMILY, parseRecordKey } from '#kit/store/layout';
import type { RegionState } from '#kit/store/records';
import type { RegionPeer } from '#kit/store/region-peer';
import type { AppliedAdmin } from '#kit/store/store-peer';
import type { Region } from '#kit/wire/meta';
import { AdminCmdType } from '#kit/wire/raft-command';

import { regionFields, sideBySide } from './fields';

const WAITS_FOR_WRITE: Clause = {
  broken: 'started or discarded a peer before the batch was written',
  hint: 'Which records are on disk if the store crashes right after this call? When is the batch written?',
};
const KEEPS_OLD_REGION: Clause = {
  broken: 'modified the old region object instead of building a new object',
  hint: 'Who else still holds the old region object, its epoch or its list of peers?',
};
const UPDATES_REGION_IN_TIME: Clause = {
  broken: 'returned before it had updated `peer.region`',
  hint: 'The next entry of the batch is checked before `afterWrite` runs. Which region must it find?',
};
const STORES_RECORDS: Clause = {
  broken: 'returned before it had added a required record to the batch',
  hint:
    'After a restart, the store knows only its disk, and the batch is written before `afterWrite` runs. ' +
    'Which records must show the result of this command?',
};
const STORES_NOTHING_ELSE: Clause = {
  broken: 'added an unexpected operation to the batch',
  hint: 'Which records does this command change on this store, and which must stay as they are?',
};
const RESPONDS: Clause = {
  broken: 'did not return a response of the right type',
  hint: 'Which field tells the sender the type of an admin response?',
};
const CALLS_NOTHING_ELSE: Clause = {
  broken: 'returned an `afterWrite` that starts or discards too many peers',
  hint: 'Which peer, if any, does this command create or remove on this store?',
};

type HostMethod = 'startPeer' | 'discard';

/** The one call that `afterWrite` makes. */
export interface HostCall {
  readonly method: HostMethod;
  /** The clause that is broken if the call is missing. Without a clause, the call is optional. */
  readonly clause?: Clause;
  /** Adds the checks of the call's argument. */
  readonly watch: (later: Call) => void;
}

/** Records what a call does with its peer and its batch. */
export class Applying {
  private readonly earlier: ReadonlySet<WriteOperation>;
  private readonly oldRegion: Region;

  constructor(
    private readonly call: Call,
    private readonly peer: RegionPeer,
    private readonly batch: readonly WriteOperation[],
  ) {
    this.earlier = new Set(batch);
    watchHost(call, peer, (effect) =>
      call.expect(WAITS_FOR_WRITE, { [effect.method]: ['no call yet', 'called'] }, effect),
    );
    const { region } = peer;
    this.oldRegion = region;
    const fields = regionFields(region);
    call.onReturn(() => call.expect(KEEPS_OLD_REGION, sideBySide(fields, regionFields(region))));
  }

  /** Checks only that `peer.region` was replaced. A wrong new region is another mistake. */
  expectRegionUpdated(expected: Region): void {
    if (this.peer.region === this.oldRegion)
      this.call.expect(UPDATES_REGION_IN_TIME, sideBySide(regionFields(expected), regionFields(this.oldRegion)));
  }

  /** The disk as the batch leaves it. */
  get written(): MemTree {
    return MemTree.empty().apply(this.batch);
  }

  /**
   * Checks that the call has added exactly these records to the batch. Like the tests, it also allows deletes of other
   * records of the same regions.
   */
  expectRecords(keys: readonly Uint8Array[]): void {
    const regionIds = keys.map((key) => parseRecordKey(key)?.regionId);
    const isFree = ({ type, cf, key }: WriteOperation): boolean =>
      type === 'delete' && cf === RAFT_COLUMN_FAMILY && regionIds.includes(parseRecordKey(key)?.regionId);
    const added = this.batch.filter((operation) => !this.earlier.has(operation) && !isFree(operation));
    const expected = new Set(keys.map((key) => showKey(RAFT_COLUMN_FAMILY, key)));
    const yours = new Map(added.map(({ type, cf, key }) => [showKey(cf, key), type]));
    const values = (): Values =>
      Object.fromEntries(
        [...expected, ...yours.keys()].map((name) => [name, [expected.has(name) ? 'put' : undefined, yours.get(name)]]),
      );
    const hasAll = [...expected].every((name) => yours.has(name));
    this.call.check(hasAll, STORES_RECORDS, values);
    this.call.check(yours.size === expected.size, STORES_NOTHING_ELSE, values);
  }

  expectResponse(cmdType: AdminCmdType, applied: AppliedAdmin | undefined): void {
    const response = applied?.response;
    this.call.expect(RESPONDS, {
      cmdType: [AdminCmdType[cmdType], response ? AdminCmdType[response.cmdType] : 'no response'],
    });
  }

  /** Checks that `afterWrite` makes this call and no other, or no call if `expected` is missing. */
  expectAfterWrite(applied: AppliedAdmin, expected?: HostCall): void {
    const wanted = expected === undefined ? [] : [expected.method];
    if (applied.afterWrite === undefined && expected?.clause !== undefined)
      this.call.expect(expected.clause, { afterWrite: [`calls ${expected.method}`, undefined] });
    this.call.follow(applied, 'afterWrite', (later) => {
      const calls: string[] = [];
      const values = (): Values => ({ 'calls in afterWrite': [wanted, calls] });
      watchHost(later, this.peer, (effect) => {
        calls.push(effect.method);
        later.check(calls.length === 1 && effect.method === expected?.method, CALLS_NOTHING_ELSE, values, effect);
      });
      expected?.watch(later);
      later.onReturn(() => expected?.clause && later.expect(expected.clause, values()));
    });
  }
}

function watchHost(call: Call, peer: RegionPeer, listen: (effect: Effect) => void): void {
  call.watch(peer, 'startPeer', listen);
  call.watch(peer, 'discard', listen);
}

function showKey(cf: string, key: Uint8Array): string {
  const { kind, regionId } = (cf === RAFT_COLUMN_FAMILY && parseRecordKey(key)) || {};
  if (regionId === undefined) return describeKey(cf, key);
  return `${kind === 'region' ? 'record' : kind} of region ${regionId}`;
}

export function showRecordKind({ isTombstone }: Pick<RegionState, 'isTombstone'>): string {
  return isTombstone ? 'a tombstone' : 'a normal record';
}
