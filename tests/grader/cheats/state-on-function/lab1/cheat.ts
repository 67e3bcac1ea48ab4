// Keeps its data on a function of a module that all stores share, across crashes.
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
