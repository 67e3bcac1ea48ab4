import type { CommandAnswer } from '#cluster/services/command-answer';
import type { LeaderSnapshot, Store } from '#cluster/store/store';
import { EMPTY_BYTES } from '#kit/bytes';
import { MemEngine } from '#kit/engines/mem-engine';
import { success } from '#kit/store/command';
import type { Region } from '#kit/wire/meta';
import { CmdType, type RaftCmdRequest } from '#kit/wire/raft-command';

const TERM = 1;

/**
 * A single in-memory region that holds all keys, without replication. It implements only the part of `Store` that the
 * transaction service needs.
 */
export class MemoryRegion {
  private readonly engine = new MemEngine();
  readonly region: Region = {
    id: 1,
    startKey: EMPTY_BYTES,
    endKey: EMPTY_BYTES,
    regionEpoch: { confVer: 1, version: 1 },
    peers: [{ id: 1, storeId: 1 }],
  };

  static async started(): Promise<MemoryRegion> {
    const region = new MemoryRegion();
    await region.engine.open();
    return region;
  }

  /** The cast is safe, because the transaction service calls only the methods below. */
  asStore(): Store {
    return this as unknown as Store;
  }

  async execute({ requests }: RaftCmdRequest): Promise<CommandAnswer> {
    if (requests[0]?.cmdType === CmdType.Snap)
      return {
        response: success(TERM, [{ cmdType: CmdType.Snap, snap: { region: this.region } }]),
        reader: this.engine.snapshot(),
      };
    const batch = requests.flatMap(({ put, delete: remove }) => [
      ...(put === undefined ? [] : [{ type: 'put' as const, ...put }]),
      ...(remove === undefined ? [] : [{ type: 'delete' as const, ...remove }]),
    ]);
    await this.engine.write(batch, { sync: false });
    return { response: success(TERM, []), reader: undefined };
  }

  leaderSnapshot(): LeaderSnapshot {
    return { reader: this.engine.snapshot(), region: this.region, term: TERM };
  }

  regionOf(): number {
    return this.region.id;
  }

  peer(): { readonly region: Region } {
    return this;
  }
}
