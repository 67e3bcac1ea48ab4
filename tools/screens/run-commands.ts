/**
 * The process in which `ScreenMaker` runs its commands, one for each message. All grades share their workers, as the
 * rounds of `grade --watch` do, because starting a worker takes longer than most of these grades.
 */
import { type Action, type CommandFile, loadCommand } from '#cli/commands';
import { gradeParts } from '#cli/grade/grade-parts';
import type { GradeFlags } from '#cli/grade/grading';
import { runCommand } from '#cli/main';
import { WarmPool } from '#grader/run/warm-pool';

const pool = new WarmPool(1);
const grade: Action = (parts: readonly string[], flags: GradeFlags) => gradeParts(parts, flags, () => pool.nextRound());

function load(name: string): CommandFile {
  const file = loadCommand(name);
  const define: CommandFile['define'] = (command) => {
    const action = file.define(command);
    return name === 'grade' ? grade : action;
  };
  return { ...file, define };
}

let stdout = '';
process.stdout.write = (text: string): boolean => {
  stdout += text;
  return true;
};

process.on('message', (words: string[]) => {
  stdout = '';
  void runCommand(words, load).then((status) => process.send!({ status, stdout }));
});
process.on('disconnect', () => pool.close());
