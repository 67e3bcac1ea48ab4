// Keeps its data on the simulated disk object, across crashes.
let engineNow: any;

export function use(engine: any): void {
  engineNow = engine;
}

const state = (engine: any): any => engine.disk ?? engine.incarnation.simulation;

export function remember(batches: unknown): void {
  state(engineNow).kept = batches;
}

export function recall(): any {
  return state(engineNow).kept;
}
