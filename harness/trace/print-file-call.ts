import type { EventData } from '#harness/trace/vocabulary';
import { quantity } from '#kit/quantity';

/** `write "log-3", 40 bytes at 512`. */
export function describeFileCall({ call, name, to, offset, length = 0 }: Partial<EventData['file']>): string {
  const named = name === undefined ? `${call ?? 'a call of files'}` : `${call} ${JSON.stringify(name)}`;
  if (call === 'rename') return `${named} to ${JSON.stringify(to)}`;
  if (call === 'truncate') return `${named} to ${quantity(length, 'byte')}`;
  return offset === undefined ? named : `${named}, ${quantity(length, 'byte')} at ${offset}`;
}
