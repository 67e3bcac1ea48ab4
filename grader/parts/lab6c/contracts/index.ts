import { CHANGE_MERGER } from './change-merger';
import { COPY_CHANGES } from './copy-changes';
import { REGION_FEED } from './region-feed';

export const contracts: Readonly<Record<string, object>> = {
  'change-merger.ts': CHANGE_MERGER,
  'copy-changes.ts': COPY_CHANGES,
  'region-feed.ts': REGION_FEED,
};
