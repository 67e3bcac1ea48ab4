import type { GradedTest } from '#grader/catalogue/graded-test';
import { PART_FOLDERS } from '#kit/parts';

import { suiteOf } from './suites';

/** All graded tests of TypeKV itself, in the order in which they run and are shown. */
export const CATALOGUE: readonly GradedTest[] = PART_FOLDERS.flatMap(suiteOf);
