import { bundleMessages, planRoutes } from './routes';
import type { Actor, StoryMessage } from './story';

const ACTORS = ['A', 'B', '1', '2', '3'].map((name, i): Actor => ({
  name,
  kind: i < 2 ? 'client' : 'machine',
  state: {},
}));

const message = (from: string, to: string, label = 'append'): StoryMessage => ({ from, to, label });

test('equal messages are one bundle only if they have one sender or one receiver', () => {
  const bundles = bundleMessages([message('1', '2'), message('1', '3'), message('2', '3'), message('1', 'A', 'ok')]);
  expect(bundles.map(({ from, to }) => `${from.join('')}→${to.join('')}`)).toEqual(['1→23', '2→3', '1→A']);
});

test('the label of a fork sits on its trunk if it is too wide for a branch', () => {
  const actors = ACTORS.slice(0, 3);
  const [route] = planRoutes(actors, [message('1', 'A', 'alice is 30'), message('1', 'B', 'alice is 30')], 'figure');
  expect(route!.x).toBe(50);
});

test.each(['strip', 'figure'] as const)('in a %s, two arrows touch their own boxes, and never at one point', (size) => {
  const pairs = ACTORS.flatMap((from) => ACTORS.flatMap((to) => (from === to ? [] : [[from.name, to.name] as const])));
  const boxAt = ({ x, isAbove }: { x: number; isAbove: boolean }): string =>
    isAbove ? 'AB'[Math.floor(x / 50)]! : '123'[Math.floor((3 * x) / 100)]!;
  for (const first of pairs)
    for (const second of pairs) {
      const routes = planRoutes(ACTORS, [message(...first, 'one'), message(...second, 'two')], size);
      for (const { from, to, wires } of routes) expect(wires[0]!.map(boxAt)).toEqual([...from, ...to]);
      const points = routes.flatMap(({ wires }) => wires[0]!.map(({ x, isAbove }) => `${Math.round(x)} ${isAbove}`));
      expect(new Set(points).size).toBe(4);
    }
});
