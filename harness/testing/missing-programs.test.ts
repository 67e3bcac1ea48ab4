import { needing } from './missing-programs';

/** Calls `needing` with a fake `test`. Returns which `test` it chose, and the tests that it declared itself. */
function declare(ci: string, isInstalled: boolean): { runs: boolean; declared: (() => void)[] } {
  const declared: (() => void)[] = [];
  const fake = Object.assign((_: string, body: () => void) => declared.push(body), { skip: () => undefined });
  const real = test;
  const { env } = process;
  process.env = { CI: ci };
  jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  Object.assign(globalThis, { test: fake });
  try {
    return { runs: Object.is(needing('protoc', isInstalled).test, fake), declared };
  } finally {
    Object.assign(globalThis, { test: real });
    process.env = env;
    jest.restoreAllMocks();
  }
}

test.each(['', '1'])('with CI=%s, the tests of an installed program run', (ci) => {
  expect(declare(ci, true)).toEqual({ runs: true, declared: [] });
});

test('without CI, the tests of a missing program are skipped', () => {
  expect(declare('', false)).toEqual({ runs: false, declared: [] });
});

test('with CI, a missing program is a failing test', () => {
  expect(declare('1', false).declared[0]).toThrow('Install protoc');
});
