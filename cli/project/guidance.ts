/** Whether the stubs of a project are guided: their comments have hints in addition to the contract. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { PROJECT_ROOT } from '#grader/root';
import { UsageError } from '#grader/usage-error';
import { decodeText } from '#kit/decode-text';
import { overwriteFile } from '#server/system/files';

import { OWN_FOLDER } from './saved-base';

const SETTINGS = `${OWN_FOLDER}/settings.json`;

/**
 * The command line decides first, then the project's saved choice, then the edition (`pack --guided`).
 *
 * @returns `undefined` if nobody has chosen. The stubs are then plain, and a later edition may still choose.
 * @throws UsageError if the project's settings are damaged, or if the flag asks for hints that the edition lacks
 */
export function chooseGuidance(project: string, flag: boolean | undefined): boolean | undefined {
  if (flag === true && !EDITION.hasAlgorithmHints)
    throw new UsageError('--guided: your instructor has left the algorithms out of this edition.');
  return flag ?? savedGuidance(project) ?? editionGuidance();
}

export function saveGuidance(project: string, guided: boolean | undefined): void {
  if (guided !== undefined) overwriteFile(join(project, SETTINGS), `${JSON.stringify({ guided }, null, 2)}\n`);
}

function savedGuidance(project: string): boolean | undefined {
  const file = join(project, SETTINGS);
  if (!existsSync(file)) return undefined;
  const guided = guidedIn(decodeText(readFileSync(file)));
  if (typeof guided === 'boolean') return guided;
  throw new UsageError(`${SETTINGS} is damaged. Nothing was changed. Run update with --guided or --no-guided.`);
}

function guidedIn(settings: string): unknown {
  try {
    return (JSON.parse(settings) as { guided?: unknown }).guided;
  } catch {
    return undefined;
  }
}

function editionGuidance(): boolean | undefined {
  const text = readFileSync(join(PROJECT_ROOT, 'package.json'), 'utf8');
  return (JSON.parse(text) as { typekv?: { guided?: boolean } }).typekv?.guided;
}
