import type { FigureValues } from '#harness/scenario/run-scenario';

import { SUITE_FOLDERS } from './course-part';
import { loadPartModule } from './part-modules';

/**
 * The costs ("figures") that were measured for the reference solution with the default seeds, by the id of the test.
 * `npx typekv figures` records them, so that an edition without the reference has them, too.
 */
export const REFERENCE_FIGURES: Readonly<Record<string, FigureValues>> = Object.fromEntries(
  SUITE_FOLDERS.flatMap((folder) => Object.entries(loadPartModule(folder, 'costs/figures.json') ?? {})),
);
