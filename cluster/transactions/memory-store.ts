import { AppliedWrites, type WriteSubscription } from '#cluster/store/applied-writes';
import type { CommandAnswer } from '#cluster/services/command-answer';
import type { RegionHost } from '#cluster/store/service/kv-service';
import type { LeaderSnapshot } from '#cluster/store/store';
import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import { MemEngine } from '#kit/engines/mem-engine';
import { describeMvccRecord } from '#kit/mvcc/describe-mvcc';
import { lockKey } from '#kit/mvcc/keys';
import { refusal, success } from '#kit/store/command';
import { contains } from '#kit/store/key-range';
import { epochNotMatch, keyNotInRegion, regionNotFound, staleCommand } from '#kit/store/region-errors';
import { rangeOf } from '#kit/store/snapshot-data';
import type { RegionError } from '#kit/wire/error';
import type { Region } from '#kit/wire/meta';
import { CmdType, type RaftCmdRequest } from '#kit/wire/raft-command';

/**
 * An unreplicated store in memory, on which a command takes effect at once. For tests, simulations and SQL without a
 * cluster.
 */
export class MemoryStore implements RegionHost {
  readonly engine = new MemEngine();
  /** In ascending order of keys. */
  regions: Region[];
  /** Called before each command. It may change the store, or throw. */
  before: (command: RaftCmdRequest) => void = () => undefined;
  /** The commands so far. They are recorded only after `recordCommands`, because the list grows without bound. */
  readonly commands: RaftCmdRequest[] = [];
  private isRecording = false;
  term = 1;
  private readonly writes = new AppliedWrites();

  private constructor(bounds: readonly string[]) {
    const keys = [EMPTY_BYTES, ...bounds.map((bound) => lockKey(bytesOf(bound))), EMPTY_BYTES];
    this.regions = keys.slice(1).map((endKey, i) => {
      const peers = [{ id: 10 * (i + 1), storeId: 1 }];
      return { id: i + 1, startKey: keys[i]!, endKey, regionEpoch: { confVer: 1, version: 1 }, peers };
    });
  }

  /** @param bounds the user keys at which regions begin, besides the first one */
  static async started(bounds: readonly string[] = []): Promise<MemoryStore> {
    const store = new MemoryStore(bounds);
    await store.engine.open();
    return store;
  }

  recordCommands(): void {
    this.isRecording = true;
  }

  async execute(command: RaftCmdRequest): Promise<CommandAnswer> {
    if (this.isRecording) this.commands.push(command);
    this.before(command);
    const { regionId, term } = command.header!;
    const region = this.peer(regionId)?.region;
    const error = region === undefined ? regionNotFound(regionId) : this.rangeError(region, command);
    if (error !== undefined) return { response: refusal(this.term, error), reader: undefined };
    if (term !== 0 && term < this.term) return { response: refusal(this.term, staleCommand()), reader: undefined };
    if (command.requests[0]?.cmdType === CmdType.Snap)
      return {
        response: success(this.term, [{ cmdType: CmdType.Snap, snap: { region } }]),
        reader: this.engine.snapshot(),
      };
    const batch = command.requests.flatMap(({ put, delete: remove }) => [
      ...(put === undefined ? [] : [{ type: 'put' as const, ...put }]),
      ...(remove === undefined ? [] : [{ type: 'delete' as const, ...remove }]),
    ]);
    this.writes.accept(command);
    await this.engine.write(batch, { sync: true });
    this.writes.written();
    return { response: success(this.term, []), reader: undefined };
  }

  /**
   * Checks the version and the keys of a command. It does not call `checkEpoch` of lab3b, because SQL in memory must
   * work with a solution that has no lab3.
   */
  private rangeError(region: Region, { header, requests }: RaftCmdRequest): RegionError | undefined {
    if (header?.regionEpoch?.version !== region.regionEpoch!.version) return epochNotMatch(this.regions);
    const keys = requests.flatMap(({ put, delete: remove }) => (put ?? remove)?.key ?? []);
    const outside = keys.find((key) => !contains(rangeOf(region), key));
    return outside && keyNotInRegion(outside, region);
  }

  leaderSnapshot(regionId: number): LeaderSnapshot | undefined {
    const region = this.peer(regionId)?.region;
    return region && { reader: this.engine.snapshot(), region, term: this.term };
  }

  leaderTerm(): number {
    return this.term;
  }

  regionOf(key: Uint8Array): number {
    return this.regionWith(key).id;
  }

  regionWith(key: Uint8Array): Region {
    return this.regions.find((region) => contains(rangeOf(region), key))!;
  }

  /** The region with this id. Unlike on a real store, `subscribeToWrites` reports the writes of all regions. */
  peer(regionId: number): { readonly region: Region; subscribeToWrites(): WriteSubscription } | undefined {
    const region = this.regions.find(({ id }) => id === regionId);
    return region && { region, subscribeToWrites: () => this.writes.follow() };
  }

  /** Splits a region. A string is a user key, which is encoded first; bytes are used as the boundary unchanged. */
  split(at: string | Uint8Array): void {
    const key = typeof at === 'string' ? lockKey(bytesOf(at)) : at;
    const old = this.regionWith(key);
    const regionEpoch = { confVer: 1, version: old.regionEpoch!.version + 1 };
    const id = Math.max(...this.regions.map((region) => region.id)) + 1;
    const halves = [
      { ...old, endKey: key, regionEpoch },
      { ...old, id, startKey: key, regionEpoch, peers: [{ id: 10 * id, storeId: 1 }] },
    ];
    this.regions = this.regions.flatMap((region) => (region === old ? halves : region));
  }

  /** The data of transactions, in words: `write of "k" at 7: put by transaction 5`. */
  async records(...families: readonly ('lock' | 'write' | 'default')[]): Promise<string[]> {
    const reader = this.engine.snapshot();
    const found: string[] = [];
    for (const cf of families.length === 0 ? ['lock', 'write', 'default'] : families) {
      const entries = reader.iterator(cf);
      for (let entry = await entries.next(); entry !== undefined; entry = await entries.next())
        found.push(describeMvccRecord(cf, entry.key, entry.value) ?? 'other data');
    }
    reader.close();
    return found;
  }
}
