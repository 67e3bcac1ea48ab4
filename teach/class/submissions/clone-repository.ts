import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import { Unreadable } from './unreadable';

/**
 * The timeout of a clone. If it takes longer, the repository is too large for a student's solution, or its server does
 * not answer.
 */
const CLONE_MINUTES_MAX = 10;

/** Whether a text is a git address: `https://host/ada/kv.git`, `ssh://…`, `git@host:ada/kv.git`. */
export function isRepositoryAddress(text: string): boolean {
  return /^(?:https?|ssh|git|file):\/\//.test(text) || /^[\w.-]+@[\w.-]+:/.test(text);
}

/** Whether a folder is a repository without a working tree, as on a server. */
export function isBareRepository(folder: string): boolean {
  return ['HEAD', 'objects', 'refs'].every((name) => existsSync(join(folder, name)));
}

/**
 * Clones the default branch, without its history.
 *
 * @param from an address, or the path of a repository
 * @throws Unreadable with what git says
 */
export async function cloneRepository(from: string, folder: string): Promise<void> {
  const address = isRepositoryAddress(from) ? from : pathToFileURL(from).href;
  const git = spawn('git', ['clone', '--quiet', '--depth=1', '--no-tags', '--single-branch', '--', address, folder], {
    stdio: ['ignore', 'ignore', 'pipe'],
    timeout: CLONE_MINUTES_MAX * 60_000,
    // Run git non-interactively, and do not let a repository start a program.
    env: {
      ...process.env,
      GIT_TERMINAL_PROMPT: '0',
      GIT_ALLOW_PROTOCOL: 'file:git:http:https:ssh',
      GIT_LFS_SKIP_SMUDGE: '1',
    },
  });
  let message = '';
  git.stderr.on('data', (piece: Buffer) => (message += piece.toString()));
  const code = await new Promise<number | null>((resolve) => {
    git.on('error', (error) => ((message = error.message), resolve(null))).on('close', resolve);
  });
  if (code !== 0)
    throw new Unreadable(`git cannot clone it: ${message.trim() || `it took more than ${CLONE_MINUTES_MAX} minutes`}`);
}
