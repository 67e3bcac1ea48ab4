/** Turns the calls of `test` in a file into graded tests. */
import { type CoursePart, courseParts } from '#grader/catalogue/course-part';
import { gradedTest } from '#grader/catalogue/define-test';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { anchorOfName, slug } from '#grader/next/slug';

import { FAULTS, type TestOptions, type World } from './api';
import {
  RUN_MS_MAX,
  misuse,
  requireFunction,
  requireInteger,
  requireKeys,
  requireText,
  requireThat,
} from './arguments';
import { LAB_NETWORK } from './network';
import { LAB_REPORTING } from './reporting';
import { LabWorld } from './world';

const DEFAULT_SEEDS = 20;

/** The maximum length of an id that is made from a title. */
const ID_MAX = 60;

export interface DeclaredTest {
  readonly test: SimulatedTest;
  /** Its stack leads to the call of `test`. */
  readonly origin: Error;
}

/** The file that is being loaded. */
let loading:
  | { readonly part: string | undefined; readonly parts: readonly CoursePart[]; readonly tests: DeclaredTest[] }
  | undefined;

/**
 * Returns the tests that are declared during `load`.
 *
 * @param part the part in whose folder the file is
 * @param parts all parts that a test may name
 */
export function collectTests(
  part: string | undefined,
  load: () => void,
  parts = courseParts(),
): readonly DeclaredTest[] {
  const [outer, tests] = [loading, []];
  loading = { part, parts, tests };
  try {
    load();
    return tests;
  } finally {
    loading = outer;
  }
}

/** The tests that the file which is being loaded has declared until now. */
export function declaredSoFar(): readonly DeclaredTest[] {
  return loading?.tests ?? [];
}

export function declareTest(title: string, given: unknown, run: unknown): void {
  if (loading === undefined) throw misuse('test must be called at the top level of a file that TypeKV loads');
  requireText('the title', title);
  requireFunction('the last argument of test', run);
  const options = checkedOptions(given);
  const { id = idFor(title), part: name = loading.part, points = 1, seeds = DEFAULT_SEEDS, faults = [] } = options;
  if (name === undefined) throw misuse("this file is not in a lab, so add an option such as part: 'lab2b'");
  const { parts } = loading;
  const part = parts.find((each) => each.name === name);
  requireThat(part !== undefined, 'part', `one of ${parts.map((each) => each.name).join(', ')}`, name);
  const test = gradedTest(name, id, {
    title,
    points,
    seeds,
    faults,
    ...(options.gate === true && { gate: true }),
    references: '',
    docsAnchor: options.section === undefined ? slug(part.heading) : anchorOfName(options.section),
    method: 'simulation',
    usesLabApi: true,
    network: LAB_NETWORK,
    maxMilliseconds: RUN_MS_MAX,
    ...(part.actor === 'node' && { reporting: LAB_REPORTING }),
    run: (context) => new LabWorld(context, faults.length > 0, name).run(run as (world: World) => Promise<void>),
  });
  loading.tests.push({ test, origin: new Error() });
}

function checkedOptions(given: unknown): TestOptions {
  requireKeys('the options of test', given, ['id', 'points', 'section', 'seeds', 'faults', 'gate', 'part']);
  const { id, points = 0, section, seeds = 1, faults = [], gate = false } = given as TestOptions;
  if (id !== undefined) requireText('id', id);
  if (section !== undefined) requireText('section', section);
  requireInteger('points', points, 0);
  requireInteger('seeds', seeds, 1);
  requireThat(typeof gate === 'boolean', 'gate', 'true or false', gate);
  requireThat(Array.isArray(faults), 'faults', 'a list', faults);
  for (const kind of faults as readonly string[])
    requireThat((FAULTS as readonly string[]).includes(kind), 'a fault', `one of ${FAULTS.join(', ')}`, kind);
  return given as TestOptions;
}

/** The first words of a title, without accents. */
function idFor(title: string): string {
  const plain = title.normalize('NFD').replace(/\p{Mark}|['’]/gu, '');
  const words = plain.toLowerCase().match(/[a-z\d]+/g);
  if (words === null) throw misuse("the title has no Latin letters, so add an option such as id: 'agreement'");
  return `${words.join('-')}-`.slice(0, ID_MAX + 1).replace(/-[^-]*$/, '');
}
