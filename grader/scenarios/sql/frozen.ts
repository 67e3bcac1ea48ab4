/**
 * Freezes plain data with all its parts. A solution that changes a table or a schema would change it for the test, too.
 */
export function frozen<Data>(data: Data): Data {
  if (typeof data === 'object' && data !== null && !Object.isFrozen(data)) Object.values(data).forEach(frozen);
  return Object.freeze(data);
}
