import type { RawCalls } from '#cluster/services/store-methods';
import type { Store } from '#cluster/store/store';
import type { RegionError } from '#kit/wire/error';

type Regions = Pick<Store, 'regionOf' | 'peer'>;

/**
 * A region that has changed refuses a request and names itself. After a split, the key may be in another region. If
 * this store has that one, the refusal names it too, as in TinyKV. So also clients find it that know no scheduler, such
 * as those of earlier releases.
 */
export function withRegionOfKey(calls: RawCalls, regions: Regions): RawCalls {
  const complete = <Response extends { regionError?: RegionError | undefined }>(
    key: Uint8Array,
    response: Response,
  ): Response => {
    const current = response.regionError?.epochNotMatch?.currentRegions;
    const region = current && regions.peer(regions.regionOf(key))?.region;
    if (region === undefined || current!.some(({ id }) => id === region.id)) return response;
    return {
      ...response,
      regionError: { ...response.regionError!, epochNotMatch: { currentRegions: [...current!, region] } },
    };
  };
  return {
    rawGet: async (request) => complete(request.key, await calls.rawGet(request)),
    rawPut: async (request) => complete(request.key, await calls.rawPut(request)),
    rawDelete: async (request) => complete(request.key, await calls.rawDelete(request)),
    rawScan: async (request) => complete(request.startKey, await calls.rawScan(request)),
  };
}
