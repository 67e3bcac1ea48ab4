import { spawn } from 'node:child_process';

import { withoutCredentials } from './git-addresses';
import { Unreadable } from './unreadable';

/** If git takes longer, the repository is too large for a student's solution, or its server does not answer. */
const GIT_MINUTES_MAX = 10;

/** A tree can name one subtree many times, so a tiny repository can list billions of files. */
const OUTPUT_BYTES_MAX = 50_000_000;
const MESSAGE_LENGTH_MAX = 10_000;

const NO_PROMPTS = { GIT_ASKPASS: '', SSH_ASKPASS_REQUIRE: 'never', GCM_INTERACTIVE: 'never' };

export interface GitOptions {
  /** The size of the files that git is asked for. They do not count toward the limit of its output. */
  readonly contentBytes?: number;
  readonly input?: string | undefined;
  readonly isFromStudent?: boolean;
}

/**
 * Runs git, and returns its output. It never asks for a password on behalf of a student.
 * @throws Unreadable
 */
export async function git(
  words: readonly string[],
  { input, isFromStudent = false, contentBytes = 0 }: GitOptions,
): Promise<Buffer> {
  const child = spawn('git', words, {
    timeout: GIT_MINUTES_MAX * 60_000,
    // ssh asks its questions on the terminal, and a detached process has none.
    detached: isFromStudent && process.platform !== 'win32',
    env: gitEnvironment(isFromStudent),
  });
  const pieces: Buffer[] = [];
  let message = '';
  let bytesLeft = OUTPUT_BYTES_MAX + contentBytes;
  child.stdout.on('data', (piece: Buffer) => {
    bytesLeft -= piece.length;
    if (bytesLeft < 0) child.kill();
    else pieces.push(piece);
  });
  child.stderr.on('data', (piece: Buffer) => {
    message = (message + piece.toString()).slice(0, MESSAGE_LENGTH_MAX);
  });
  // If git ends early, its exit code says so.
  child.stdin.on('error', () => undefined).end(input);
  const code = await new Promise<number | null>((resolve) => {
    child.on('close', resolve);
    child.on('error', (error) => {
      message = error.message;
      resolve(null);
    });
  });
  if (bytesLeft < 0) throw new Unreadable(`Its list of files or commits has more than ${OUTPUT_BYTES_MAX / 1e6} MB.`);
  if (code !== 0) throw new Unreadable(explainFailure(message));
  return Buffer.concat(pieces);
}

function gitEnvironment(isFromStudent: boolean): NodeJS.ProcessEnv {
  const environment = { ...process.env, GIT_TERMINAL_PROMPT: '0', GIT_ALLOW_PROTOCOL: 'file:git:http:https:ssh' };
  return isFromStudent ? { ...environment, ...NO_PROMPTS } : environment;
}

/** @param message the errors that git has printed */
function explainFailure(message: string): string {
  if (/unknown repository extension[^]*refstorage/i.test(message))
    return 'It keeps its branches in a reftable, which needs git 2.45 or later on this machine.';
  const said = withoutCredentials(message).replace(/\s+/g, ' ').trim().replace(/\.$/, '');
  // git prints nothing if the timeout ends it.
  if (said === '') return `git cannot read it: it took more than ${GIT_MINUTES_MAX} minutes.`;
  return `git cannot read it: ${said}.`;
}
