import { createHash, timingSafeEqual } from 'node:crypto';

/** Compares secrets. The time that it takes says nothing about them, not even their length. */
export function isSameSecret(found: string, expected: string): boolean {
  return timingSafeEqual(digest(found), digest(expected));
}

function digest(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}
