import type { SimulatedRawClient } from '#grader/parts/scenarios/store/simulated-raw-client';
import type { KeyValueMapInput, KeyValueMapOutput } from '#harness/checkers/linearizability/models/key-value-map';
import type { History } from '#harness/scenario/history';
import type { CallEnd } from '#harness/trace/vocabulary';

export type MapRequest = KeyValueMapInput;
export type MapHistory = History<KeyValueMapInput, KeyValueMapOutput>;

/** Sends one request and records it in the history. */
export async function sendRequest(
  client: SimulatedRawClient,
  history: MapHistory,
  request: MapRequest,
  cf = '',
): Promise<CallEnd | 'skipped'> {
  const { id } = client;
  const done = (): KeyValueMapOutput => ({});
  switch (request.kind) {
    case 'put':
      return history.record(id, request, () => client.put(request.key, request.value, cf), done);
    case 'delete':
      return history.record(id, request, () => client.delete(request.key, cf), done);
    case 'get':
      return history.record(
        id,
        request,
        () => client.get(request.key, cf),
        (value) => ({ value }),
      );
    case 'scan':
      return history.record(
        id,
        request,
        () => client.scan(request.start, request.limit, cf),
        (entries) => ({ entries }),
      );
  }
}
