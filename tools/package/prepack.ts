/** Builds `dist/` in the checkout, for a package that npm or pnpm makes from it. */
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';

import { buildDist, buildForInstructors } from './build-dist';

const dist = join(PROJECT_ROOT, 'dist');
void buildDist(dist).then(() => buildForInstructors(dist));
