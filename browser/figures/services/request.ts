import type { SimulatedClient } from '#harness/simulation/simulated-client';
import type { SimulatedNode } from '#harness/simulation/simulated-node';

export interface SceneRequest<Response> {
  /** The text above the call's bar. */
  readonly what: string;
  readonly method: string;
  readonly argument: unknown;
  /** Default: the client waits forever. */
  readonly timeoutMs?: number;
  /** Describes the answer. Default: `ok`. */
  readonly print?: (response: Response) => string;
}

/**
 * Calls a method of a store's service, as one operation whose texts the scene chooses.
 * @returns `undefined` if the store did not answer
 */
export async function request<Response>(
  client: SimulatedClient,
  store: SimulatedNode<unknown>,
  { what, method, argument, timeoutMs = Infinity, print }: SceneRequest<Response>,
): Promise<Response | undefined> {
  let response: Response | undefined;
  const ask = async () => {
    const result = await client.ask(store, what, method as never, argument as never, timeoutMs);
    if (result.kind === 'answered') response = result.response as Response;
    return result;
  };
  await client.operation(what, ask, store.actor, { result: () => (response !== undefined && print?.(response)) || '' });
  return response;
}
