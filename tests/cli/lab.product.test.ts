/** Goal: `lab check` names each mistake of a lab. Method: one check of two tiny labs with injected mistakes. */
import { spawn } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { EXIT } from '#cli/exit-codes';
import { PROJECT_ROOT } from '#grader/root';
import { makeTemporaryFolder, removeFolder } from '#server/system/files';
import { sampleLab, writeCourse } from '#teach/own-tests/testing/sample-course';

import { type Ended, ended } from './testing/run-typekv';

const SOLUTION = `export function start(..._: unknown[]): { add(amount: number): number[] } {
  const sums = [0];
  return {
    add(amount) {
      if (amount < 0) {
        sums.length = 1;
      }
      sums.push(sums.at(-1)! + amount);
      return sums;
    },
  };
}
`;

const IMPORTS = "import { check, test } from 'typekv/lab';\nimport { start } from './solution/sum';\n";

const FILES = {
  'course.yml': 'timezone: UTC\nlabs: [bad, weak]\nassignments:\n  a:\n    parts: [bad, weak]\n',
  'bad/lab.md': '# Sums\n\n## Addition\n\n[See](#nothing)\n',
  'bad/solution/sum.ts': `${SOLUTION}export const LIMIT: string = 3;\n`,
  'bad/more.ts': "import { test } from 'typekv/lab';\ntest('lost', () => undefined);\n",
  'bad/tests.ts': `${IMPORTS}let runs = 0; const [rule] = ['Adition', 1];
const same = (property: string, found: unknown) => check(property, { what: 'it', expected: found, found });
test('counts', { seeds: 2 }, async (world) => {
  same(rule, await world.client().call(world.node('a', start), 'add', ++runs));
});
test('idle', { seeds: 1 }, async (world) => {
  world.heal().then(() => Math.random());
  if (world.now < 0) world.node('a', start).inspect('subtract');
});
`,
  'weak/lab.md': '# Sums\n\n## Addition\n',
  'weak/solution/sum.ts': SOLUTION,
  'weak/mutants/doubles.yml': 'file: sum.ts\nfind: + amount\nreplace: + 2 * amount\n',
  'weak/mutants/limit.yml': 'file: sum.ts\nfind: amount < 0\nreplace: amount < -5\n',
  'weak/mutants/no.yml': "file: sum.ts\nfind: sums.at(-1)! + amount\nreplace: 'no'\n",
  'weak/mutants/text.yml': 'file: sum.ts\nfind: + amount\nreplace: + (7 as Undeclared)\n',
  'weak/mutants/typo.yml': 'file: sum.ts\nfind: sums.push\nreplace: sums.psuh\n',
  'weak/mutants/old.yml': 'file: sum.ts\nremove: total = 0;\n',
  'weak/tests.ts': `${IMPORTS}test('adds', { seeds: 2 }, async (world) => {
  const [node, client] = [world.node('a', start), world.client()];
  await client.repeat(3, async (step) => {
    const sums = (await client.call(node, 'add', 1)) as number[];
    check('Addition', { what: 'the sum', expected: String(step), found: sums.slice(1).at(-1)!.toFixed() });
  });
});
const shared: string[] = [];
test('averages', { seeds: 2, faults: ['duplication'] }, async (world) => {
  const [node] = world.nodes(2, 'b', (node) => start(node, shared));
  const client = world.client();
  let steps = 0;
  await world.underFaults({ forMs: 20 }, () => client.repeat(3, () => client.call(node!, 'add', ++steps)));
  check('Addition', { what: 'the messages per step', expected: 0, found: world.countMessages() / steps });
});
`,
};

const folder = makeTemporaryFolder('typekv-lab-');
let checked: Ended;

function typekv(line: string, cwd = folder): Promise<Ended> {
  return ended(spawn(process.execPath, [join(PROJECT_ROOT, 'typekv'), ...line.split(' ')], { cwd }));
}

function unwrapped(text: string): string {
  return text.replace(/( \\)?\s+/g, ' ');
}

beforeAll(async () => {
  for (const [path, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  checked = await typekv('lab check --seeds 2 --workers 1');
});

afterAll(() => removeFolder(folder));

test('a check that finds mistakes fails, and its report fits into 80 columns', () => {
  expect(checked.status).toBe(EXIT.failed);
  expect(checked.stdout.split('\n').filter((line) => line.length > 80)).toEqual([]);
});

test.each([
  "bad/solution/sum.ts:13: Type 'number' is not assignable to type 'string'",
  'bad/solution/sum.ts:13: the stub for students lacks LIMIT',
  "bad/tests.ts:3: 'Adition' is not a heading of lab.md. Add it, or use the nearest one, 'Addition'",
  "bad/lab.md:5: the link to '#nothing' is broken",
  'bad/tests.ts:8: this test checks nothing',
  'bad/tests.ts:9: Nothing waits for this promise',
  'bad/tests.ts:9: Math.random differs',
  'bad/tests.ts:10: Expected 2 arguments',
  'bad/more.ts:2: the tests of this file never run',
  'bad/tests.ts:5: two runs of bad/counts differ',
  'bad/tests.ts:8: the stubs pass bad/idle',
  'weak: Sums ok The files have no mistakes',
  'doubles.yml fails weak/adds (Addition)',
  'weak/mutants/limit.yml:1: it earns all points',
  'weak/mutants/old.yml:2: remove: weak/solution/sum.ts does not contain this text',
  'weak/mutants/no.yml:1: the changed code does not compile. YAML removes the quotes',
  "weak/solution/sum.ts:8: Cannot find name 'no'",
  'The tests kill 2 mutants',
  'text.yml fails weak/adds (Addition)',
  "may be its cause: weak/mutants/typo.yml:1: weak/solution/sum.ts:8: Property 'psuh' does not exist",
  'weak/tests.ts:12: in weak/averages, two nodes or two starts get this object',
  'weak/averages fails on seed 1 with no step of repeat (Addition)',
  'weak/averages, in 2 seeds: duplication: 0 (few)',
  'weak/solution/sum.ts:5: - if (amount < 0) { + if (amount <= 0) {',
  'weak/solution/sum.ts:6 never runs',
])('the report says: %s', (text) => {
  expect(unwrapped(checked.stdout)).toContain(text);
});

test('a test that throws for a changed solution is named with its line', () => {
  expect(unwrapped(checked.stdout)).toMatch(/no verdict: [^:]*weak\/tests.ts:7/);
});

test('a test that needs all steps of repeat gets a command that shows its failure', async () => {
  const [, command] = /with fewer steps.*? npx typekv (.*? --solution reference)/.exec(unwrapped(checked.stdout))!;
  expect((await typekv(`${command} --workers 1 --no-type-check`)).stdout).toContain('violation: Addition');
});

test('--no-changes leaves out the mechanical changes, and still tries the mutants', async () => {
  const { stdout } = await typekv('lab check weak --seeds 1 --workers 1 --no-changes');
  expect(stdout).toContain('doubles.yml fails');
  expect(stdout).not.toContain('No test notices');
});

test('a soak of a lab whose tests have one seed ends after the first round', async () => {
  const single = join(folder, 'single');
  writeCourse(single, sampleLab());
  const { status, stdout } = await typekv('soak add-one --course course.yml --solution reference --workers 1', single);
  expect([status, stdout.match(/^round \d+/gm)]).toEqual([EXIT.pass, ['round 1']]);
});

test('lab new writes or extends the course file, and never overwrites a lab', async () => {
  const empty = join(folder, 'empty');
  mkdirSync(empty);
  const read = (path: string): string => readFileSync(join(empty, path), 'utf8');
  expect((await typekv('lab new gossip', empty)).stdout).toContain('npx typekv lab check gossip');
  expect(read('gossip/lab.md')).not.toMatch(/typekv grade commit|labs\/commit/);
  expect(read('gossip/lab.md')).toContain('# Atomic commit');
  expect((await typekv('lab new gossip', empty)).status).toBe(EXIT.usage);
  expect(read('course.yml')).toMatch(/^timezone: .*parts: \[gossip\]\n$/s);
  const asOnWindows = (lab: string, assignment: string): string => {
    const lines = ['\ufefftimezone: UTC # Zürich', `labs: [gossip${lab}]`, 'assignments:', '  a: { parts: gossip }'];
    return `${lines.join('\r\n')}\r\n${assignment}`;
  };
  writeFileSync(join(empty, 'course.yml'), asOnWindows('', ''), 'utf16le');
  await typekv('lab new chain', empty);
  expect(read('course.yml')).toBe(asOnWindows(', chain', '  chain:\r\n    parts: [chain]\r\n'));
  expect(read('chain/solution/tsconfig.json')).toContain('../../gossip/solution/*');
});
