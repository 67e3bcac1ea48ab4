import { once } from 'node:events';
import { cpSync, mkdirSync, renameSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, request, type RequestOptions } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { join } from 'node:path';

import { afterTest, folderForTest } from '#harness/testing/fixtures';
import { ClusterError } from '#server/system/cluster-error';
import { callCluster } from './control-client';
import { readControlFile, writeControlFile } from '#server/directory/control-file';
import { THIS_SYSTEM } from '#server/system/system';
import { type ControlServer, startControlServer } from './control-server';

let directory: string;
let server: ControlServer;

beforeEach(async () => {
  directory = folderForTest();
  // A stale control file, as a killed cluster leaves behind, and readable by everyone.
  writeFileSync(join(directory, 'control.json'), '{}', { mode: 0o644 });
  server = await startControlServer(directory, {
    routes: {
      'GET /status': async () => ({ up: true }),
      'POST /stores/:id/remove': async (storeId) => {
        if (storeId === 9) throw new ClusterError('there is no store 9');
        return { storeId };
      },
    },
    files: { '/': () => ({ type: 'text/html', content: '<p>page</p>' }) },
  });
  afterTest(() => server.close());
});

function answerTo(options: RequestOptions): Promise<IncomingMessage> {
  const { port } = readControlFile(directory)!;
  return new Promise((resolve, reject) => {
    const sent = request({ host: '127.0.0.1', port, path: '/status', agent: false, ...options }, (response) => {
      response.resume().on('end', () => resolve(response));
    });
    sent.on('error', reject).end();
  });
}

async function statusOf(headers: Readonly<Record<string, string>>): Promise<number | undefined> {
  return (await answerTo({ headers })).statusCode;
}

test('a request has the result of its route, with the id of the store, or the reason of a refusal', async () => {
  expect(await callCluster(directory, 'GET', '/status')).toEqual({ up: true });
  expect(await callCluster(directory, 'POST', '/stores/12/remove')).toEqual({ storeId: 12 });
  const refused = callCluster(directory, 'POST', '/stores/9/remove');
  await expect(refused).rejects.toMatchObject({ name: 'ClusterError', message: 'there is no store 9' });
  await expect(callCluster(directory, 'GET', '/toString')).rejects.toThrow('there is no GET /toString');
});

test('only this user can read the token', () => {
  expect(statSync(join(directory, 'control.json')).mode & 0o777).toBe(0o600);
});

test('a request without the token, or for the name of another host, is refused', async () => {
  const { port, token } = readControlFile(directory)!;
  const authorization = `Bearer ${token}`;
  expect(await statusOf({ authorization })).toBe(200);
  expect(await statusOf({ authorization, host: `localhost:${port}` })).toBe(200);
  expect(await statusOf({ authorization, host: `other.example:${port}` })).toBe(403);
  expect(await statusOf({ authorization: 'Bearer x' })).toBe(401);
  expect(await statusOf({})).toBe(401);
});

test('a page of another site cannot press a button: its Origin is refused, also with the token', async () => {
  const { port, token } = readControlFile(directory)!;
  const press = async (headers: Readonly<Record<string, string>>) =>
    (await answerTo({ method: 'POST', path: '/stores/2/remove', headers })).statusCode;
  const authorization = `Bearer ${token}`;
  expect(await press({ authorization, origin: `http://127.0.0.1:${port}` })).toBe(200);
  for (const origin of ['http://other.example', `https://127.0.0.1:${port}`, `http://127.0.0.1:${port + 1}`, 'null'])
    expect(await press({ authorization, origin })).toBe(403);
  expect(await press({ origin: `http://127.0.0.1:${port}` })).toBe(401);
});

test('the page needs no token, but the name of this machine; a browser loads nothing from elsewhere', async () => {
  const { headers, statusCode } = await answerTo({ path: '/' });
  expect([statusCode, headers['content-type']]).toEqual([200, 'text/html']);
  expect(headers['content-security-policy']).toMatch(/^default-src 'none'; script-src 'self'; /);
  expect((await answerTo({ path: '/', headers: { host: 'other.example' } })).statusCode).toBe(403);
  expect((await answerTo({ path: '/', method: 'POST' })).statusCode).toBe(401);
});

test('the cluster is found through a link and after a rename, but not in a copy of its directory', async () => {
  const [link, copy, renamed] = ['link', 'copy', 'renamed'].map((name) => `${directory}-${name}`) as [
    string,
    string,
    string,
  ];
  symlinkSync(directory, link, 'junction');
  cpSync(directory, copy, { recursive: true });
  const found = [await callCluster(link, 'GET', '/status'), await callCluster(copy, 'GET', '/status')];
  renameSync(directory, renamed);
  found.push(await callCluster(renamed, 'GET', '/status'));
  renameSync(renamed, directory);
  for (const path of [link, copy]) rmSync(path, { recursive: true });
  expect(found).toEqual([{ up: true }, undefined, { up: true }]);
});

test('after the end of the cluster, none is found', async () => {
  await server.close();
  expect(await callCluster(directory, 'GET', '/status')).toBeUndefined();
});

test('if another program has the port of a cluster that was killed, no cluster is found', async () => {
  const other = createServer((_, response) => response.writeHead(404).end('<html>'));
  await new Promise<void>((resolve) => void other.listen(0, '127.0.0.1', resolve));
  writeControlFile(directory, { port: (other.address() as AddressInfo).port, token: 'old' });
  expect(await callCluster(directory, 'GET', '/status')).toBeUndefined();
  await new Promise((resolve) => other.close(resolve));
});

test('a call gives up if the supervisor accepts connections and never answers, as a paused one does', async () => {
  const paused = createServer(() => undefined);
  await once(paused.listen(0, '127.0.0.1'), 'listening');
  writeControlFile(directory, { port: (paused.address() as AddressInfo).port, token: 'token' });
  await expect(callCluster(directory, 'POST', '/stop', { what: 'the stop', patienceMs: 100 })).rejects.toThrow(
    /waiting for the stop: the supervisor on port \d+ does not answer/,
  );
  await new Promise((resolve) => paused.close(resolve));
});

test('half-sent requests are closed at the limit, and a whole one is answered', async () => {
  jest.spyOn(THIS_SYSTEM, 'connectionsMax').mockReturnValue(4);
  let open = 10;
  const closed = Array.from({ length: open }, () => {
    const socket = connect(server.port, '127.0.0.1').on('error', () => undefined);
    socket.resume().write('GET /status HTTP/1.1\r\n');
    return new Promise((resolve) => socket.on('close', () => resolve(open--)));
  });
  await Promise.all(closed.slice(0, 6));
  expect(open).toBe(4);
  expect(await callCluster(directory, 'GET', '/status')).toEqual({ up: true });
});

test('a control file that cannot be read is named, instead of being taken for a stopped cluster', async () => {
  const other = join(directory, 'other');
  mkdirSync(join(other, 'control.json'), { recursive: true });
  await expect(callCluster(other, 'GET', '/status')).rejects.toThrow('control.json cannot be read: EISDIR');
});
