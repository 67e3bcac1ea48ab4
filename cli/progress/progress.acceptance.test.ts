/** Goal: a slow command shows its activity and damages no output. Method: small programs whose streams are pipes. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

import { TYPESCRIPT_HOOK } from '#grader/root';

/** @param program gets the exports of `progress.ts`, and `block(ms)`, which blocks the event loop */
function run(program: string, isTerminal: boolean): { stdout: string; stderr: string } {
  const before = `
    const { enableProgress, showProgress, showInTerminal, showCount } = require(process.argv[1]);
    const block = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
    Object.assign(process.stderr, { isTTY: ${isTerminal}, columns: 40 });
    enableProgress();`;
  const words = ['-r', TYPESCRIPT_HOOK, '-e', before + program, join(__dirname, 'progress.ts')];
  return spawnSync(process.execPath, words, { encoding: 'utf8', env: { ...process.env, TERM: 'xterm' } });
}

/** The lines that stay on a screen, where a carriage return lets later text overwrite earlier text. */
function screen(output: string): string[] {
  const overwritten = (line: string): string => line.split('\r').reduce((old, text) => text + old.slice(text.length));
  return output.split('\n').map((line) => overwritten(line).trimEnd());
}

test('a terminal shows the activity while the event loop is blocked, and keeps nothing of it', () => {
  const { stdout, stderr } = run(
    `showProgress('Sorting ' + 'x'.repeat(80)); console.log('data'); block(2500); console.error('a warning');
     block(1500); process.exit(0);`,
    true,
  );
  expect(stderr).toMatch(/\rSorting x{21} \.\.\. \d s/);
  expect([stdout, screen(stderr)]).toEqual(['data\n', ['a warning', '']]);
});

test('the status line does not overwrite a question', () => {
  const { stderr } = run(`showProgress('Sorting'); process.stderr.write('Continue? '); block(1500);`, true);
  expect(stderr).toBe('Continue? ');
});

test('a log gets a plain line only after ten seconds of silence, and none that is meant for a terminal', () => {
  const { stderr } = run(
    `let nowMs = 0; Date.now = () => nowMs;
     showProgress('One'); nowMs = 9000; showProgress('Two'); nowMs = 10000; showCount('Three', 1200, 'keys', 30000);
     nowMs = 19000; showProgress('Four'); nowMs = 60000; showInTerminal('Five');`,
    false,
  );
  expect(stderr).toBe('Three: 1,200 of 30,000 keys ... 10 s\n');
});
