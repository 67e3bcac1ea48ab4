import type { GradedTest } from '#grader/catalogue/graded-test';
import { TYPEKV_FOLDERS } from '#kit/parts';

import { suiteOf } from './suites';

/** All graded tests of TypeKV itself, in the order in which they run and are shown. */
export const CATALOGUE: readonly GradedTest[] = TYPEKV_FOLDERS.flatMap(suiteOf);
