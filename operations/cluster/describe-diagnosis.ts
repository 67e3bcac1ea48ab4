/** Puts a diagnosis into words. It decides nothing: see `server/supervisor/diagnosis.ts`. */
import { shellCommand } from '#grader/shell-command';
import type { ClusterFile } from '#server/directory/cluster-record';
import type { StoreStatus } from '#server/supervisor/cluster-status';
import type { Diagnosis, Step } from '#server/supervisor/diagnosis';

export const DEFAULT_DIRECTORY = '.cluster';

/** The machine on which the advice is read. */
export interface Reader {
  readonly directory: string;
  readonly record: ClusterFile;
  readonly stores: readonly Pick<StoreStatus, 'id' | 'address' | 'problem'>[];
  /** Whether its supervisor continues to run. */
  readonly isRunning: boolean;
  /** Whether its status says that requests wait, which can be so even if a majority runs. Default: false. */
  readonly isUnavailable?: boolean;
  /** The options that select the code of its stores, if they are known, and whether that code has the engine. */
  readonly code?: { readonly options: readonly string[]; readonly hasEngine: boolean } | undefined;
  /** The directories of stopped machines that `recover` was given. */
  readonly given?: readonly string[];
}

const VERDICTS: Readonly<Record<Diagnosis['verdict'], string>> = {
  whole: 'A majority of the replicas is there, so the cluster can continue.',
  waits: 'Too few replicas run for a majority. A store that is down may still have its data, so start it first.',
  broken: 'A majority of the replicas is lost. If you cannot get their folders back, the last writes may be lost too.',
};

const WHOLE_BUT_UNAVAILABLE = 'A majority of the replicas still has its data, but does not work together now.';

const EMPTY_DISK =
  'On a machine with an empty disk, that command would create a second cluster. Its stores are gone for good, and ' +
  'the machine must join again afterwards.';

const CUT_OFF = 'If that machine already runs, check the network between the machines instead.';

export const SILENT_DISK =
  'If you can still read the directory of a machine that does not answer, copy it to this machine, and give it to ' +
  'recover with --with.';

/** The lines of the advice; none if there is nothing to do. */
export function describeDiagnosis({ verdict, steps, ifGone }: Diagnosis, reader: Reader): string[] {
  if (steps.length === 0) return [];
  const opening = verdict === 'whole' && reader.isUnavailable === true ? WHOLE_BUT_UNAVAILABLE : VERDICTS[verdict];
  const lines = [opening, ...describeSteps(steps, reader)];
  if (ifGone === undefined) return lines;
  const disks = ifGone.stores.length === 1 ? 'the disk of' : 'the disks of';
  const elsewhere = steps
    .filter((step) => step.kind === 'start')
    .filter(({ stores }) => !reader.record.addresses.has(stores[0]!));
  return [
    ...lines,
    ...(elsewhere.some(({ isDisplaced }) => !isDisplaced) ? [EMPTY_DISK, CUT_OFF] : []),
    `If a store starts, repeat ${reader.isRunning ? 'cluster status' : 'this command'} for the next step.`,
    `Only if ${disks} ${nameStores(ifGone.stores)} ${ifGone.stores.length === 1 ? 'is' : 'are'} gone for good:`,
    ...describeSteps(ifGone.steps, reader),
    ...(elsewhere.length > 0 && verdict !== 'whole' ? [SILENT_DISK] : []),
  ];
}

export function describeSteps(steps: readonly Step[], reader: Reader): string[] {
  return steps.flatMap((step) => describeStep(step, reader));
}

function describeStep(step: Step, reader: Reader): string[] {
  const { record, isRunning } = reader;
  const isHere = (storeId: number): boolean => record.addresses.has(storeId);
  const run = (on: number, purpose: string, ...words: string[]): string[] =>
    isHere(on)
      ? [`To ${purpose}, run: ${clusterCommand(reader.directory, words)}`]
      : [`To ${purpose}, run on the machine of ${placeOf(on, reader)}: ${clusterCommand(DEFAULT_DIRECTORY, words)}`];
  const when = (ids: readonly number[]): string =>
    reader.stores.some(({ id, problem }) => ids.includes(id) && problem) ? ' when the cause is corrected' : '';
  const restart = (id: number): string[] => run(id, `start store ${id}${when([id])}`, 'restart-store', String(id));
  const start = (ids: readonly number[]): string[] => {
    if (!isHere(ids[0]!))
      return [`Start the machine of ${placeOf(ids[0]!, reader)} with its usual command, if it has its directory.`];
    return isRunning ? ids.flatMap(restart) : [`Start this machine with its usual command${when(ids)}.`];
  };
  switch (step.kind) {
    case 'start':
      return step.isDisplaced ? describeDisplaced(placeOf(step.stores[0]!, reader)) : start(step.stores);
    case 'restart':
      return isHere(step.store) ? start([step.store]) : restart(step.store);
    case 'replace':
      return run(step.store, `replace store ${step.store}`, 'replace-store', String(step.store));
    case 'remove':
      return run(step.on, `remove store ${step.store}`, 'remove-store', String(step.store));
    case 'join':
      return [describeJoin(addressOf(step.at, reader)!, step.isHere, reader)];
    case 'export':
      return [
        'Without lab3, no store can be replaced. To get all replicas again, save the data with kv export, and load ' +
          'them with kv import into a new cluster in another --directory.',
      ];
    case 'stop':
      return isHere(step.on) && !isRunning ? [] : run(step.on, 'stop the remaining stores', 'stop');
    case 'copy':
      return [
        `Copy the cluster's directory from the machine of ${placeOf(step.from, reader)} to a new folder on this ` +
          `machine: ${shellCommand([copyName(step.from, reader)])}`,
      ];
    case 'recover':
      return [`To make a new cluster from the remaining disks, run: ${recoverCommand(step.with, reader)}`];
    case 'start-over':
      return ['No copy of the data is left. Start a new cluster in another --directory, and import your last export.'];
  }
}

function describeDisplaced(place: string): string[] {
  return [
    `Another cluster runs on the machine of ${place}. The two clusters do not share their writes.`,
    'If it is the recovery of this cluster, skip the steps below: stop this machine, and join from a new --directory.',
    'If it was started by mistake, save its data with kv export, and stop it. Then start that machine from its old ' +
      'directory.',
  ];
}

function describeJoin(at: string, isHere: boolean, { directory, record, code }: Reader): string {
  if (!isHere)
    return (
      'To add a store, run on a new or repaired machine, with its own options and a new directory: ' +
      `npx typekv cluster join ${at}`
    );
  const [storeId, address] = [...record.addresses][0]!;
  const listen = record.network?.listen.get(storeId) ?? address;
  const { ca, cert, key, tokenFile = record.localTokenFile } = record.network?.security ?? {};
  const advertise = address === listen ? undefined : address;
  const options = Object.entries({ listen, advertise, ca, cert, key, 'token-file': tokenFile }).flatMap(
    ([name, value]) => (value === undefined ? [] : [`--${name}`, value]),
  );
  // The old directory stays as it is, because its folders may still turn up.
  const newDirectory = beside(directory, 'new');
  const engine = code?.hasEngine === true ? ['--engine', 'lab7a'] : [];
  const command = clusterCommand(newDirectory, [
    'join',
    at,
    '--detach',
    ...(code?.options ?? []),
    ...engine,
    ...options,
  ]);
  return `To join again from a new directory, run${code ? '' : ', with your --solution'}: ${command}`;
}

function recoverCommand(copied: readonly number[], reader: Reader): string {
  const { directory, given = [], code } = reader;
  const directories = [...given, ...copied.map((storeId) => copyName(storeId, reader))];
  // `recover` needs the code only if it must run the solution's own engine.
  const options = code?.hasEngine === true ? code.options : [];
  return clusterCommand(directory, ['recover', ...directories.flatMap((one) => ['--with', one]), ...options]);
}

/** The name for the copy of another machine's directory. */
function copyName(storeId: number, { directory }: Reader): string {
  return beside(directory, `of-store-${storeId}`);
}

function beside(directory: string, suffix: string): string {
  return `${directory.replace(/[\\/]+$/, '')}-${suffix}`;
}

export function clusterCommand(directory: string, words: readonly string[]): string {
  const place = directory === DEFAULT_DIRECTORY ? [] : ['--directory', directory];
  // No shell needs quotes around the colon of an address.
  const quoted = [...words, ...place].map((word) => (/^[\w.-]+:\d+$/.test(word) ? word : shellCommand([word])));
  return `npx typekv cluster ${quoted.join(' ')}`;
}

function addressOf(storeId: number, { stores }: Reader): string | undefined {
  return stores.find(({ id }) => id === storeId)?.address ?? undefined;
}

function placeOf(storeId: number, reader: Reader): string {
  return `store ${storeId} (${addressOf(storeId, reader) ?? 'its address is unknown'})`;
}

export function nameStores(ids: readonly number[]): string {
  return `${ids.length === 1 ? 'store' : 'stores'} ${ids.join(', ')}`;
}
