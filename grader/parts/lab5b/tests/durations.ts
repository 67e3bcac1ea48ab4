/** How long the page lets a promise and a lease last, and how long those of a solution last. */
import type { ScriptedMember } from '#grader/parts/scenarios/raft/scripted-member';
import type { LeaseClock } from '#kit/raft/reads';

/** A safety margin that exceeds the rounding error of any formula for a duration. */
export const MARGIN_MS = 0.01;

export interface Timing {
  readonly electionTicks: number;
  readonly lease: LeaseClock | null;
}

/** Each is measured on the clock of the node that uses it. */
export interface Durations {
  readonly promiseMs: number;
  readonly leaseMsMin: number;
  /** The longest safe lease. */
  readonly leaseMsMax: number;
}

export function allowedDurations({ electionTicks, lease }: Timing): Durations {
  const { tickMs, maxDrift } = lease!;
  const promiseMs = (electionTicks - 1) * tickMs;
  const leaseMsMax = (promiseMs / (1 + maxDrift)) * (1 - maxDrift);
  return { promiseMs, leaseMsMin: leaseMsMax - tickMs, leaseMsMax };
}

/** `electionTicks is 10, tickMs 50, and maxDrift 0.01` */
export function describeTiming({ electionTicks, lease }: Timing): string {
  return `electionTicks is ${electionTicks}, tickMs ${lease!.tickMs}, and maxDrift ${lease!.maxDrift}`;
}

/** `391.09 to 441.09`: the allowed lengths of a lease, after `startMs`. */
export function showLeaseRange({ leaseMsMin, leaseMsMax }: Durations, startMs = 0): string {
  return `${roundMs(startMs + leaseMsMin)} to ${roundMs(startMs + leaseMsMax)}`;
}

/** Rounds a time for a message. A solution may have returned anything. */
export function roundMs(ms: unknown): string {
  return String(typeof ms === 'number' ? Number(ms.toFixed(2)) : ms);
}

/**
 * For how many whole milliseconds a test may rely on the lease of this node. Only the test `lease-length` demands a
 * minimum, so the others accept the solution's own `leaseMs` if that is shorter.
 * @param timing the settings of the test's clock, which a node without leases does not have
 */
export function reliableLeaseMs({ code, driver }: ScriptedMember, timing?: Timing): number {
  const state = driver.node.inspect();
  const { leaseMsMin } = allowedDurations(timing ?? state.config);
  const ownMs = state.config.lease === null ? leaseMsMin : code.load('#labs/lab5b/lease').leaseMs(state);
  const lengthMs = ownMs > MARGIN_MS ? Math.min(ownMs, leaseMsMin) : leaseMsMin;
  return Math.ceil(lengthMs - MARGIN_MS) - 1;
}

/**
 * Whether a leader with the code of this node can still have its lease, `elapsedMs` after the node's promise. The
 * solution's own `leaseMs` decides, because a short promise is safe with a lease that is short too.
 */
export function canLeaseLast({ code, driver }: ScriptedMember, elapsedMs: number): boolean {
  const state = driver.node.inspect();
  const { promiseMs, leaseMsMax } = allowedDurations(state.config);
  const onSlowestClockMs = (elapsedMs / promiseMs) * leaseMsMax;
  return onSlowestClockMs + MARGIN_MS < code.load('#labs/lab5b/lease').leaseMs(state);
}

/**
 * A test may expect that a promise of this node holds before `holdsMs`, and is over after `overMs`. Only the test
 * `lease-length` demands the exact length, so the others accept the solution's own `promiseMs` as far as that is safe.
 */
export function promiseBounds(member: ScriptedMember): { readonly holdsMs: number; readonly overMs: number } {
  const state = member.driver.node.inspect();
  const { promiseMs } = allowedDurations(state.config);
  const ownMs = member.code.load('#labs/lab5b/lease').promiseMs(state);
  if (!Number.isFinite(ownMs) || ownMs <= 0) return { holdsMs: promiseMs, overMs: promiseMs };
  const isShortAndSafe = ownMs < promiseMs && !canLeaseLast(member, ownMs);
  return { holdsMs: isShortAndSafe ? ownMs : promiseMs, overMs: Math.max(promiseMs, ownMs) + 2 * MARGIN_MS };
}
