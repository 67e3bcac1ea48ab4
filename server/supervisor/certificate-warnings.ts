/** Tells the operator about certificates that have expired, or soon will. */
import type { CertificatePeriod } from '#server/grpc/certificate-period';

/**
 * A certificate expires soon if it has less than this time left, in milliseconds, and less than a third of its period.
 * Without the second condition, a certificate that is renewed every day would always have a warning.
 */
const SOON_MS = 30 * 24 * 3_600_000;

const ADVICE = 'To renew certificates, replace the files, and restart one machine after the other.';

interface CertifiedStore {
  readonly id: number;
  /** What the store has loaded. Its files may already have a newer certificate. */
  readonly inspection: { readonly certificate?: CertificatePeriod | undefined } | undefined;
}

/** One sentence for each such store, and then one that says what to do. Empty if there is no such store. */
export function certificateWarnings(stores: readonly CertifiedStore[], nowMs: number): string[] {
  const warnings = stores.flatMap(({ id, inspection }) => {
    if (inspection?.certificate === undefined) return [];
    const { fromMs, untilMs, isAuthority } = inspection.certificate;
    if (untilMs - nowMs >= Math.min(SOON_MS, (untilMs - fromMs) / 3)) return [];
    const subject = `The certificate of ${isAuthority ? 'the authority of ' : ''}store ${id}`;
    const end = `${new Date(untilMs).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
    return untilMs < nowMs
      ? [`${subject} expired on ${end}, so new connections to the store fail.`]
      : [`${subject} expires on ${end}. Then new connections to the store will fail.`];
  });
  return warnings.length === 0 ? [] : [...warnings, ADVICE];
}
