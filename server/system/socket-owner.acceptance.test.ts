/** Goal: only a live row of a fresh table names a user. Method: tables as a little-endian Linux prints them. */
import { type Connection, SocketOwners } from './socket-owner';

const HEADER = '  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n';
const [SERVER, CLIENT] = ['0100007F:4EC0', '0200007F:0400'];
const mapped = (end: string): string => `0000000000000000FFFF0000${end}`;

function row(local: string, remote: string, { state = '01', user = 1000, inode = 4711 } = {}): string {
  const timers = '00000000:00000000 02:000005DC 00000000';
  return `  12: ${local} ${remote} ${state} ${timers} ${String(user).padStart(5)}        0 ${inode} 1 0000 20 4 30\n`;
}

const OWN_ROW = row(SERVER, CLIENT);
const PEER_ROW = row(CLIENT, SERVER, { user: 1001 });

function connection(localAddress = '127.0.0.1', remoteAddress = '127.0.0.2', remotePort = 1024): Connection {
  return { localAddress, localPort: 20160, remoteAddress, remotePort, destroyed: false };
}

/** Each read gets the next table, row by row. The last table stays. */
function reading(...tables: string[]): SocketOwners {
  return new SocketOwners(async function* () {
    yield HEADER;
    yield* (tables.length > 1 ? tables.shift()! : tables[0]!).split(/(?<=\n)/);
  });
}

const LOOPBACK_6 = '00000000000000000000000001000000';
const LINK_LOCAL = '000080FE00000000FF00420202001100';

test.each([
  ['127.0.0.1', '127.0.0.2', SERVER, CLIENT, SERVER, CLIENT],
  ['127.0.0.1', '127.0.0.2', SERVER, CLIENT, mapped(SERVER), mapped(CLIENT)],
  ['::ffff:127.0.0.1', '::ffff:127.0.0.2', mapped(SERVER), mapped(CLIENT), SERVER, CLIENT],
  ['::1', '::1', `${LOOPBACK_6}:4EC0`, `${LOOPBACK_6}:0400`, `${LOOPBACK_6}:4EC0`, `${LOOPBACK_6}:0400`],
  [
    '::1',
    'fe80::242:ff:11:2%lo',
    `${LOOPBACK_6}:4EC0`,
    `${LINK_LOCAL}:0400`,
    `${LOOPBACK_6}:4EC0`,
    `${LINK_LOCAL}:0400`,
  ],
])('a server on %s finds the user of %s in the row of the other end', async (local, remote, ...ends) => {
  const table = row(ends[0], ends[1]) + row(ends[3], ends[2], { user: 1_234_567 });
  expect(await reading(table).find(connection(local, remote))).toBe(1_234_567);
});

test.each([
  [
    'has closed',
    row(SERVER, CLIENT, { state: '08' }) + row(CLIENT, SERVER, { state: '05', user: 0, inode: 0 }),
    'closed',
  ],
  ['has reset the connection', '', 'closed'],
  ['is a new connection that is not accepted yet', row(SERVER, CLIENT, { inode: 0 }) + PEER_ROW, 'closed'],
  ['has no inode', OWN_ROW + row(CLIENT, SERVER, { user: 0, inode: 0 }), 'unlisted'],
  ['is still connecting', OWN_ROW + row(CLIENT, SERVER, { state: '02' }), 'unlisted'],
  ['is closing without an inode', OWN_ROW + row(CLIENT, SERVER, { state: '04', user: 0, inode: 0 }), 'unlisted'],
  ['shares only its address and port with a row', OWN_ROW + row(CLIENT, '0100007F:0016'), 'unlisted'],
])('a peer that %s has no user', async (_, table, expected) => {
  expect(await reading(table).find(connection())).toBe(expected);
});

test.each([
  ['01', '04'],
  ['08', '04'],
  ['08', '05'],
])('a peer that has stopped sending keeps its user, in the states %s and %s', async (own, peer) => {
  const table = row(SERVER, CLIENT, { state: own }) + row(CLIENT, SERVER, { state: peer, user: 1001 });
  expect(await reading(table).find(connection())).toBe(1001);
});

test('a row that shows root counts only if its socket is still there in the next read', async () => {
  const table = (inode: number): string =>
    row(SERVER, CLIENT, { state: '08' }) + row(CLIENT, SERVER, { state: '05', user: 0, inode });
  expect(await reading(table(7), table(7)).find(connection())).toBe(0);
  expect(await reading(table(7), table(0)).find(connection())).toBe('closed');
});

test('a row that some reads skip is still found', async () => {
  expect(await reading(OWN_ROW, PEER_ROW, '', OWN_ROW + PEER_ROW).find(connection())).toBe(1001);
});

test('a read does not judge a later connection, and the next read serves all of them', async () => {
  const ports = Array.from({ length: 2_000 }, (_, i) => 0x1000 + i);
  const table = (user: number): string =>
    [1024, ...ports]
      .map((port) => `0200007F:${port.toString(16).toUpperCase().padStart(4, '0')}`)
      .map((client) => row(SERVER, client) + row(client, SERVER, { user }))
      .join('');
  const owners = reading(table(1), table(2), table(3));
  const found = [1024, ...ports].map((port) => owners.find(connection('127.0.0.1', '127.0.0.2', port)));
  expect(await Promise.all(found)).toEqual([1, ...ports.map(() => 2)]);
});

test('a new connection with the same ports does not vouch for the old one', async () => {
  const owners = reading(OWN_ROW + PEER_ROW);
  expect(await Promise.all([owners.find(connection()), owners.find(connection())])).toEqual(['closed', 1001]);
});
