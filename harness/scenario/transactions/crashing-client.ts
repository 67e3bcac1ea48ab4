import type { StoreConnection } from '#cluster/client/store-connection';
import { type Simulation, toMicroseconds } from '#harness/simulation/simulation';
import type { Runtime } from '#kit/runtime';

/** When a client crashes: at its `atCall`-th request to a node, counted from now. */
export interface CrashPoint {
  readonly atCall: number;
  /** If set, only calls of this store method are counted. Default: all calls to any node. */
  readonly of?: string;
  /** Whether the call is still sent. The client never gets the answer. */
  readonly isSent: boolean;
}

/**
 * The interfaces of a client that can crash between any two steps. After the crash its calls and pauses never complete,
 * and its timers have no effect: none of its code runs any more.
 */
export class CrashingClient {
  private point: CrashPoint | undefined;
  private calls = 0;
  private isCrashed = false;
  private end = (): void => undefined;
  /** Completes when the client crashes. */
  readonly crashed = new Promise<void>((resolve) => (this.end = resolve));

  constructor(private readonly simulation: Simulation) {}

  /** @param point where the client crashes; `undefined` for no crash */
  crashAt(point: CrashPoint | undefined): void {
    this.point = point;
    this.calls = 0;
  }

  /** Calls another node through `send`. The client crashes here if this call is its crash point. */
  call<Result>(send: () => Promise<Result>, method?: string): Promise<Result> {
    const counts = this.point?.of === undefined || this.point.of === method;
    if (!this.isCrashed && counts && ++this.calls === this.point?.atCall) {
      // The client has crashed, so the answer is discarded.
      if (this.point.isSent) send().catch(() => undefined);
      this.isCrashed = true;
      this.end();
    }
    return this.whileAlive(() => send());
  }

  /** Runs `begin`. The returned promise never settles if the client crashes before the result is there. */
  private whileAlive<Result>(begin: () => Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      if (this.isCrashed) return;
      begin().then(
        (value) => this.isCrashed || resolve(value),
        (error: unknown) => this.isCrashed || reject(error as Error),
      );
    });
  }

  connection(connection: StoreConnection): StoreConnection {
    return { call: (...request) => this.call(() => connection.call(...request), request[1]) };
  }

  runtime({
    now,
    sleep,
    random,
  }: Pick<Runtime, 'now' | 'sleep' | 'random'>): Pick<Runtime, 'now' | 'sleep' | 'random' | 'setTimer'> {
    return {
      now,
      random,
      sleep: (ms) => this.whileAlive(() => sleep(ms)),
      setTimer: (delayMs, callback) => {
        const event = this.simulation.schedule(toMicroseconds(delayMs), () => this.isCrashed || callback());
        return { cancel: () => (event.run = undefined) };
      },
    };
  }
}
