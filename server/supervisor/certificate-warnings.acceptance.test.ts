/** Goal: the status warns of certificates in time. Method: real certificates, and a chosen day. */
import { firstEndingPeriod } from '#server/grpc/certificate-period';
import { TestAuthority } from '#server/grpc/testing/certificates';

import { certificateWarnings } from './certificate-warnings';

const DAY_MS = 24 * 3_600_000;

/** Its own certificate is valid for 30 days. */
const authority = new TestAuthority();
afterAll(() => authority.remove());

test.each([
  { days: 9, today: 5, warning: undefined },
  { days: 9, today: 7, warning: /^The certificate of store 4 expires on \d{4}-\d\d-\d\d \d\d:\d\d UTC/ },
  { days: 9, today: 10, warning: /^The certificate of store 4 expired on / },
  { days: 365, today: 19, warning: undefined },
  { days: 365, today: 21, warning: /^The certificate of the authority of store 4 expires on / },
  { days: 365, today: 31, warning: /^The certificate of the authority of store 4 expired on / },
])('a certificate for $days days has on day $today the warning $warning', ({ days, today, warning }) => {
  const certificate = firstEndingPeriod(authority.security('IP:127.0.0.1', days));
  const warnings = certificateWarnings([{ id: 4, inspection: { certificate } }], Date.now() + today * DAY_MS);
  expect(warnings).toEqual(warning ? [expect.stringMatching(warning), expect.stringContaining('To renew')] : []);
});

test('a long period has a warning only in its last 30 days', () => {
  const stores = [{ id: 1, inspection: { certificate: { fromMs: 0, untilMs: 365 * DAY_MS, isAuthority: false } } }];
  expect([334, 336].map((day) => certificateWarnings(stores, day * DAY_MS).length)).toEqual([0, 2]);
});

test('an authority in the CA file that has not signed the certificate does not count', () => {
  const other = new TestAuthority();
  const security = { ...authority.security('IP:127.0.0.1', 365), ca: other.security().ca };
  other.remove();
  expect(firstEndingPeriod(security)?.isAuthority).toBe(false);
});
