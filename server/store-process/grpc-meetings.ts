/** Runs the meetings of a store over gRPC, with the clock of this process. */
import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';

import type { ClusterIdentity } from '#cluster/cluster-identity';
import type { SchedulerCalls } from '#cluster/services/scheduler-methods';
import { Unavailable } from '#kit/unavailable';
import { StoreState } from '#kit/wire/meta';
import { withTimeout } from '#server/grpc/channel/deadline';
import { ASK_TIMEOUT_MS, askStore } from '#server/grpc/client/ask-store';
import type { Security } from '#server/grpc/security';
import { INSPECT, MEET } from '#server/grpc/serve/inspection-service';
import type { StoreAddress } from '#server/grpc/store-address';
import { isTooOld, OLD_STORE } from '#server/grpc/store-version';

import { type Greeting, Meetings, type MeetingsEnvironment, type Reply } from './meetings';

/** A copy of a running store lacks a mark after this time, in milliseconds. Each meeting costs a few synced writes. */
const MEETING_INTERVAL_MS = 30_000;

/** The timeout of a meeting, in milliseconds. It is long, because the other store syncs before it answers. */
const MEETING_MS = 10_000;

/** How long a store that stops waits for its last meetings, in milliseconds. */
const LAST_MEETING_MS = 1_000;

/** A store registers with the scheduler a moment before it listens. So it is asked this often, with this delay. */
const REGISTRATION = { attempts: 20, delayMs: 100 };

export interface GrpcMeetingsOptions extends Omit<MeetingsEnvironment, 'greet'> {
  readonly security: Security | undefined;
  readonly cluster: ClusterIdentity;
}

export class GrpcMeetings {
  readonly meetings: Meetings;
  private readonly stopping = new AbortController();
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly options: GrpcMeetingsOptions) {
    // Each call listens, and Node warns of more than ten listeners.
    setMaxListeners(0, this.stopping.signal);
    this.meetings = new Meetings({ ...options, greet: (store, greeting) => this.greet(store, greeting) });
  }

  /** Call it when the store listens, because the others call back. */
  start(): void {
    void this.meetings.meetAll();
    this.timer = setInterval(() => void this.meetings.meetAll(), MEETING_INTERVAL_MS);
  }

  /** The others get a last mark, which no copy of the running store has. This store gets such a mark from them. */
  async stop(): Promise<void> {
    clearInterval(this.timer);
    await withTimeout(this.meetings.meetAll(), LAST_MEETING_MS, undefined);
    this.meetings.isMember = false;
    this.stopping.abort();
    await this.options.history.saved();
  }

  /** The scheduler must not take a store that is too old for a running one, or it would give it replicas. */
  refusingOldStores<Calls extends SchedulerCalls>(calls: Calls): Calls {
    const check = (storeId: number): void => {
      if (this.meetings.isTooOld(storeId)) throw new Unavailable(`store ${storeId} is refused: ${OLD_STORE}`);
    };
    const putStore: SchedulerCalls['putStore'] = async (request) => {
      const { store } = request;
      // The other states remove a store, which must work for every one.
      if (store?.state === StoreState.Up && store.id !== this.options.self.storeId) {
        await this.awaitAnswer({ storeId: store.id, address: store.address });
        check(store.id);
      }
      return calls.putStore(request);
    };
    const storeHeartbeat: SchedulerCalls['storeHeartbeat'] = async (request) => {
      check(request.stats?.storeId ?? 0);
      return calls.storeHeartbeat(request);
    };
    return { ...calls, putStore, storeHeartbeat };
  }

  private async awaitAnswer(store: StoreAddress): Promise<void> {
    const ask = async (): Promise<void> => {
      for (let attempt = 0; attempt < REGISTRATION.attempts && this.meetings.isMember; attempt++) {
        if ((await this.meetings.meet(store)) !== 'silent') return;
        await sleep(REGISTRATION.delayMs);
      }
    };
    await withTimeout(ask(), REGISTRATION.attempts * REGISTRATION.delayMs, undefined);
  }

  private async greet({ storeId, address }: StoreAddress, greeting: Greeting): Promise<Reply> {
    const { security, cluster } = this.options;
    const { signal } = this.stopping;
    if (signal.aborted) return 'silent';
    const target = { address, security, wanted: { cluster, storeId } };
    const timeoutMs = greeting.own === undefined ? ASK_TIMEOUT_MS : MEETING_MS;
    const met = await askStore(target, MEET, greeting, timeoutMs, signal);
    if ('response' in met) return met.response as Greeting;
    // This kind of problem includes a method that the store does not know.
    if (met.error.kind !== 'address') return 'silent';
    const inspected = await askStore(target, INSPECT, {}, timeoutMs, signal);
    // The store may have been upgraded between the two calls.
    if ('error' in inspected || 'version' in inspected.response) return 'silent';
    return isTooOld(inspected.response) ? 'too old' : '0.12.0';
  }
}
