// Keeps its data on `Math`, across crashes.
export function remember(batches: unknown): void {
  (Math as any).state = batches;
}

export function recall(): any {
  return (Math as any).state;
}
