import { request } from 'node:http';
import { ClusterError } from '#server/system/cluster-error';
import { readControlFile } from '#server/directory/control-file';
import { CLOSED, socketProblem } from '#server/grpc/channel/causes';
import { type Pending, waitFor } from '#server/system/waiting';

export interface CallOptions {
  /** What the request waits for: see `Pending`. */
  readonly what?: string;
  readonly say?: (line: string) => void;
  /** How long the supervisor may be silent, in milliseconds. */
  readonly patienceMs?: number;
}

const PATIENCE_MS = 20_000;
const PROBE_MS = 1_000;

/**
 * Sends a request to the API of the cluster that runs in `directory`.
 * @param path for example `/status`
 * @returns the result; `undefined` if no cluster runs there
 * @throws ClusterError if the cluster refuses the request, or if its supervisor does not answer
 */
export async function callCluster<Result>(
  directory: string,
  method: 'GET' | 'POST',
  path: string,
  options: CallOptions = {},
): Promise<Result | undefined> {
  const control = readControlFile(directory);
  if (control === undefined) return undefined;
  const found = await sendAndWatch({ ...control, method, path }, options);
  const result = found && (jsonIn(found.body) as (Result & { readonly error?: string }) | undefined);
  // The cluster was killed and left its control file behind. Another program or cluster now uses the port.
  if (result === undefined || found!.status === 401 || found!.status === 403) return undefined;
  if (found!.status !== 200)
    throw new ClusterError(result.error ?? `the cluster answered with status ${found!.status}`);
  return result;
}

interface ControlRequest {
  readonly port: number;
  readonly token: string;
  readonly method: string;
  readonly path: string;
}

type ControlResponse = { readonly status: number; readonly body: string } | undefined;

/**
 * Waits for the response as long as the supervisor lives. A request may take long, and the supervisor limits its own
 * waits. So any response to a second request counts as progress, even "not found".
 */
function sendAndWatch(
  sent: ControlRequest,
  { what = 'the answer of the cluster', say, patienceMs = PATIENCE_MS }: CallOptions,
): Promise<ControlResponse> {
  const abort = new AbortController();
  let [probes, answers] = [0, 0];
  const look = (): Pending => {
    if (probes > answers)
      return { what, reason: `the supervisor on port ${sent.port} does not answer`, progress: answers };
    probes++;
    void send({ ...sent, method: 'GET', path: '/alive' }, abort.signal).then(
      () => answers++,
      () => undefined,
    );
    return { what, progress: answers };
  };
  const advice =
    'The process that runs the cluster is paused or stuck. If you resume it, it may still execute the request. ' +
    'If you kill it, its stores end too, and nothing is lost.';
  const options = { say, patienceMs, advice, intervalMs: Math.min(PROBE_MS, patienceMs / 4) };
  return waitFor(send(sent, abort.signal), look, options).finally(() => abort.abort());
}

function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return undefined;
  }
}

/**
 * Sends an HTTP request to 127.0.0.1. Returns `undefined` if there is no response.
 * @throws ClusterError if this process cannot open a socket
 */
function send({ port, token, method, path }: ControlRequest, signal: AbortSignal): Promise<ControlResponse> {
  return new Promise((resolve, reject) => {
    const headers = { authorization: `Bearer ${token}` };
    const sent = request({ host: '127.0.0.1', port, method, path, headers, agent: false, signal }, (response) => {
      let body = '';
      response.setEncoding('utf8').on('data', (text: string) => (body += text));
      response.on('end', () => resolve({ status: response.statusCode!, body })).on('error', () => resolve(undefined));
    });
    sent.on('error', (error) => {
      const { kind, reason } = socketProblem(error, CLOSED);
      if (kind === 'descriptors') reject(new ClusterError(`The cluster cannot be asked: ${reason}.`));
      else resolve(undefined);
    });
    sent.end();
  });
}
