import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { folderForTest } from '#harness/testing/fixtures';

import { chooseGuidance, saveGuidance } from './guidance';

let project: string;

beforeEach(() => {
  project = folderForTest();
  mkdirSync(join(project, '.typekv'));
});

test('a project remembers its choice, and the command line overrides it', () => {
  expect(chooseGuidance(project, undefined)).toBeUndefined();
  saveGuidance(project, true);
  expect([undefined, false].map((flag) => chooseGuidance(project, flag))).toEqual([true, false]);
});

test.each(['{', 'null', '{ "guided": "yes" }'])(
  'the settings %s are refused, unless an option replaces them',
  (text) => {
    writeFileSync(join(project, '.typekv', 'settings.json'), text);
    expect(() => chooseGuidance(project, undefined)).toThrow('.typekv/settings.json is damaged');
    expect(chooseGuidance(project, true)).toBe(true);
  },
);
