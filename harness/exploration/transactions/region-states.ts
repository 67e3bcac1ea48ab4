import { copyMessage } from '#harness/simulation/network/copy-message';
import { RunningHash } from '#harness/trace/hash';
import { toHex } from '#kit/bytes';
import { COLUMN_FAMILIES } from '#kit/column-family';
import type { MemTree } from '#kit/engines/mem-tree';

import type { StoreCall } from './client-run';

/** Runs one request on the data of a region, with the code of the solution. Nothing else runs at the same time. */
export type RunRequest = (data: MemTree, call: StoreCall) => Promise<Answered>;

interface Answered {
  readonly response: unknown;
  /** The data after the request. */
  readonly data: MemTree;
}

/**
 * The state of a region. It consists only of the data on disk, because another store can become the region's leader
 * between any two requests.
 */
export interface RegionState {
  readonly id: number;
  readonly data: MemTree;
  readonly answers: Map<string, RegionAnswer>;
}

export interface RegionAnswer {
  /** The response as plain data. Equal responses are the same object. */
  readonly response: unknown;
  readonly after: RegionState;
}

/**
 * Computes and caches the states of regions. Each request runs once per region state, even if that state occurs in many
 * global states.
 */
export class RegionStates {
  private readonly states = new Map<string, RegionState>();
  private readonly responses = new Map<string, unknown>();

  constructor(private readonly run: RunRequest) {}

  of(data: MemTree): RegionState {
    const content = contentOf(data);
    let state = this.states.get(content);
    if (state === undefined) this.states.set(content, (state = { id: this.states.size, data, answers: new Map() }));
    return state;
  }

  /** @param now decides which locks have expired */
  async answer(region: RegionState, call: StoreCall, now: bigint): Promise<RegionAnswer> {
    const isStatus = call.method === 'kvCheckTxnStatus';
    const key = isStatus ? `${call.digest} ${now}` : call.digest;
    let answer = region.answers.get(key);
    if (answer === undefined) {
      const { response, data } = await this.run(
        region.data,
        isStatus ? { ...call, request: { ...call.request, currentTs: now } } : call,
      );
      region.answers.set(key, (answer = { response: this.shared(response), after: this.of(data) }));
    }
    return answer;
  }

  private shared(response: unknown): unknown {
    const hash = new RunningHash();
    const copy = copyMessage(response, hash);
    const digest = hash.digest();
    if (!this.responses.has(digest)) this.responses.set(digest, copy);
    return this.responses.get(digest);
  }
}

function contentOf(data: MemTree): string {
  return COLUMN_FAMILIES.map((cf) => {
    const cursor = data.cursor(cf);
    const entries: string[] = [];
    for (let entry = cursor.next(); entry !== undefined; entry = cursor.next())
      entries.push(`${toHex(entry.key)}=${toHex(entry.value)}`);
    return entries.join();
  }).join(';');
}
