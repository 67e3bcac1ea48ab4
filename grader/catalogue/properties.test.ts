import type { Property } from '#harness/verdict/property';

import { PROPERTIES, anchorOf, recordOf } from './properties';

test('no property has two records', () => {
  const names = PROPERTIES.map(([name]) => name);
  expect(names.filter((name, i) => names.indexOf(name) < i)).toEqual([]);
});

test('the compiler accepts the name of a record as a property, and rejects a misspelt one', () => {
  type Accepts<Name> = Name extends Property ? true : false;
  const accepted: [Accepts<'durability'>, Accepts<'foreign keys'>, Accepts<'durabilty'>] = [true, true, false];
  const names = PROPERTIES.map(([name]) => name);
  expect(['durability', 'foreign keys', 'durabilty'].map((name) => names.includes(name))).toEqual(accepted);
});

test('a property that several labs check has one anchor per page', () => {
  const anchors = ['lab1', 'lab7a', 'lab3c'].map((page) => anchorOf('durability', page));
  expect(anchors).toEqual(['lab1#durability', 'lab7a#crashes', undefined]);
});

test.each(['mutual exclusion', 'constructor'])('an instructor’s property "%s" has an empty record', (property) => {
  expect(recordOf(property)).toEqual({ anchor: {} });
});
