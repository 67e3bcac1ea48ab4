import type { ScenarioContext } from '#harness/scenario/context';
import type { NodeInterfaces } from '#harness/simulation/simulated-node';
import { bytesOf } from '#kit/bytes';

/** The fault schedule, in virtual milliseconds. Each fault lasts from 20 to 200 ms. */
const FAULTS = { untilMs: 150, longestMs: 200 };
const DONE_MS = 400;

export const SLEEP_MS = 1;

/** One iteration of the store's loop (write, read, sleep), measured in virtual milliseconds. */
export interface Turn {
  readonly writeMs: number;
  readonly sleepMs: number;
  /** How far the store's own clock was ahead of virtual time. */
  readonly aheadMs: number;
}

export interface Work {
  readonly turns: readonly Turn[];
  /** How often a number that was just written could not be read back. */
  readonly missing: number;
  /** How often the last written number could not be read after a restart. */
  readonly forgotten: number;
}

/** One store that repeatedly writes the next number, reads it back, and sleeps. */
export async function work(context: ScenarioContext): Promise<Work> {
  const worker = new Worker(() => context.simulation.now / 1000);
  const store = context.store((interfaces) => worker.start(interfaces));
  context.injectFaults([store], FAULTS);
  store.restart();
  await context.simulation.sleep(DONE_MS);
  return worker;
}

const KEY = bytesOf('number');

class Worker implements Work {
  readonly turns: Turn[] = [];
  missing = 0;
  forgotten = 0;
  /** The last number whose write was acknowledged. */
  private written = 0;

  constructor(private readonly now: () => number) {}

  async start(interfaces: NodeInterfaces): Promise<void> {
    await interfaces.engine.open();
    if ((await read(interfaces)) < this.written) this.forgotten++;
    void this.loop(interfaces);
  }

  private async loop(interfaces: NodeInterfaces): Promise<never> {
    for (;;) {
      const number = this.written + 1;
      const writeMs = await this.time(() => write(interfaces, number));
      if ((await read(interfaces)) < number) this.missing++;
      else this.written = number;
      const sleepMs = await this.time(() => interfaces.runtime.sleep(SLEEP_MS));
      this.turns.push({ writeMs, sleepMs, aheadMs: interfaces.runtime.now() - this.now() });
    }
  }

  private async time(action: () => Promise<unknown>): Promise<number> {
    const startedAt = this.now();
    await action();
    return this.now() - startedAt;
  }
}

/** Writes a number, and ignores errors. */
async function write({ engine }: NodeInterfaces, number: number): Promise<void> {
  await engine
    .write([{ type: 'put', cf: 'default', key: KEY, value: bytesOf(String(number)) }], { sync: false })
    .catch(() => undefined);
}

async function read({ engine }: NodeInterfaces): Promise<number> {
  const snapshot = engine.snapshot();
  const value = await snapshot.get('default', KEY);
  snapshot.close();
  return value === undefined ? 0 : Number(new TextDecoder().decode(value));
}
