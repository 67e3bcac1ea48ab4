import { debuggerPrograms } from '#browser/build/debugger-programs';
import { type Checkout, type Teach, fromCheckout, fromTeach } from '#cli/checkout';
import { examineClass } from '#teach/exam/examine-class';
import { labPagesOfCourse, renderLabPages } from '#teach/labs/page/lab-pages';
import { courseToTry } from '#teach/own-tests/own-tests';
import { assignsOnlyOwnLabs } from '#teach/pack/only-own-labs';
import { queuedRounds } from '#teach/queued-rounds';
import { checkParts } from '#tools/check-parts';
import { buildDist } from '#tools/package/build-dist';
import { bundleStep } from '#tools/package/bundle-step';
import { cachedResult } from '#tools/package/cached-build';
import { renderSite } from '#tools/site/render-site';
import { generateGuidedStubs } from '#tools/stubs/generate-stubs';
import { withLaterStubs } from '#tools/stubs/later-stubs';

/** The type check compares each function with its declaration in `cli/`. */
const FUNCTIONS: Checkout = {
  buildDist,
  bundleStep,
  cachedResult,
  checkParts,
  debuggerPrograms,
  generateGuidedStubs,
  renderSite,
  withLaterStubs,
};
const OF_TEACH: Teach = {
  assignsOnlyOwnLabs,
  courseToTry,
  examineClass,
  labPagesOfCourse,
  queuedRounds,
  renderLabPages,
};

test.each(Object.keys(FUNCTIONS) as (keyof Checkout)[])('a checkout finds %s by the name of its file', (name) => {
  expect(fromCheckout(name)).toBe(FUNCTIONS[name]);
});

test.each(Object.keys(OF_TEACH) as (keyof Teach)[])('an instructor finds %s by the name of its file', (name) => {
  expect(fromTeach(name)).toBe(OF_TEACH[name]);
});
