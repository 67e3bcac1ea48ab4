import type { SentMessage } from '#browser/figures/scene';

/**
 * The store configuration for the scenes about regions. The stores report to the scheduler often, notice changes
 * quickly, and never let idle regions hibernate.
 */
export const REGIONS_CONFIG = {
  tickMs: 25,
  electionTicks: 8,
  heartbeatTicks: 3,
  changesRegions: true,
  hibernateTicks: 0,
  leaderlessTicks: 30,
  reportTicks: 4,
  logEntriesThreshold: 10,
  logEntriesLimit: 40,
};

const REPORTED = /^store|^scheduler/;

/** Whether a message is a store's report to the scheduler, or the scheduler's answer. */
export function isReport({ from, to }: SentMessage): boolean {
  return (from === 'scheduler' || to === 'scheduler') && REPORTED.test(from) && REPORTED.test(to);
}
