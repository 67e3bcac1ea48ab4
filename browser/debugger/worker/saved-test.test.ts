import { EDITION } from '#grader/catalogue/course';
import type { DecisionAt } from '#harness/simulation/decisions/decision';
import { toJavaScript } from '#harness/workers/loader/javascript';

import { literal } from './literal';
import { savedTest } from './saved-test';

test('a value is written as TypeScript that has this value', () => {
  const value = {
    step: 4,
    'a key': ["it's", '"quoted"', 'back\\slash', '`code`', 'store 1 → store 2\n'],
    more: { '2.24': 1.5, empty: {}, list: [] },
  };
  expect(new Function(`return ${literal(value)}`)()).toEqual(value);
});

test('a saved test is a program that says what each decision did, whatever the texts contain', () => {
  const decisions: DecisionAt[] = [{ step: 7, do: 'drop', event: 'store 1 → store 2' }];
  const replay = {
    schema: 1,
    test: 'lab2aa/simulated-elections',
    seed: 3,
    variation: { stores: 3, decisions },
  } as const;
  const end = { verdict: 'violation', property: 'a */ b', message: '', canBeTest: true } as const;
  const { name, text } = savedTest({ replay, title: "A 'node'", end, did: ['1 ms: put "x\n*/" is lost'] }, EDITION);
  expect(toJavaScript(name, text)).toMatch(/reports\/lab2aa-simulated-elections-debugged-\w+-test\.replay\.json/);
  expect(text).toContain(`  // 1 ms: put "x * /" is lost\n  { step: 7, do: 'drop', event: 'store 1 → store 2' },`);
  expect(text).toContain(`npx jest labs/lab2a/${name}`);
});

test('saved tests of different runs share no file, and the same run keeps its name', () => {
  const end = { verdict: 'violation', property: 'durability', message: '', canBeTest: true } as const;
  const filesOf = (seed: number, step: number): readonly string[] => {
    const decisions: DecisionAt[] = [{ step, do: 'pause', store: 1 }];
    const replay = { schema: 1, test: 'lab2b/partitions', seed, variation: { decisions } } as const;
    const { name, text } = savedTest({ replay, title: 'A test', end, did: ['paused'] }, EDITION);
    return [name, ...text.match(/reports\/[\w.-]+/g)!];
  };
  expect(new Set([filesOf(1, 7), filesOf(2, 7), filesOf(1, 8), filesOf(1, 7)].flat()).size).toBe(3 * 3);
});

test.each([
  ['passes', 'liveness', 'after a decision'],
  ['fails', 'liveness', 'without decisions'],
  ['fails', 'durability', 'after a decision'],
])('a saved test %s if its run violates %s %s', (outcome, rule, when) => {
  const decisions: DecisionAt[] = when === 'without decisions' ? [] : [{ step: 7, do: 'pause', store: 1 }];
  const replay = { schema: 1, test: 'lab2b/partitions', seed: 3, variation: { decisions } } as const;
  const end = { verdict: 'violation', property: 'durability', message: '', canBeTest: true } as const;
  const { name, text } = savedTest({ replay, title: 'A test', end, did: ['paused'] }, EDITION);
  const ignore = (): void => undefined;
  const system = {
    spawnSync: () => ({ stdout: 'the grade', stderr: '' }),
    existsSync: () => true,
    readFileSync: () => JSON.stringify({ parts: [{ tests: [{ verdict: 'violation', failure: { rule } }] }] }),
    mkdirSync: ignore,
    rmSync: ignore,
    writeFileSync: ignore,
  };
  let message: string | undefined;
  const runTest = (_: string, run: () => void): void => {
    try {
      run();
    } catch (error) {
      message = (error as Error).message;
    }
  };
  new Function('exports', 'require', 'test', toJavaScript(name, text))({}, () => system, runTest);
  expect(message).toBe(outcome === 'fails' ? 'the grade' : undefined);
});
