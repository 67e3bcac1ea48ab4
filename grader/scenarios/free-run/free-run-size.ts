import type { ScenarioContext } from '#harness/scenario/context';

export interface FreeRunSize {
  readonly stores: number;
  readonly clients: number;
}

/** The default behaviour of stores and clients in the debugger, when the user does not intervene. */
export type FreeRun = (context: ScenarioContext, size: FreeRunSize) => Promise<void>;
