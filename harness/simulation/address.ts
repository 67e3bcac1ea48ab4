/**
 * A participant of the network: a store by its id, a SQL node by `sqlNodeAddress`, a client by `clientAddress`, the
 * scheduler by `SCHEDULER`. A small integer.
 */
export type Address = number;

export const SCHEDULER: Address = 0;

/** The address of the first SQL node. All store ids are below it. */
const FIRST_SQL_NODE = 900;
const FIRST_CLIENT = 1000;

export function sqlNodeAddress(number: number): Address {
  return FIRST_SQL_NODE + number;
}

export function clientAddress(clientId: number): Address {
  return FIRST_CLIENT + clientId;
}

export function isStore(address: Address): boolean {
  return address !== SCHEDULER && address < FIRST_SQL_NODE;
}

export function isClient(address: Address): boolean {
  return address >= FIRST_CLIENT;
}

const names = new Map<Address, string>();

/**
 * The name of an address in the trace: `store 1`, `SQL node 1`, `client 2`, `scheduler`. Names are cached, because
 * every event needs one.
 */
export function actorName(address: Address): string {
  let name = names.get(address);
  if (name === undefined) names.set(address, (name = makeName(address)));
  return name;
}

function makeName(address: Address): string {
  if (address === SCHEDULER) return 'scheduler';
  if (isClient(address)) return `client ${address - FIRST_CLIENT}`;
  return address > FIRST_SQL_NODE ? `SQL node ${address - FIRST_SQL_NODE}` : `store ${address}`;
}
