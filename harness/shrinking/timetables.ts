import { BESIDE_OPERATIONS, type Timetable } from '#harness/scenario/context';

export function namesOf(operations: Timetable): readonly string[] {
  return Object.keys(operations);
}

/** The clients, in the order of their first operation. */
export function clientsOf(operations: Timetable): readonly number[] {
  return [...new Set(namesOf(operations).map(clientOf))];
}

export function ofClients(operations: Timetable, clients: readonly number[]): Timetable {
  return only(
    operations,
    namesOf(operations).filter((name) => clients.includes(clientOf(name))),
  );
}

/** The timetable reduced to the named operations, which keep their start times. */
export function only(operations: Timetable, names: readonly string[]): Timetable {
  return Object.fromEntries(names.map((name) => [name, operations[name]!]));
}

/**
 * A timetable with the first `operations` operations of each of the first `clients` clients, without fixed start times.
 */
export function firstOperations(
  operations: Timetable,
  { clients, operations: count }: { clients: number; operations: number },
): Timetable {
  const ids = firstClients(operations, clients);
  return Object.fromEntries(
    ids.flatMap((client) => Array.from({ length: count }, (_, i) => [`${client}.${i + 1}`, 0])),
  );
}

/** The extra actions, such as crashes, of the first `clients` clients; see `BESIDE_OPERATIONS`. */
export function besideOperations(operations: Timetable, clients: number): Timetable {
  const ids = firstClients(operations, clients);
  const names = namesOf(operations).filter(
    (name) => ids.includes(clientOf(name)) && Number(name.split('.')[1]) >= BESIDE_OPERATIONS,
  );
  return untimed(only(operations, names));
}

function firstClients(operations: Timetable, count: number): number[] {
  return [...clientsOf(operations)].sort((left, right) => left - right).slice(0, count);
}

/** The same operations without fixed start times. The times of one seed are meaningless for another seed. */
export function untimed(operations: Timetable): Timetable {
  return Object.fromEntries(namesOf(operations).map((name) => [name, 0]));
}

function clientOf(name: string): number {
  return Number(name.split('.')[0]);
}
