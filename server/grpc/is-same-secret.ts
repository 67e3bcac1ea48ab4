import { createHash, timingSafeEqual } from 'node:crypto';

/** Compares two secrets in constant time. Comparing their hashes hides their lengths too. */
export function isSameSecret(found: string, expected: string): boolean {
  return timingSafeEqual(digest(found), digest(expected));
}

function digest(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}
