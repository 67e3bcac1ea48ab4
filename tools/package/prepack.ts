/** Builds `dist/` for a package that npm or pnpm makes from the checkout. An argument can name another folder. */
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';

import { buildDist, buildForInstructors } from './build-dist';

const dist = process.argv[2] ?? join(PROJECT_ROOT, 'dist');
void buildDist(dist).then(() => buildForInstructors(dist));
