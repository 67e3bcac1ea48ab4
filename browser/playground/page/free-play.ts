/**
 * The program of the page to which figures link: `debugger.html#lab2b/free-run-3-2`. It opens the debugger on that run,
 * with the reference as far as the site has it, and otherwise with the student's code from the playground.
 */
import { loadScript } from '#browser/host/load-script';
import { byId } from '#browser/report/element';
import { PARTS } from '#kit/parts';

import { loadReference } from './assumed-parts';
import { SavedFiles } from './files/saved-files';
import { VersionStorage, openStorage } from './files/version-storage';
import { debuggedRun, whenReady } from './open-debugger';
import { TypeChecker } from './type-checker';

const SEED = 1;

/** The command that opens the same run with the code in a student's project. */
function commandFor(part: string, name: string): string {
  const [, stores, clients] = /^free-run-(\d)-(\d)$/.exec(name) ?? [];
  const run = stores === undefined ? `--test ${name} --seed ${SEED}` : `--stores ${stores} --clients ${clients}`;
  return `npx typekv debug ${part} ${run}`;
}

async function main(): Promise<void> {
  const [testId, name, test] = /(?<=^#)(\w+)\/([\w-]+)$/.exec(location.hash) ?? [];
  const part = PARTS.find((each) => each.name === name);
  if (testId === undefined || test === undefined || part === undefined)
    throw new Error('This address names no run. Follow the link below a figure.');
  byId('command').textContent = commandFor(part.name, test);
  byId('own').hidden = false;

  const parts = PARTS.filter(({ folder }) => TYPEKV_REFERENCE_FOLDERS.includes(folder));
  const saved = new SavedFiles(TYPEKV_STUBS, new VersionStorage(openStorage(), 'debugger'));
  const isWritten = Object.keys(saved.edited()).some((path) => path.startsWith(`${part.folder}/`));
  if (!parts.includes(part) && !isWritten)
    throw new Error(`The debugger runs your own code, and you have not written ${part.folder} in the playground yet.`);
  byId('whose').textContent =
    `This run uses ${parts.includes(part) ? 'the reference solution' : 'your code from the playground'}.`;

  const frame = byId<HTMLIFrameElement>('debugger');
  const ready = whenReady(frame.contentWindow!);
  frame.src = 'assets/playground/debugger.html';
  const [files] = await Promise.all([
    parts.length === 0 ? {} : loadReference(),
    loadScript('assets/playground/grader.js'),
    ready,
  ]);
  const assumed = { parts: parts.map((each) => each.name), files };
  const compiler = (): Promise<TypeChecker> => TypeChecker.load(() => ({}));
  const run = await debuggedRun({ testId, seed: SEED, variation: {} }, saved.all(), assumed, compiler);
  frame.contentWindow!.postMessage(run, '*');
  frame.focus();
}

addEventListener('hashchange', () => location.reload());
main().catch((error: Error) => (byId('whose').textContent = error.message));
