/**
 * Repeats requests until they are answered. All requests of lab4 are idempotent, so a repetition is
 * safe.
 */
import type { ClientHost, Method, Requests, Responses } from '#kit/design/transaction-client';

const PAUSE_MS_MIN = 2;
const PAUSE_MS_MAX = 100;

/** What is known about a request that was sent to the regions of some keys. */
export interface Delivery<Response> {
  readonly responses: readonly Response[];
  /** Whether the regions of all keys have answered. */
  readonly isComplete: boolean;
  /**
   * Whether an attempt ended as `unknown`. Such an attempt can still be executed, whatever later
   * attempts say.
   */
  readonly isInDoubt: boolean;
}

/** Sends requests, and gives up at a deadline that all of them share. */
export class Retries {
  private readonly host: ClientHost;
  private readonly deadlineMs: number;
  private pauseMs: number;

  constructor(host: ClientHost, patienceMs: number) {
    this.host = host;
    this.deadlineMs = host.runtime.now() + patienceMs;
    this.pauseMs = PAUSE_MS_MIN;
  }

  /**
   * Waits before another attempt, with exponential backoff and jitter. Returns false if the
   * deadline has passed.
   */
  async pause(): Promise<boolean> {
    const { runtime } = this.host;
    if (runtime.now() >= this.deadlineMs) return false;
    await runtime.sleep(1 + runtime.random(this.pauseMs));
    this.pauseMs = Math.min(2 * this.pauseMs, PAUSE_MS_MAX);
    return true;
  }

  /** A new timestamp, or `undefined` if the oracle has not answered by the deadline. */
  async timestamp(): Promise<bigint | undefined> {
    do {
      const issued = await this.host.timestamp();
      if (issued.kind === 'answered') return issued.response;
    } while (await this.pause());
    return undefined;
  }

  /**
   * Sends one request per region, in parallel. `build` creates the request for the items of one
   * region.
   */
  async send<Name extends Method, Item extends { readonly key: Uint8Array }>(
    method: Name,
    items: readonly Item[],
    build: (inRegion: Item[]) => Requests[Name],
  ): Promise<Delivery<Responses[Name]>> {
    const responses: Responses[Name][] = [];
    let isInDoubt = false;
    let unanswered = [...items];
    do {
      // A region may have been split since the last attempt, so each attempt groups the items
      // again.
      const groups = groupBy(unanswered, ({ key }) => this.host.regionOf(key));
      const replies = await Promise.all(
        groups.map(([region, group]) => this.host.send(region, method, build(group))),
      );
      unanswered = groups.flatMap(([, group], i) => (replies[i]!.kind === 'answered' ? [] : group));
      for (const reply of replies) if (reply.kind === 'answered') responses.push(reply.response);
      isInDoubt ||= replies.some(({ kind }) => kind === 'unknown');
    } while (unanswered.length > 0 && (await this.pause()));
    return { responses, isComplete: unanswered.length === 0, isInDoubt };
  }
}

/** Groups the items that have the same label, in the order in which the labels first appear. */
export function groupBy<Item, Label>(
  items: readonly Item[],
  labelOf: (item: Item) => Label,
): [Label, Item[]][] {
  const byLabel = new Map<Label, Item[]>();
  for (const item of items) {
    const label = labelOf(item);
    if (!byLabel.has(label)) byLabel.set(label, []);
    byLabel.get(label)!.push(item);
  }
  return [...byLabel];
}
