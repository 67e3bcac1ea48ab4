import { INDEX_ENTRIES } from './index-entries';
import { KEY_CODEC } from './key-codec';
import { ROW_CODEC } from './row-codec';
import { WRITE_ROWS } from './write-rows';

export const contracts: Readonly<Record<string, object>> = {
  'index-entries.ts': INDEX_ENTRIES,
  'key-codec.ts': KEY_CODEC,
  'row-codec.ts': ROW_CODEC,
  'write-rows.ts': WRITE_ROWS,
};
