/**
 * Collects the records of all properties. A record is in the first part that explains the property, and holds for every
 * part that checks it.
 */
import { properties as OF_ANY_TEST } from '#grader/parts/common/properties';

import { SUITE_FOLDERS } from './course-part';
import { loadPartModule } from './part-modules';
import type { Anchor, PropertyRecord } from './property-record';

const OF_PARTS = SUITE_FOLDERS.map((folder) => loadPartModule(folder, 'properties.ts')?.properties ?? {});

export const PROPERTIES = [...OF_PARTS, OF_ANY_TEST].flatMap((records) => Object.entries<PropertyRecord>(records));

const RECORDS = new Map(PROPERTIES);

/** An instructor's test may check a property of any name. If TypeKV has no such property, its record is empty. */
export function recordOf(property: string): PropertyRecord {
  return RECORDS.get(property) ?? { anchor: {} };
}

/** @returns `undefined` if no heading explains the property to a reader of `page` */
export function anchorOf(property: string, page: string): Anchor | undefined {
  const { anchor } = recordOf(property);
  return typeof anchor === 'string' ? anchor : anchor[page];
}
