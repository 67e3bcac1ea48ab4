import { request } from 'node:http';
import { ClusterError } from '#server/directory/cluster-error';
import { readControlFile } from '#server/directory/control-file';

/**
 * Sends a request to the API of the cluster that runs in `directory`.
 * @param path for example `/status`
 * @returns the result; `undefined` if no cluster runs there
 * @throws ClusterError if the cluster refuses the request
 */
export async function callCluster<Result>(
  directory: string,
  method: 'GET' | 'POST',
  path: string,
): Promise<Result | undefined> {
  const control = readControlFile(directory);
  if (control === undefined) return undefined;
  const found = await send(control.port, control.token, method, path);
  const result = found && (jsonIn(found.body) as (Result & { readonly error?: string }) | undefined);
  // The cluster was killed and left its control file behind. Another program or cluster now uses the port.
  if (result === undefined || found!.status === 401 || found!.status === 403) return undefined;
  if (found!.status !== 200)
    throw new ClusterError(result.error ?? `the cluster answered with status ${found!.status}`);
  return result;
}

function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return undefined;
  }
}

/** Sends an HTTP request to 127.0.0.1. Returns `undefined` if there is no response. */
function send(
  port: number,
  token: string,
  method: string,
  path: string,
): Promise<{ status: number; body: string } | undefined> {
  return new Promise((resolve) => {
    const headers = { authorization: `Bearer ${token}` };
    const sent = request({ host: '127.0.0.1', port, method, path, headers, agent: false }, (response) => {
      let body = '';
      response.setEncoding('utf8').on('data', (text: string) => (body += text));
      response.on('end', () => resolve({ status: response.statusCode!, body })).on('error', () => resolve(undefined));
    });
    sent.on('error', () => resolve(undefined)).end();
  });
}
