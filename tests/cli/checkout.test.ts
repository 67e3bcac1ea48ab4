import { debuggerPrograms } from '#browser/build/debugger-programs';
import { type Checkout, fromCheckout } from '#cli/checkout';
import { examineClass } from '#teach/exam/examine-class';
import { tryOwnTests } from '#teach/own-tests/own-tests';
import { queuedRounds } from '#teach/queued-rounds';
import { checkParts } from '#tools/check-parts';
import { buildDist } from '#tools/package/build-dist';
import { renderSite } from '#tools/site/render-site';
import { generateStubs } from '#tools/stubs/generate-stubs';
import { withLaterStubs } from '#tools/stubs/later-stubs';

/** The type check compares each function with its declaration in `cli/`. */
const FUNCTIONS: Checkout = {
  buildDist,
  checkParts,
  debuggerPrograms,
  examineClass,
  generateStubs,
  queuedRounds,
  renderSite,
  tryOwnTests,
  withLaterStubs,
};

test.each(Object.keys(FUNCTIONS) as (keyof Checkout)[])('a checkout finds %s by the name of its file', (name) => {
  expect(fromCheckout(name)).toBe(FUNCTIONS[name]);
});
