import type { ScenarioContext } from '#harness/scenario/context';
import { MICROSECONDS_PER_MILLISECOND } from '#harness/simulation/simulation';

/** The pause between two operations of a client, unless the user triggers the next one earlier. */
const PAUSE_MS = 500;

/** Waits until the client may start its next operation. The user can trigger this event at any time. */
export function turn({ simulation }: ScenarioContext, client: number, what: string): Promise<void> {
  return new Promise(
    (resolve) =>
      void simulation.schedule(PAUSE_MS * MICROSECONDS_PER_MILLISECOND, resolve, {
        kind: 'request',
        actor: `client ${client}`,
        about: () => what,
      }),
  );
}
