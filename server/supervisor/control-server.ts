import { randomBytes } from 'node:crypto';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { isSameSecret } from '#server/grpc/is-same-secret';
import { ClusterError } from '#server/system/cluster-error';
import { removeControlFile, writeControlFile } from '#server/directory/control-file';
import { ConnectionLimit } from '#server/system/connection-limit';
import { USER_GATE } from '#server/system/user-gate';

/**
 * The handlers of the API, by method and path: `POST /stores/2/remove` has the key `POST /stores/:id/remove`. The
 * result is sent as JSON.
 */
export type ControlRoutes = Readonly<Record<string, (storeId: number) => Promise<object>>>;

/** A file that the server sends without a token, so it must not have data of the cluster's users. */
export interface PublicFile {
  readonly type: string;
  readonly content: string;
}

/** The public files by their path. */
export type PublicFiles = Readonly<Record<string, () => PublicFile | Promise<PublicFile>>>;

export interface ControlServerOptions {
  readonly routes: ControlRoutes;
  readonly files?: PublicFiles;
  /** The paths of the `files` that need the token, unless `UserGate` admits the caller. Default: none. */
  readonly ownerOnly?: readonly string[];
  /** Default: any free port. */
  readonly port?: number;
}

export interface ControlServer {
  /** The port on 127.0.0.1. */
  readonly port: number;
  readonly token: string;
  /** Stops the server. Completes when the pending responses have been sent. */
  close(): Promise<void>;
}

/** How long a client may take to receive its answer when the cluster stops, in milliseconds. */
const CLOSE_GRACE_MS = 1_000;

/** How long a client may take to send its request, and how long it may pause while it receives the answer. */
const CLIENT_MS = 10_000;

const STATUS_PORT = 'To show the metrics to other users, its owner starts the cluster with --status-port';

/**
 * Serves the control API of a running cluster on 127.0.0.1, and writes `control.json`, with which other programs of
 * this user find it.
 *
 * A request needs the token of that file, unless it is for a public file. The `Host` header must name this machine,
 * which prevents DNS rebinding. An `Origin` header must be that of our own page, which prevents cross-site requests.
 */
export async function startControlServer(
  directory: string,
  { port: wantedPort = 0, ...content }: ControlServerOptions,
): Promise<ControlServer> {
  const token = randomBytes(32).toString('hex');
  const connections = new ConnectionLimit({ firstRequestMs: CLIENT_MS });
  const server = createServer((request, response) => {
    connections.used(request.socket);
    void answer(request, { port, token }, content).then((answered) => send(response, answered));
  });
  // Otherwise, Node drops the request of a client that has stopped sending, as `nc -N` does.
  Object.assign(server, { httpAllowHalfOpen: true });
  server.on('connection', (socket) => connections.add(socket));
  await new Promise<void>((resolve, reject) => server.once('error', reject).listen(wantedPort, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  writeControlFile(directory, { port, token });
  return {
    port,
    token,
    close() {
      removeControlFile(directory);
      connections.closeUnused();
      setTimeout(() => connections.closeAll(), CLOSE_GRACE_MS).unref();
      return new Promise((resolve) => void server.close(() => resolve()));
    },
  };
}

interface Answer extends PublicFile {
  readonly status: number;
}

async function answer(
  request: IncomingMessage,
  expected: { port: number; token: string },
  { routes, files = {}, ownerOnly = [] }: ControlServerOptions,
): Promise<Answer> {
  request.resume();
  const { host, origin, authorization = '' } = request.headers;
  if (host !== `127.0.0.1:${expected.port}` && host !== `localhost:${expected.port}`)
    return refused(403, 'the Host header is not this machine');
  if (origin !== undefined && origin !== `http://${host}`)
    return refused(403, 'the request comes from a page of another site');
  const hasToken = isSameSecret(authorization, `Bearer ${expected.token}`);
  const isGuarded = !hasToken && ownerOnly.includes(request.url!);
  const refusal = isGuarded ? await USER_GATE.check(request.socket, STATUS_PORT) : undefined;
  if (refusal !== undefined) return refused(403, refusal);
  if (request.method === 'GET' && Object.hasOwn(files, request.url!)) return fileAnswer(files[request.url!]!);
  if (!hasToken) return refused(401, 'the token is missing or wrong');
  const path = `${request.method} ${request.url}`;
  const route = path.replace(/\/\d+(?=\/|$)/, '/:id');
  if (!Object.hasOwn(routes, route)) return refused(404, `there is no ${path}`);
  try {
    return json(200, await routes[route]!(Number(/\/(\d+)(?=\/|$)/.exec(path)?.[1])));
  } catch (error) {
    return refused(error instanceof ClusterError ? 409 : 500, (error as Error).message);
  }
}

async function fileAnswer(file: PublicFiles[string]): Promise<Answer> {
  try {
    return { status: 200, ...(await file()) };
  } catch (error) {
    return refused(500, (error as Error).message);
  }
}

function refused(status: number, message: string): Answer {
  return json(status, { error: message });
}

function json(status: number, body: object): Answer {
  return { status, type: 'application/json', content: `${JSON.stringify(body)}\n` };
}

/** Security headers: a browser may load resources only from this server, and must not show the page in a frame. */
const HEADERS = {
  'cache-control': 'no-store',
  connection: 'close',
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; " +
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
};

function send(response: ServerResponse, { status, type, content }: Answer): void {
  response.setTimeout(CLIENT_MS);
  response.writeHead(status, { ...HEADERS, 'content-type': type }).end(content);
}
