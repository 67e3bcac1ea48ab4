/** The longest step of a deadline, in milliseconds. */
const STEP_MS = 100;

/**
 * A timer that counts only the time in which this process runs its event loop. A pause of the process, or a long
 * computation, counts as at most two steps, so it is not mistaken for silence of the other side.
 */
export class Deadline {
  private timer: NodeJS.Timeout | undefined;
  private holdsProcess = true;

  /** @param leftMs the time until `expired` is called, in milliseconds. It is updated after each step */
  constructor(
    public leftMs: number,
    private readonly expired: () => void = () => undefined,
  ) {
    this.step();
  }

  /** Lets the process end before the deadline. */
  unref(): this {
    this.holdsProcess = false;
    this.timer?.unref();
    return this;
  }

  cancel(): void {
    clearTimeout(this.timer);
  }

  private step(): void {
    const beganAt = performance.now();
    const stepMs = Math.min(this.leftMs, STEP_MS);
    this.timer = setTimeout(() => {
      this.leftMs -= Math.max(stepMs, Math.min(performance.now() - beganAt, 2 * stepMs));
      if (this.leftMs > 0) this.step();
      else this.expired();
    }, stepMs);
    if (!this.holdsProcess) this.timer.unref();
  }
}

/** Waits for a shared call, but only as long as this caller's own timeout allows. Then the result is `late`. */
export function withTimeout<Result>(call: Promise<Result>, timeoutMs: number, late: Result): Promise<Result> {
  return new Promise((resolve, reject) => {
    const deadline = new Deadline(timeoutMs, () => resolve(late));
    void call.then(resolve, reject).finally(() => deadline.cancel());
  });
}
