/** Runs the same workload on LevelDB and on engines of lab7a, and prints the figures side by side. */
import { Option } from 'commander';

import { unlessInterrupted } from '#cli/interrupted';
import { print, printUnwrapped } from '#cli/print';
import { showInTerminal } from '#cli/progress/progress';
import { hasReferenceOf } from '#grader/edition';
import { UsageError } from '#grader/usage-error';
import { makeTemporaryFolder, removeFolder } from '#server/system/files';

import { type EngineCode, findEngine, loadEngine } from './engine-code';
import { EngineWorkload, type Figure, VALUE_BYTES } from './engine-workload';

/** The data are about twice the memory of an engine, so that reads reach its files. */
const KEYS = 300_000;

export function benchedSolutionOption(): Option {
  return new Option('--solution <labs|PATH>', 'whose engine of lab7a is compared with LevelDB (default: labs)');
}

/**
 * @param solution the value of `--solution`. Default: `labs`, which is left out if it has no engine yet
 * @throws UsageError if there is no engine to compare; Interrupted
 */
export async function benchEngines(solution: string | undefined): Promise<void> {
  const engines = enginesToCompare(solution);
  print(`engines: ${KEYS.toLocaleString('en')} keys with values of ${VALUE_BYTES} bytes. Less is better.`);
  const columns = new Map<string, readonly Figure[]>();
  for (const [title, code] of engines) {
    print(`Measuring ${title} …`);
    showInTerminal(`Writing and reading with ${title}`);
    columns.set(title, await measure(title, code));
  }
  print('');
  for (const line of tableOf(columns)) print(line);
}

function enginesToCompare(solution: string | undefined): [title: string, EngineCode][] {
  const engines: [string, EngineCode][] = [['LevelDB', { name: 'level' }]];
  if (solution === 'reference' || hasReferenceOf(['lab7a']))
    engines.push(['reference', findEngine({ engine: 'lab7a', solution: 'reference' })]);
  if (solution === 'reference') return engines;
  try {
    engines.push(['your engine', findEngine({ engine: 'lab7a', solution: solution ?? 'labs' })]);
  } catch (error) {
    if (!(error instanceof UsageError) || solution !== undefined || engines.length === 1) throw error;
    print(error.message);
  }
  return engines;
}

async function measure(title: string, code: EngineCode): Promise<readonly Figure[]> {
  const engine = loadEngine(code, printUnwrapped);
  // The system's temporary folder can be in memory, where a sync costs nothing.
  const directory = makeTemporaryFolder('.typekv-bench-', process.cwd());
  const workload = new EngineWorkload({ engine, title, directory, keys: KEYS });
  return unlessInterrupted(workload.run(), async () => {
    await workload.stop();
    removeFolder(directory);
  });
}

const [LABEL_COLUMNS, FIGURE_COLUMNS] = [40, 13];

function tableOf(columns: ReadonlyMap<string, readonly Figure[]>): string[] {
  const line = (label: string, cells: readonly string[]): string =>
    label.padEnd(LABEL_COLUMNS) + cells.map((cell) => cell.padStart(FIGURE_COLUMNS)).join('');
  const all = [...columns.values()];
  const rows = all[0]!.map(({ what, unit }, row) =>
    line(
      what,
      all.map((figures) => `${figures[row]!.value.toFixed(1)} ${unit}`),
    ),
  );
  return [line('', [...columns.keys()]), ...rows];
}
