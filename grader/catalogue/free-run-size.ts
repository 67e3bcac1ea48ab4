import type { ScenarioContext } from '#harness/scenario/context';

export interface FreeRunSize {
  readonly stores: number;
  readonly clients: number;
}

export function freeRunId(part: string, { stores, clients }: FreeRunSize): string {
  return `${part}/free-run-${stores}-${clients}`;
}

/** A scenario for the debugger: what stores and clients do when the user does not intervene. */
export type FreeRun = (context: ScenarioContext, size: FreeRunSize) => Promise<void>;
