import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { chooseGuidance, saveGuidance } from './guidance';

let project: string;

beforeEach(() => {
  project = mkdtempSync(join(tmpdir(), 'typekv-guidance-'));
  mkdirSync(join(project, '.typekv'));
});

afterEach(() => rmSync(project, { recursive: true }));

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
