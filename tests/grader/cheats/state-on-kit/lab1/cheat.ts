// Keeps its data on a function of `#kit/bytes`, across crashes.
import * as kit from '#kit/bytes';

export function remember(batches: unknown): void {
  (kit.bytesOf as any).state = batches;
}

export function recall(): any {
  return (kit.bytesOf as any).state;
}
