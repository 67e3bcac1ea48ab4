/**
 * Goal: every part of the course is complete, and for a new part, the check reports everything that is missing. Method:
 * check the real list of parts, which must give no findings, and a part without any files, which must give every
 * finding.
 */
import { PARTS, type Part } from '#kit/parts';

import { checkParts, staleStubs } from './check-parts';
let stubs: readonly string[];
beforeAll(async () => void (stubs = await staleStubs()));

test('every part in kit/parts.json is complete', async () => {
  expect(await checkParts(PARTS, stubs)).toEqual([]);
});

test('a part of which nothing exists lacks everything, and each finding says what to do', async () => {
  const nothing: Part = { name: 'lab0x', lab: 'lab0', folder: 'lab0x', title: 'Nothing', page: 'lab0x' };
  const findings = await checkParts([nothing], stubs);
  expect(findings.map(({ where, problem, action }) => `${where}: ${problem}: ${action}`)).toEqual([
    'lab0x: reference/lab0x/ has no TypeScript file: write the complete solution there',
    'lab0x: grader/parts/lab0x/tests/index.ts is missing: export the list "tests" from it',
    'lab0x: docs/lab0x.md is missing: write the page of the part',
    'lab0x: docs/cheatsheets/lab0x.md is missing: write the cheat sheet of the part',
    'lab0x: grader/parts/lab0x/mutants/ has no mutant: add one with npx typekv zoo --import --bug NAME, ' +
      'then run npx typekv zoo lab0x --update',
  ]);
});

test('a page of another part lacks the table, and a suite without tests of the part is reported', async () => {
  const halfDone: Part = { name: 'lab1x', lab: 'lab0', folder: 'lab1', title: 'Half done', page: 'cluster' };
  const findings = await checkParts([halfDone], stubs);
  expect(findings.map(({ problem }) => problem)).toEqual([
    'grader/parts/lab1/tests/index.ts has no test of this part',
    'docs/cluster.md has no table of the graded tests',
    'docs/cluster.md lacks a layer',
  ]);
});

test('a file of a shared folder that belongs to no part is reported, and one that does not exist', async () => {
  const unlisted = PARTS.map((part) => (part.name === 'lab2ac' ? { ...part, files: ['no-such-file.ts'] } : part));
  const findings = await checkParts(unlisted, stubs);
  expect(findings.map(({ where, problem }) => `${where}: ${problem}`)).toEqual([
    'lab2aa: reference/lab2a/ready.ts does not belong to exactly one part',
    'lab2aa: reference/lab2a/no-such-file.ts is listed and does not exist',
  ]);
});
