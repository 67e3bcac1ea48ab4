import { setTimeout as sleep } from 'node:timers/promises';

import { OutcomeUnknown } from '#cluster/client/transactions/transaction-errors';
import { Unavailable } from '#kit/unavailable';
import type { Data } from '#server/connect/data';

/** The load as the status page shows it. The counts are those since its last start. */
export interface LoadState {
  readonly isRunning: boolean;
  readonly answered: number;
  /** The requests that had no answer in time. */
  readonly unanswered: number;
  /** The error that stopped the load; `null` if there was none. */
  readonly problem: string | null;
}

/** The part of a `Database` that the load uses. Raw requests also work in a cluster without transactions. */
export interface LoadTarget {
  readonly raw: Pick<Data, 'get' | 'put'>;
  close(): Promise<void>;
}

/** The load writes only keys that begin with this text. No application is likely to use them. */
const KEY_PREFIX = 'typekv-load/';
const KEYS = 1_000;
const VALUE = 'x'.repeat(1_024);
const CLIENTS = 8;
/** The pause of a client after each request. It limits the load to 400 requests per second. */
const PAUSE_MS = 20;
const REQUEST_TIMEOUT_MS = 3_000;
/** A load that nobody stops ends after this time: a cluster in the background may run for days. */
const DURATION_MS = 10 * 60_000;

/** One period of load, from its start to its end. */
class LoadPeriod {
  isRunning = true;
  answered = 0;
  unanswered = 0;
  problem: string | null = null;
}

/** Sends puts and gets to a cluster, so that users can watch how faults and splits affect requests. */
export class SampleLoad {
  private period = Object.assign(new LoadPeriod(), { isRunning: false });

  /** @param connect connects to the cluster, with a timeout for each request */
  constructor(
    private readonly connect: (timeoutMs: number) => Promise<LoadTarget>,
    private readonly durationMs = DURATION_MS,
  ) {}

  get state(): LoadState {
    const { isRunning, answered, unanswered, problem } = this.period;
    return { isRunning, answered, unanswered, problem };
  }

  /** Starts the load, unless it runs. An error stops it, and becomes the `problem` of its state. */
  start(): void {
    if (this.period.isRunning) return;
    const period = (this.period = new LoadPeriod());
    const timer = setTimeout(() => (period.isRunning = false), this.durationMs).unref();
    void this.run(period)
      .catch((error: Error) => (period.problem = error.message))
      .finally(() => {
        period.isRunning = false;
        clearTimeout(timer);
      });
  }

  /** Sends no further requests. Those in flight may still take effect. */
  stop(): void {
    this.period.isRunning = false;
  }

  private async run(period: LoadPeriod): Promise<void> {
    const target = await this.connect(REQUEST_TIMEOUT_MS);
    try {
      await Promise.all(Array.from({ length: CLIENTS }, () => runClient(target, period)));
    } finally {
      await target.close();
    }
  }
}

async function runClient({ raw }: LoadTarget, period: LoadPeriod): Promise<void> {
  for (let isPut = true; period.isRunning; isPut = !isPut) {
    const key = KEY_PREFIX + String(Math.floor(Math.random() * KEYS)).padStart(3, '0');
    try {
      await (isPut ? raw.put(key, VALUE) : raw.get(key));
      period.answered++;
    } catch (error) {
      if (!(error instanceof Unavailable || error instanceof OutcomeUnknown)) throw error;
      period.unanswered++;
    }
    await sleep(PAUSE_MS);
  }
}
