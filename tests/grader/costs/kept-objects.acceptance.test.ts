/**
 * Goal: code that keeps what it has finished with gets advice, wherever it keeps it, and a bounded cache gets none.
 * Method: let `handleRegionHeartbeat` pass each heartbeat to a function `keep`. Its rounds are the cheapest.
 * `kept-objects.grader.test.ts` has an example for every part.
 */
import type { Measured } from './advice-of';
import { measurer } from './changed-solutions';

const measure = measurer();

function measureKeeping(declarations: string): Promise<Measured> {
  const head = 'export function handleRegionHeartbeat(cluster: ClusterInfo, info: RegionInfo): boolean {';
  return measure('lab3c', ['lab3c/region-heartbeat', head, `${declarations};\n$& keep(info.term, cluster);`]);
}

test.each([
  ['a variable of the module', 'all', 'const all = []; const keep = (term) => all.push({ term })'],
  ['a set of numbers', 'all', 'const all = new Set(); const keep = (term) => all.add(term)'],
  ['the keys of a record', 'all', 'const all = {}; const keep = (term) => (all[term] = true)'],
  ['a closure', 'all', 'const keep = (() => { const all = []; return (term) => all.push(term); })()'],
  [
    'a private field',
    '#all',
    `const log = new (class { #all = []; add(term) { this.#all.push(term); } })();
    const keep = (term) => log.add(term)`,
  ],
  [
    'a static private field',
    '#all',
    'class Log { static #all = []; static add(term) { Log.#all.push(term); } } const keep = (term) => Log.add(term)',
  ],
  [
    'a WeakMap whose key lives on',
    'logs',
    'const logs = new WeakMap(); const keep = (term, key) => (logs.get(key) ?? logs.set(key, []).get(key)).push(term)',
  ],
  ['an object that the host has', 'all', 'const keep = (term, cluster) => (cluster.counters.all ??= []).push(term)'],
  [
    'a property with a symbol',
    undefined,
    'const ALL = Symbol(); const keep = (term, cluster) => (cluster[ALL] ??= []).push(term)',
  ],
  ['a linked list', undefined, 'let last; const keep = (term) => (last = { term, last })'],
  [
    'a list beside a bounded cache',
    'all',
    `const all = [], recent = [];
    const keep = (term) => { all.push(term); if (recent.push(term) > 100) recent.shift(); }`,
  ],
])('what is kept in %s gets advice, whose holder is %s', async (_, holder, declarations) => {
  const { lab3c: advice } = (await measureKeeping(declarations)).advice;
  expect([advice?.unit, advice?.holder]).toEqual(['objects kept', holder]);
});

function cache(limit: number, evict: string): string {
  return `const cache = new Map();
    const keep = (term) => { if (cache.size >= ${limit}) ${evict}; cache.set(term, { term, list: [1, 2, 3] }); }`;
}

const OLDEST = 'cache.delete(cache.keys().next().value)';

test.each([
  ['a cache of 100 entries', cache(100, OLDEST)],
  ['a cache of 10,000 entries', cache(10_000, OLDEST)],
  ['a cache that is cleared at 7,000 entries', cache(7_000, 'cache.clear()')],
  ['a cache that drops half of 5,000 entries', cache(5_000, `for (let i = 0; i < 2_500; i++) ${OLDEST}`)],
  ['a WeakMap whose keys are gone', 'const all = new WeakMap(); const keep = (term) => all.set({}, { term })'],
])('%s gets no advice', async (_, declarations) => {
  const { advice, failures } = await measureKeeping(declarations);
  expect([advice, failures]).toEqual([{}, []]);
});
