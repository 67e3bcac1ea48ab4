import type { AnomalyName } from '../snapshot-isolation-result';

/**
 * The titles of anomalies, with the codes of Berenson et al. (1995; P2, P4) and Adya (1999; G0, G1a, G1b, G1c,
 * G-single). All anomalies in which timestamps go back or repeat are shown as "time travel".
 */
const TITLES: Partial<Record<AnomalyName, string>> = {
  'non-repeatable read': 'non-repeatable read (P2)',
  'lost update': 'lost update (P4)',
  'dirty write': 'dirty write (G0)',
  'aborted read': 'aborted read (G1a)',
  'intermediate read': 'intermediate read (G1b)',
  'circular information flow': 'circular information flow (G1c)',
  'read skew': 'read skew (G-single)',
  'duplicate timestamp': 'time travel: a repeated timestamp',
  'commit before start': 'time travel: a commit before its start',
  'session violation': 'time travel in one session',
  'real-time violation': 'time travel',
};

/** The textbook name, with its code if it has one: `lost update (P4)`. */
export function titleOf(anomaly: AnomalyName): string {
  return TITLES[anomaly] ?? anomaly;
}
