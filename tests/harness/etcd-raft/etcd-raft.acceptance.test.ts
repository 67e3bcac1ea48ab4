/**
 * Goal: TypeKV's Raft makes the same decisions as etcd's raft. Method: run random scripts on TypeKV's Raft, and compare
 * with the outcomes that were recorded on etcd's raft. After each step, each member must have the same role, term,
 * vote, leader, commit index, configuration and log in both. `etcd-differences.ts` lists what may differ.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';

import { isCommand, RECORDED_FILE, splitScripts } from './recorded-scripts';
import { ScriptRun } from './script-run';

const SCRIPTS = splitScripts(gunzipSync(readFileSync(join(__dirname, RECORDED_FILE))).toString());

/** Runs the commands of a recorded script. @returns the commands, each followed by its outcome */
function replay([setup, ...lines]: readonly string[]): string[] {
  const run = new ScriptRun(setup!);
  return [
    setup!,
    ...lines.filter(isCommand).flatMap((command) => [command, ...run.run(command).map((line) => `- ${line}`)]),
  ];
}

/** The script up to the first step whose outcome differs. */
function untilDifference(script: readonly string[], other: readonly string[]): string {
  const first = script.findIndex((line, i) => line !== other[i]);
  const end = script.findIndex((line, i) => i > first && isCommand(line));
  return script.slice(0, end < 0 ? undefined : end).join('\n');
}

test('500 random scripts have the same outcome, step by step, as with etcd', () => {
  expect(SCRIPTS).toHaveLength(500);
  for (const script of SCRIPTS) {
    const found = replay(script);
    if (found.join('\n') !== script.join('\n'))
      expect(untilDifference(found, script)).toBe(untilDifference(script, found));
  }
});

test.each([
  ['elections', / role=leader/, 1000],
  ['leaders that step down', / role=follower leader=0/, 150],
  ['split votes', / role=candidate/, 300],
  ['joint configurations', / voters=\d+&\d/, 1000],
  ['learners', / learners=\d/, 1000],
  ['voters that become learners', / next=\d/, 150],
])('the scripts have %s', (_, pattern, min) => {
  expect(SCRIPTS.flat().filter((line) => pattern.test(line)).length).toBeGreaterThan(min);
});
