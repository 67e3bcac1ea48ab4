function hidden(): void {}

function holder(): any {
  return hidden;
}

export function remember(batches: unknown): void {
  holder().state = batches;
}

export function recall(): any {
  return holder().state;
}
