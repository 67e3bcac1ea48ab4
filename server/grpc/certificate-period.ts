import { X509Certificate } from 'node:crypto';

import type { Security } from './security';

/** The validity period of a certificate, in milliseconds since the Unix epoch. */
export interface CertificatePeriod {
  readonly fromMs: number;
  readonly untilMs: number;
  /** Whether it is the certificate of an authority, instead of the store's own. */
  readonly isAuthority: boolean;
}

/**
 * The period that ends first among a store's certificate and those of the authorities above it. Other authorities in
 * the CA file do not count, because the file may still have an old one beside its successor.
 */
export function firstEndingPeriod({ ca, identity }: Security): CertificatePeriod | undefined {
  if (ca === undefined || identity === undefined) return undefined;
  const [own, ...intermediates] = certificatesIn(identity.certificate);
  const latestFirst = [...intermediates, ...certificatesIn(ca)].sort((left, right) => endOf(right) - endOf(left));
  const chain = new Set([own!]);
  // The loop also visits the certificates that it adds. It ends at the root, which is its own issuer.
  for (const certificate of chain) {
    const issuer = latestFirst.find((each) => certificate.checkIssued(each) && certificate.verify(each.publicKey));
    if (issuer !== undefined) chain.add(issuer);
  }
  const first = [...chain].sort((left, right) => endOf(left) - endOf(right))[0]!;
  return { fromMs: Date.parse(first.validFrom), untilMs: endOf(first), isAuthority: first !== own };
}

function certificatesIn(pem: Buffer): X509Certificate[] {
  const blocks = pem.toString('latin1').match(/-----BEGIN [A-Z\d ]*CERTIFICATE-----[^-]*-----END [A-Z\d ]*-----/g);
  return (blocks ?? []).map((block) => new X509Certificate(block));
}

function endOf(certificate: X509Certificate): number {
  return Date.parse(certificate.validTo);
}
