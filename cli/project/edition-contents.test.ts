import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { contentsOfProject, describeLosses, saveContents } from './edition-contents';

const full = { tests: ['lab1/large-value', 'lab1/overwrite'], reference: ['lab1', 'lab2a'], hasGuesses: false };

test('an update names each test, reference and setting that the new edition lacks, and nothing that it adds', () => {
  const less = { tests: ['lab1/overwrite'], reference: ['lab2a'], hasGuesses: true };
  expect(describeLosses(full, less).slice(1, -1)).toEqual([
    expect.stringMatching(/: lab1\/large-value\.$/),
    expect.stringContaining('reference of lab1, which'),
    expect.stringContaining('guesses'),
  ]);
  expect(describeLosses(less, full)).toEqual([]);
});

test('an update says that an edition has lost its AGENTS.md, and nothing if it has gained one', () => {
  const withFile = { ...full, agentsFile: true };
  expect(describeLosses(withFile, full).slice(1, -1)).toEqual([expect.stringContaining('AGENTS.md')]);
  expect(describeLosses(full, withFile)).toEqual([]);
});

test('the edition of a project is the recorded one, or else the installed one', () => {
  const project = mkdtempSync(join(tmpdir(), 'typekv-test-'));
  const installed = join(project, 'node_modules', 'typekv');
  expect(contentsOfProject(project)).toBeUndefined();
  for (const folder of ['reference/lab1', 'grader/extra-tests'])
    mkdirSync(join(installed, folder), { recursive: true });
  writeFileSync(join(installed, 'package.json'), '{ "typekv": { "guesses": false } }');
  const files = { public: ['old.ts'], hidden: [], sources: { 'old.ts': "export * from '#grader/gone';" } };
  writeFileSync(join(installed, 'grader/extra-tests/tests.json'), JSON.stringify(files));
  expect(contentsOfProject(project)).toEqual({ tests: ['old.ts'], reference: ['lab1'], hasGuesses: false });
  mkdirSync(join(project, '.typekv'));
  saveContents(project, full);
  expect(contentsOfProject(project)).toEqual(full);
  rmSync(project, { recursive: true });
});

test('an update names a lost lab once, and not each of its tests', () => {
  const withLab = { ...full, tests: [...full.tests, 'gossip/sum'], labs: ['gossip'] };
  expect(describeLosses(withLab, full).slice(1, -1)).toEqual([expect.stringContaining('labs/gossip/ are kept')]);
  expect(describeLosses(full, withLab)).toEqual([]);
});
