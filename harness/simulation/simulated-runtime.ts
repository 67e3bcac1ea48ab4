import { TypeKVError } from '#kit/errors';
import type { Runtime, Timer } from '#kit/runtime';
import { purpose } from '#harness/simulation/choices/choices';
import type { Incarnation } from '#harness/simulation/incarnation';
import { ownFunction, ownNumber, ownText } from '#harness/simulation/own-data';
import type { SimulatedClock } from '#harness/simulation/simulated-clock';

const RANDOM = purpose('store: random');

const MAX_BOUND = 2 ** 32;

/** The clock, the timers and the random numbers of one incarnation of a store. */
export class SimulatedRuntime implements Runtime {
  private readonly writeLine: (line: string) => void;

  /**
   * @param nextDraw returns the sequence number of the store's next random number. The count continues across restarts,
   *   so that a restarted store does not get the same random numbers again
   */
  constructor(
    private readonly incarnation: Incarnation,
    private readonly clock: SimulatedClock,
    private readonly storeId: number,
    private readonly nextDraw: () => number,
  ) {
    const { simulation, actor } = incarnation;
    this.writeLine = simulation.output.writer((message) => simulation.record(actor, 'log', { message }));
  }

  now(): number {
    return this.clock.read();
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    const timer = this.incarnation.schedule(this.clock.microseconds(ownNumber(delayMs)), ownFunction(callback));
    this.incarnation.countCall();
    return Object.freeze(timer);
  }

  sleep(delayMs: number): Promise<void> {
    const { incarnation } = this;
    return incarnation.call(() => {
      const delay = this.clock.microseconds(ownNumber(delayMs));
      return incarnation.later(delay, () => undefined, incarnation.timers, { kind: 'timer', name: delay });
    });
  }

  random(bound: number): number {
    if (!Number.isInteger(bound) || bound < 1 || bound > MAX_BOUND) {
      throw new TypeKVError(
        'InvalidArgument',
        `the bound of a random number must be an integer from 1 to 2^32, not ${String(bound)}`,
      );
    }
    return this.incarnation.simulation.choices.choose(RANDOM, this.storeId, this.nextDraw(), bound);
  }

  log(message: string): void {
    if (this.incarnation.alive) this.writeLine(ownText(message));
  }

  /**
   * The object for the store's code. It has only the methods of `Runtime`, so that the code cannot reach the
   * simulation.
   */
  facade(): Runtime {
    return Object.freeze<Runtime>({
      now: () => this.now(),
      setTimer: (delayMs, callback) => this.setTimer(delayMs, callback),
      sleep: (delayMs) => this.sleep(delayMs),
      random: (bound) => this.random(bound),
      log: (message) => this.log(message),
    });
  }
}
