/**
 * An example of a raw request that reads and then writes: a compare-and-swap. cluster/services/README.md explains its
 * two precautions. TypeKV has no such request, so this file declares the messages itself.
 */
import type { Caller } from '#cluster/services/caller';
import type { KvService, RegionAccess } from '#cluster/store/service/kv-service';
import { Latches } from '#cluster/transactions/latches';
import { equalBytes } from '#kit/bytes';
import { RegionRefusal } from '#kit/store/region-errors';
import type { RawDeleteRequest, RawDeleteResponse, RawPutRequest, RawPutResponse } from '#kit/wire/kvrpc';

type SwapRequest = RawPutRequest & { expected: Uint8Array };
type SwapResponse = RawPutResponse & { swapped: boolean };

export class LatchedKvService {
  private readonly latches = new Latches();

  constructor(
    private readonly service: KvService,
    private readonly regions: RegionAccess,
  ) {}

  rawPut(request: RawPutRequest, caller?: Caller): Promise<RawPutResponse> {
    return this.latched(request.key, () => this.service.rawPut(request, caller));
  }

  rawDelete(request: RawDeleteRequest): Promise<RawDeleteResponse> {
    return this.latched(request.key, () => this.service.rawDelete(request));
  }

  async rawCompareAndSwap(request: SwapRequest): Promise<SwapResponse> {
    try {
      return await this.latched(request.key, () => this.swap(request));
    } catch (error) {
      if (!(error instanceof RegionRefusal)) throw error;
      return { regionError: error.regionError, error: '', swapped: false };
    }
  }

  private async swap({ context, cf, key, expected, value }: SwapRequest): Promise<SwapResponse> {
    const header = this.regions.headerOf(context, key);
    const { reader, term } = await this.regions.snapshot(header);
    const found = await reader.get(cf || 'default', key).finally(() => reader.close());
    if (found === undefined || !equalBytes(found, expected)) return { error: '', swapped: false };
    const response = await this.service.rawPut({ context: { ...header, term }, cf, key, value });
    return { ...response, swapped: response.regionError === undefined && response.error === '' };
  }

  private async latched<Result>(key: Uint8Array, work: () => Promise<Result>): Promise<Result> {
    const release = await this.latches.acquire([key]);
    return work().finally(release);
  }
}
