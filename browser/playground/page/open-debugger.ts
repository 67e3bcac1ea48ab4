import type { DebuggedRun } from '#cli/debug/messages';
import { precompiledFiles } from '#cli/debug/precompiled';
import { PARTS } from '#kit/parts';

import type { FailedRun, Files } from '../program/interface';
import type { Assumed } from './assumed-parts';
import { precompileSolution } from './precompile-solution';
import type { TypeChecker } from './type-checker';

/** The root of the debugger's virtual file system. */
const HOME = '/typekv';

/**
 * Opens the debugger at a failing run, with the current code. Call it in a click handler: otherwise the browser blocks
 * the new page.
 * @param assumed the parts that are taken from the reference
 */
export async function openDebugger(
  failed: FailedRun,
  solution: Files,
  assumed: Promise<Assumed>,
  compiler: () => Promise<TypeChecker>,
): Promise<void> {
  const page = open('assets/playground/debugger.html');
  if (page === null) throw new Error('The browser did not open the debugger. Allow this page to open others.');
  const ready = whenReady(page);
  try {
    const run = await debuggedRun(failed, solution, await assumed, compiler);
    await ready;
    page.postMessage(run, '*');
  } catch (error) {
    // The empty debugger would hide the playground, which shows the error.
    page.close();
    throw error;
  }
}

/** Completes when the debugger in this window asks for its run. */
export function whenReady(page: Window): Promise<void> {
  return new Promise((resolve) => {
    const listen = ({ source }: MessageEvent): void => {
      if (source !== page) return;
      removeEventListener('message', listen);
      resolve();
    };
    addEventListener('message', listen);
  });
}

export async function debuggedRun(
  failed: FailedRun,
  solution: Files,
  { parts, files }: Assumed,
  compiler: () => Promise<TypeChecker>,
): Promise<DebuggedRun> {
  const isAssumed = (folder: string): boolean =>
    PARTS.some((part) => part.folder === folder && parts.includes(part.name));
  const own = Object.entries(solution).filter(([path]) => !isAssumed(path.split('/')[0]!));
  const others = Object.entries(files).filter(([path]) => isAssumed(path.split('/')[0]!));
  const precompiled = await precompileSolution(Object.fromEntries(own), compiler);
  return {
    ...failed,
    help: TYPEKV_GRADER.help,
    folders: Object.fromEntries(PARTS.map(({ folder }) => [folder, `${HOME}/labs/${folder}`])),
    files: Object.fromEntries([
      ...[...own, ...others].map(([path, text]) => [`${HOME}/labs/${path}`, text]),
      ...Object.entries(precompiledFiles(`${HOME}/labs`, precompiled)),
      ...Object.entries(TYPEKV_GRADER.given).map(([path, text]) => [`${HOME}/${path}`, text]),
    ]) as Files,
  };
}
