/**
 * Deeply freezes plain data. The test and the solution share tables and schemas, so the solution must not modify them.
 */
export function frozen<Data>(data: Data): Data {
  if (typeof data === 'object' && data !== null && !Object.isFrozen(data)) Object.values(data).forEach(frozen);
  return Object.freeze(data);
}
