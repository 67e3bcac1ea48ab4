import { fillerKeys } from '#grader/parts/scenarios/regions/filler-keys';
import { frozen } from '#harness/simulation/own-data';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { WriteOperation } from '#kit/engine';
import type { Region } from '#kit/wire/meta';
import type { RaftCmdRequest, Request } from '#kit/wire/raft-command';

import { writeFor } from './regions';

/** The share of the padding that comes before a case's requests. Some commands stay short, since that is a case too. */
const SHARES_BEFORE = [1, 0.5, 0, undefined];

/** A case with more commands than this tries many similar keys. Of its later commands, every fifth gets padding. */
const TURNS_MAX = 60;

/** All puts share this value. With the largest padding, a command has nearly 16 MiB. */
const VALUE = new Uint8Array(30_000);

/** Adds puts and deletes of keys in the region to writes. That does not change whether a write is valid. */
export class PaddedCommands {
  private readonly fillers = new WeakMap<Region, readonly Request[]>();
  private turn = 0;

  constructor(private readonly count: number) {}

  pad(region: Region, command: RaftCmdRequest): RaftCmdRequest {
    const { requests } = command;
    const isWrite = (requests[0]?.put ?? requests[0]?.delete) !== undefined;
    if (!isWrite || requests.length >= this.count) return command;
    const turn = this.turn++;
    if (turn > TURNS_MAX && turn % 5 !== 0) return command;
    const share = SHARES_BEFORE[turn % SHARES_BEFORE.length];
    if (share === undefined) return command;
    if (!this.fillers.has(region)) this.fillers.set(region, fillerRequests(region, this.count));
    const fillers = this.fillers.get(region)!;
    const padded = fillers.toSpliced(Math.floor(share * fillers.length), 0, ...requests);
    // All requests are frozen already, and a frozen list is not searched for more objects to freeze.
    return { ...command, requests: Object.freeze(padded) as Request[] };
  }
}

function fillerRequests(region: Region, count: number): readonly Request[] {
  const batch = fillerKeys(region, count).map((key, i): WriteOperation => {
    const cf = DATA_COLUMN_FAMILIES[i % DATA_COLUMN_FAMILIES.length]!;
    return i % 2 === 0 ? { type: 'put', cf, key, value: VALUE } : { type: 'delete', cf, key };
  });
  // Node.js copies a frozen list slowly, so only its items are frozen.
  return writeFor(region, ...batch).requests.map(frozen);
}
