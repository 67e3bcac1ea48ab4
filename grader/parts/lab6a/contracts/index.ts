import type { CheckedFunctions } from '#grader/catalogue/part-exports';

const ROW_CHANGES = [['insertRow'], ['updateRow'], ['deleteRow']];

export const checkedFunctions: CheckedFunctions = {
  byProperty: {
    'order of keys': [['encodeKeyValue'], ['encodeColumns']],
    'values in keys': [['decodeKeyValue', 'encodeKeyValue']],
    'stored rows': [['decodeRow', 'encodeRow']],
    'index entries': [['entryOf', 'isUniqueEntry']],
    'unique keys': ROW_CHANGES,
    'rows and entries': ROW_CHANGES,
    'refused changes': ROW_CHANGES,
  },
};
