/** Builds `dist/` in the checkout, for a package that npm or pnpm makes from it. */
import { join } from 'node:path';

import { thisEdition } from '#grader/edition';
import { PROJECT_ROOT } from '#grader/root';

import { buildDist } from './build-dist';

void buildDist(join(PROJECT_ROOT, 'dist'), { ...thisEdition(), isCheckout: false });
