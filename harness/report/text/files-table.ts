import {
  type CrashedFile,
  FATES,
  type PowerFailure,
  describeCrashedName,
  fateOfName,
  nameOfFile,
  sectorRuns,
} from '#harness/report/model/files';
import { describeFileCall } from '#harness/trace/print-file-call';
import { SECTOR_BYTES } from '#kit/design/files';

/** The number of power failures that the text shows. The page shows more. */
const FAILURES_MAX = 2;

/** A longer run of sectors with the same fate is printed as a count: `[40=]`. */
const RUN_MAX = 8;

/** One section for each of the last power failures: what was synced, what was not, and what survived. */
export function printPowerFailures(failures: readonly PowerFailure[]): string[] {
  const shown = failures.slice(-FAILURES_MAX);
  return shown.map((failure, i) => {
    const { actor, at, files, names, inFlight } = failure;
    const number = failures.length - shown.length + i + 1;
    const which = failures.length === 1 ? 'the power failure' : `power failure ${number} of ${failures.length}`;
    return [
      `Files of ${actor} at ${which}, at ${at / 1000} ms:`,
      ...printFiles(files),
      ...list('Not synced in the directory:', names.map(describeCrashedName)),
      ...list('Calls in flight:', inFlight.map(describeFileCall)),
    ].join('\n  ');
  });
}

function list(title: string, items: readonly string[]): string[] {
  return items.length === 0 ? [] : [title, ...items.map((item) => `  ${item}`)];
}

function printFiles(files: readonly CrashedFile[]): string[] {
  if (files.length === 0) return ['There is no file.'];
  const width = Math.max('file'.length, ...files.map((file) => nameOfFile(file).length));
  const line = (name: string, sizes: readonly (string | number)[], sectors: string): string =>
    `${name.padEnd(width)}${sizes.map((size) => `${size}`.padStart(9)).join('')}  ${sectors}`.trimEnd();
  const rows = files.map((file) => {
    const { after, synced, written, survived } = file;
    const rest = `${after === undefined ? '' : printSectors(file)} ${fateOfName(file)}`.trim();
    return line(nameOfFile(file), [synced, written, after === undefined ? '' : survived], rest);
  });
  const letters = files.map(({ after, sectors }) => (after === undefined ? '' : sectors)).join('');
  const legend = FATES.filter(({ letter }) => letters.includes(letter)).map((one) => `${one.symbol} ${one.meaning}`);
  return [
    line('file', ['synced', 'written', 'survived'], 'sectors'),
    ...rows,
    `Sizes are in bytes.${legend.length === 0 ? '' : ` Sectors have ${SECTOR_BYTES} bytes: ${legend.join('; ')}.`}`,
  ];
}

function printSectors(file: CrashedFile): string {
  return sectorRuns(file)
    .map(({ fate: { symbol }, count }) => (count > RUN_MAX ? `[${count}${symbol}]` : symbol.repeat(count)))
    .join('');
}
