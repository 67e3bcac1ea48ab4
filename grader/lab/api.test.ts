/** Goal: a comparison with `NO_ANSWER` narrows a result in `holds`. Method: `npm run typecheck` reads this. */
import { NO_ANSWER, type World, check } from './index';
import { passes } from './testing/run-in-world';

const ITEMS = { what: 'the items', expected: 'a list with x' };
const SOON = { ...ITEMS, withinMs: 10 };

async function start(world: World) {
  const nodes = world.nodes(2, 'list', () => ({ items: () => ['x'] }));
  await world.sleep(0);
  return { nodes, at: nodes[0]!, client: world.client() };
}

test('holds can exclude NO_ANSWER from a result of inspect or call', () =>
  passes(async (world) => {
    const { at, client } = await start(world);
    check('Items', { ...ITEMS, found: at.inspect('items'), holds: (list) => list !== NO_ANSWER && list.includes('x') });
    const found = await client.call(at, 'items');
    check('Items', { ...ITEMS, found, holds: (list) => (list === NO_ANSWER ? false : list.includes('x')) });
    // @ts-expect-error Without the comparison, the result may be NO_ANSWER.
    check('Items', { ...ITEMS, found, holds: (list) => list.includes('x') });
    await world.eventually('Items', {
      ...SOON,
      found: () => at.inspect('items'),
      holds: (list) => list !== NO_ANSWER && list.includes('x'),
    });
    await world.eventually('Items', {
      ...SOON,
      found: () => client.call(at, 'items'),
      holds: (list) => list !== NO_ANSWER && list.includes('x'),
    });
    await world.eventually('Items', {
      ...SOON,
      found: async () => await client.call(at, 'items'),
      holds: (list) => list !== NO_ANSWER && list.includes('x'),
    });
  }));

test('the comparison also works in arrays, objects and variables', () =>
  passes(async (world) => {
    const { nodes, at, client } = await start(world);
    check('Items', {
      ...ITEMS,
      found: nodes.map((node) => node.inspect('items')),
      holds: (lists) => lists.every((list) => list !== NO_ANSWER && list.includes('x')),
    });
    await world.eventually('Items', {
      ...SOON,
      found: () => Promise.all(nodes.map(async (node) => ({ list: await client.call(node, 'items') }))),
      holds: (all) => all.every(({ list }) => list !== NO_ANSWER && list.includes('x')),
    });
    const kept = { lists: [at.inspect('items')], sizes: new Map([['x', 1]]) };
    check('Items', {
      ...ITEMS,
      found: kept,
      holds: ({ lists, sizes }) => lists.every((list) => list !== NO_ANSWER && list.length === sizes.get('x')),
    });
    check('Items', {
      ...ITEMS,
      found: [at.inspect('items'), 'x'] as const,
      holds: ([list, item]) => list !== NO_ANSWER && list.includes(item),
    });
    let list = at.inspect('items');
    while (list === NO_ANSWER) list = await client.call(at, 'items');
    expect(list.length).toBe(1);
  }));

test('a result compiles with each way of telling it from NO_ANSWER', () =>
  passes(async (world) => {
    const { at } = await start(world);
    const found = at.inspect('items');
    const declared: string[] | typeof NO_ANSWER = found;
    const results = [found];
    results.push(declared, NO_ANSWER);
    check('Items', { ...ITEMS, found, holds: (list) => typeof list !== 'symbol' && list.includes('x') });
    check('Items', { ...ITEMS, found, holds: (list) => typeof list === 'object' && list.includes('x') });
    check('Items', { ...ITEMS, found, holds: (list: string[] | symbol) => Array.isArray(list) });
    check('Items', { ...ITEMS, found, holds: (list: string[] | typeof NO_ANSWER) => list !== NO_ANSWER });
    expect((found as Exclude<typeof found, typeof NO_ANSWER>).length).toBe(1);

    const answered = <Value>(result: Value | typeof NO_ANSWER): Value => result as Value;
    const withoutSymbol = <Value>(result: Value | symbol): Value => result as Value;
    const awaited = async <Value>(call: () => Promise<Value | typeof NO_ANSWER>) => answered<Value>(await call());
    expect(answered(found).length).toBe(1);
    expect(withoutSymbol(results[0]!).length).toBe(1);
    expect((await awaited(() => world.client().call(at, 'items'))).length).toBe(1);
  }));

test('holds still gets generic, recursive, unknown and class types as they are', () => {
  type Json = number | Json[] | { [key: string]: Json };
  class Box {
    private readonly size = 1;
    fits = (other: Box): boolean => other.size === this.size;
  }
  function checkAll<Value extends { size: number }, Other>(
    found: Value,
    other: Other,
    accepts: (other: Other) => boolean,
  ): void {
    check('Items', { ...ITEMS, found, holds: (value) => value.size === 1 && value === found });
    check('Items', { ...ITEMS, found: other, holds: accepts });
    check('Items', { ...ITEMS, found: other, holds: (value) => accepts(value) });
    check('Items', {
      ...ITEMS,
      found: [other],
      holds: (all) => all.every((value) => accepts(value)) && all.includes(other),
    });
    check('Items', { ...ITEMS, found: { other }, holds: (value) => accepts(value.other) });
    check('Items', {
      ...ITEMS,
      found: other as Other | typeof NO_ANSWER,
      holds: (value) => typeof value !== 'symbol' && accepts(value),
    });
  }
  checkAll({ size: 1 }, 1, Boolean);
  check('Items', { ...ITEMS, found: [1] as Json, holds: (json) => Array.isArray(json) && json[0] === 1 });
  check('Items', { ...ITEMS, found: null as unknown, holds: (value) => value === null });
  check('Items', { ...ITEMS, found: JSON.parse('[1]'), holds: (value) => value.length === 1 });
  check('Items', { ...ITEMS, found: new Box(), holds: (box) => box.fits(box) });
});
