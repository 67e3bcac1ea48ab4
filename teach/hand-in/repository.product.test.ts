import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import { createSync } from 'tar';

import { EDITION } from '#grader/catalogue/course';

import type { HandIn, HandInOptions } from './hand-in';
import { readHandIn } from './read-hand-in';
import { withoutCredentials } from './git-addresses';
import { SampleFolder, outcome, project } from './testing/sample-hand-ins';

const folder = new SampleFolder();
const commits: string[] = [];
const address = pathToFileURL(join(folder.path, 'kv')).href;
const before = { before: new Date('2030-01-02T00:00:00Z') };

beforeAll(() => {
  folder.git('.', 'init --initial-branch=main kv');
  for (const [version, time] of [
    ['old', '2030-01-01T12:00:00Z'],
    ['new', '2030-01-03T12:00:00Z'],
  ] as const) {
    folder.write(project('kv', version));
    for (const words of ['add .', `commit -m ${version}`, `tag ${version}`]) folder.git('kv', words, time);
    commits.push(folder.git('kv', 'rev-parse HEAD'));
  }
});
afterAll(() => folder.remove());

function read(from: string, options: Partial<HandInOptions> = {}, isFromStudent = false): Promise<HandIn> {
  return readHandIn([{ kind: 'repository', address: from, isFromStudent, source: from }], {
    course: EDITION,
    parts: ['lab1'],
    ...options,
  });
}

test('a repository gives its last commit, and records it with the whole address', async () => {
  const handIn = await read(address);
  expect([outcome(handIn), handIn.repository]).toMatchObject(['new,new', { address, commit: commits[1] }]);
  expect(withoutCredentials('https://ada:token@git.example/kv')).toBe('https://git.example/kv');
});

test('a time or a revision selects the commit', async () => {
  expect(await read(address, { commit: before })).toMatchObject({
    repository: { commit: commits[0] },
    notes: ['The last commit until 2030-01-02T00:00:00.000Z counts. Later ones change graded files.'],
  });
  expect(outcome(await read(address, { commit: { revision: 'old' } }))).toBe('old,old');
  expect((await read(address, { commit: { revision: 'final' } })).problem?.reason).toContain("or tag 'final'");
  expect((await read(address, { commit: { before: new Date(0) } })).problem?.reason).toContain('no commit until');
});

test('a bundle, a bare repository, an archive of .git and a clone are repositories, too', async () => {
  folder.git('kv', 'bundle create ../kv.bundle main');
  folder.git('.', 'clone --bare kv kv.git');
  createSync({ cwd: folder.path, file: join(folder.path, 'history.tar') }, ['kv/.git']);
  for (const name of ['kv.bundle', 'kv.git', 'history.tar', 'kv']) {
    const [last, earlier] = [await folder.read([name]), await folder.read([name], { commit: before })];
    expect([name, last.repository?.commit, outcome(earlier)]).toEqual([name, commits[1], 'old,old']);
  }
});

test('changes that are not committed are graded, unless a commit must count', async () => {
  folder.git('.', 'clone kv changed');
  folder.write(project('changed', 'newest'));
  const handIn = await folder.read(['changed']);
  expect([outcome(handIn), handIn.repository]).toEqual(['newest,newest', undefined]);
  expect(outcome(await folder.read(['changed'], { commit: before }))).toBe('ambiguous');
  expect(outcome(await folder.read(['changed'], { commit: before, use: 'changed/.git' }))).toBe('old,old');
  expect(outcome(await folder.read(['changed'], { commit: before, use: 'changed' }))).toBe('newest,newest');
});

test('work on another branch gives no grade until the instructor names the branch', async () => {
  folder.git('.', 'init --initial-branch=main branched');
  for (const [version, words] of [
    ['stubs', 'checkout -b solution'],
    ['new', 'checkout main'],
  ] as const) {
    folder.write(project('branched', version));
    for (const each of ['add .', `commit -m ${version}`, words]) folder.git('branched', each);
  }
  const from = address.replace(/kv$/, 'branched');
  expect((await read(from)).problem).toEqual({ state: 'ambiguous', reason: expect.stringContaining('on solution.') });
  expect(outcome(await read(from, { commit: { revision: 'solution' } }))).toBe('new,new');
  expect(outcome(await read(from, { commit: { revision: 'main' } }))).toBe('stubs,stubs');
});

test('a submodule in the place of the parts is named', async () => {
  folder.git('.', 'init outer');
  folder.git('outer', `update-index --add --cacheinfo 160000,${commits[0]},labs`);
  folder.git('outer', 'commit -m labs');
  expect((await read(address.replace(/kv$/, 'outer'))).problem?.reason).toContain('outer/labs: It is a submodule');
});

test("a student's address cannot name a repository on this machine", async () => {
  for (const from of [address, join(folder.path, 'kv')])
    expect((await read(from, {}, true)).problem?.reason).toContain('not the https or ssh address');
});
