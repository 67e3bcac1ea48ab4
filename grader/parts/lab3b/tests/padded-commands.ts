import { fillerKeys } from '#grader/parts/scenarios/regions/filler-keys';
import { type Place, among } from '#harness/scenario/padding';
import { frozen } from '#harness/simulation/own-data';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { WriteOperation } from '#kit/engine';
import type { Region } from '#kit/wire/meta';
import type { RaftCmdRequest, Request } from '#kit/wire/raft-command';

import { writeFor } from './regions';

/** Some commands stay short, because a short command with extreme keys is a case, too. */
const PLACES: readonly (Place | undefined)[] = ['before', 'around', 'behind', undefined];

/** Adds puts and deletes of keys in the region to writes. That does not change whether a write is valid. */
export class PaddedCommands {
  private readonly fillers = new WeakMap<Region, readonly Request[]>();
  private turn = 0;

  constructor(private readonly count: number) {}

  pad(region: Region, command: RaftCmdRequest): RaftCmdRequest {
    const { requests } = command;
    if (this.count === 0 || (requests[0]?.put ?? requests[0]?.delete) === undefined) return command;
    const place = PLACES[this.turn++ % PLACES.length];
    if (place === undefined) return command;
    if (!this.fillers.has(region)) this.fillers.set(region, fillerRequests(region, this.count));
    // All requests are frozen already, and a frozen list is not searched for more objects to freeze.
    return { ...command, requests: Object.freeze(among(requests, this.fillers.get(region)!, place)) as Request[] };
  }
}

function fillerRequests(region: Region, count: number): readonly Request[] {
  const batch = fillerKeys(region, count).map((key, i): WriteOperation => {
    const cf = DATA_COLUMN_FAMILIES[i % DATA_COLUMN_FAMILIES.length]!;
    return i % 2 === 0 ? { type: 'put', cf, key, value: key } : { type: 'delete', cf, key };
  });
  return frozen(writeFor(region, ...batch).requests);
}
