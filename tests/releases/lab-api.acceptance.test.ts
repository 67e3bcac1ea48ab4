/**
 * Goal: a lab that was written for the latest release still compiles. Method: look up the recorded signatures of
 * `typekv/lab` and `typekv/kit/node`. To extend a signature, add an overload or an optional member, and keep the old
 * one.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { folderForTest } from '#harness/testing/fixtures';
import { CURRENT_LAB_API, LAB_API_FILE, labApi } from '#tools/release/lab-api';
import { missingNames, type Names, readJson } from '#tools/release/names';
import { PROGRAMS } from '#tools/release/releases';

let today: Names;
beforeAll(() => void (today = labApi(PROJECT_ROOT)));

test('the API of labs has every signature of the latest release', () => {
  const released = JSON.parse(PROGRAMS.readText(LAB_API_FILE)) as Names;
  expect(missingNames(released, today)).toEqual([]);
});

test('the API of labs has every signature in the record of this version', () => {
  expect(missingNames(readJson(CURRENT_LAB_API), today)).toEqual([]);
});

test('the record of this version has every signature: `npm run record:lab-api` adds new ones', () => {
  expect(missingNames(today, readJson(CURRENT_LAB_API))).toEqual([]);
});

describe('a change of a small API', () => {
  const API = `
    const KINDS = ['crash'] as const;
    interface TestOptions { kind?: (typeof KINDS)[number] }
    interface World { sleep(ms: number): void }
    export function test(options: TestOptions): World { return { sleep() {} }; }`;
  let folder: string;
  beforeEach(() => (folder = folderForTest()));

  function record(source: string): Names {
    writeFileSync(join(folder, 'tsconfig.json'), '{ "compilerOptions": { "lib": ["es5"] } }');
    writeFileSync(join(folder, 'api.ts'), source);
    return labApi(folder, { api: 'api.ts' });
  }

  test.each([
    ['ms: number', 'ms: string', ['World: sleep(ms: number): void;']],
    ["'crash'", "'pause'", ['KINDS: "crash"']],
    ['TestOptions {', 'TestOptions { id: string;', ['TestOptions: requires only {}']],
    ['function test', 'function check', ['api: test', 'test']],
    ["'crash'", "'pause', 'crash'", []],
    ['TestOptions {', 'TestOptions { id?: string;', []],
    ['interface World {', 'interface World { now: number;', []],
  ])('from `%s` to `%s` loses %j', (before, after, lost) => {
    expect(missingNames(record(API), record(API.replace(before, after)))).toEqual(lost);
  });
});
