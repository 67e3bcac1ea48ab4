import { strToU8, unzipSync, zipSync } from 'fflate';

import { decodeText, encodingProblem } from '#kit/decode-text';

import type { Files } from '../../program/interface';
import { type FoundSolution, inCheckout, solutionFiles } from './solution-paths';

/** Lets the user save files as an archive, which can be unpacked in a project. */
export function downloadZip(files: Files): void {
  const entries = Object.entries(inCheckout(files)).map(([path, text]) => [path, strToU8(text)] as const);
  const archive = new Blob([zipSync(Object.fromEntries(entries)) as Uint8Array<ArrayBuffer>], {
    type: 'application/zip',
  });
  const link = document.createElement('a');
  link.href = URL.createObjectURL(archive);
  link.download = 'typekv-labs.zip';
  link.click();
  URL.revokeObjectURL(link.href);
}

/** The solution in an archive. @throws if it is no zip archive */
export async function readZip(archive: File, stubs: Files): Promise<FoundSolution<string>> {
  const { files, helpers } = solutionFiles(await unzip(archive), stubs);
  return { files: decoded(files), helpers };
}

async function unzip(archive: File): Promise<ReadonlyMap<string, Uint8Array>> {
  const bytes = new Uint8Array(await archive.arrayBuffer());
  try {
    return new Map(Object.entries(unzipSync(bytes)));
  } catch (error) {
    const advice = 'If another program can unpack it, choose Open a folder.';
    throw new Error(`${archive.name} is not a zip archive, or it is damaged or encrypted. ${advice}`, { cause: error });
  }
}

/** The solution in a folder that the user has selected. */
export async function readFolder(selected: readonly File[], stubs: Files): Promise<FoundSolution<string>> {
  const { files, helpers } = solutionFiles(new Map(selected.map((file) => [file.webkitRelativePath, file])), stubs);
  const contents = await Promise.all(
    [...files].map(async ([path, file]) => [path, new Uint8Array(await file.arrayBuffer())] as const),
  );
  return { files: decoded(new Map(contents)), helpers };
}

/** @throws if a file would lose characters, because the playground may later save it over the original */
function decoded(files: ReadonlyMap<string, Uint8Array>): ReadonlyMap<string, string> {
  const texts = [...files].map(([path, bytes]) => {
    const problem = encodingProblem(bytes);
    if (problem !== undefined) throw new Error(`labs/${path} cannot be read: ${problem}.`);
    return [path, decodeText(bytes)] as const;
  });
  return new Map(texts);
}
