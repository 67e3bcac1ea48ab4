/**
 * Goal: the production suite passes with the reference and with each variation of labs 1 to 4, and works with a
 * solution that has only these labs.
 */
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { EXIT } from '#cli/exit-codes';
import { type Ended, runTypekv } from '../cli/testing/run-typekv';
import { COVERAGE_POINTS } from '#cluster/coverage';
import { PROJECT_ROOT } from '#grader/root';
import type { GradeResults } from '#grader/run/results';
import { PARTS } from '#kit/parts';

import { describeVariedProduction } from './production-oracle';

// The default seeds need over two minutes of processor time, and share the machine with other tests.
jest.setTimeout(900_000);

const home = mkdtempSync(join(tmpdir(), 'typekv-production-'));
afterAll(() => rmSync(home, { recursive: true, force: true }));

function grade(...words: string[]): Promise<Ended> {
  return runTypekv('grade', 'production', '--workers', '1', '--no-type-check', '--report', home, ...words);
}

test('the reference passes the default seeds, which cover every coverage point', async () => {
  const file = join(home, 'results.json');
  const { status, stdout } = await grade('--solution', 'reference', '--json', file);
  expect(stdout).toContain('production: pass');
  expect(status).toBe(EXIT.pass);
  const results = JSON.parse(readFileSync(file, 'utf8')) as GradeResults;
  const covered = results.parts[0]!.tests.flatMap(({ coverage }) => coverage!.covered);
  expect(covered).toEqual(expect.arrayContaining([...COVERAGE_POINTS]));
});

test('a solution with labs 1 to 4 and the stubs of the optional parts passes a seed', async () => {
  const solution = join(home, 'solution');
  for (const { folder, optional } of PARTS) {
    const source = join(PROJECT_ROOT, optional === true ? 'labs' : 'reference', folder);
    cpSync(source, join(solution, folder), { recursive: true });
  }
  const { status, stdout } = await grade('--solution', solution, '--seed', '1');
  expect(stdout).toContain('production: pass');
  expect(status).toBe(EXIT.pass);
});

describeVariedProduction(1);
