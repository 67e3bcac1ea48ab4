import { sqlError } from '#kit/sql/errors';
import type { Schema } from '#kit/sql/schema';
import { formatOfRows } from '#sql/coprocessor/format-of-rows';

import { isOfLaterLevel } from './stored-schema';

/**
 * The row format of the reference solution of lab6a, as `formatOfRows` returns it. A schema that names no format has
 * this one. Never change it: existing clusters have rows in this format.
 */
const FIRST_FORMAT =
  '000000000101fffffffffffffffb0002028000000000000000000303bff8000000000000000404000000052d312e35300005' +
  '0500000002c3a90006060000000200ff000705000000092d30313a30323a3033,00,017ffffffffffffffb,0180000000000' +
  '00000,014007ffffffffffff,01009895ea,01c3a9000000000000f9,0100ff000000000000f9,017fffffff22178740';

/**
 * Servers with different solutions of lab6a cannot read each other's rows.
 * @throws SqlError if the tables have rows in another format than that of this server, or if the schema is too new
 */
export function checkFormat(schema: Schema): void {
  const { tables, rowFormat = FIRST_FORMAT } = schema;
  if (isOfLaterLevel(schema))
    throw sqlError('ER_UNKNOWN_ERROR', 'The schema has features of a later version of TypeKV. Upgrade this SQL server');
  if (tables.length === 0 || rowFormat === formatOfRows()) return;
  throw sqlError(
    'ER_UNKNOWN_ERROR',
    'The tables of this cluster were created with another solution of lab6a, which writes rows in another format. ' +
      'Start the server with that solution, or use another cluster',
  );
}

/** Records this server's row format in the schema. Call `checkFormat` first. */
export function withFormat({ rowFormat: _, ...schema }: Schema): Schema {
  const rowFormat = formatOfRows();
  return rowFormat === FIRST_FORMAT ? schema : { ...schema, rowFormat };
}
