/** Recognizes archives by their content, because browsers and students rename files. */
import { Header } from 'tar';

/** How many bytes `formatOf` needs. */
export const SIGNATURE_BYTES = 512;

const SIGNATURES = [
  ['zip', 0, 'PK\x03\x04'],
  ['zip', 0, 'PK\x05\x06'],
  ['zip', 0, 'PK\x07\x08'],
  ['zip', 0, 'PK00PK'],
  ['gzip', 0, '\x1f\x8b'],
  ['tar', 257, 'ustar'],
  ['bundle', 0, '# v2 git bundle'],
  ['bundle', 0, '# v3 git bundle'],
  ['7z', 0, '7z\xbc\xaf'],
  ['RAR', 0, 'Rar!'],
  ['xz', 0, '\xfd7zXZ'],
  ['bzip2', 0, 'BZh'],
  ['Zstandard', 0, '\x28\xb5\x2f\xfd'],
] as const;

export type Format = (typeof SIGNATURES)[number][0];

export function formatOf(bytes: Uint8Array): Format | undefined {
  const start = Buffer.from(bytes.subarray(0, SIGNATURE_BYTES)).toString('latin1');
  const known = SIGNATURES.find(([, offset, signature]) => start.startsWith(signature, offset))?.[0];
  return known ?? (isTarHeader(bytes) ? 'tar' : undefined);
}

/** The oldest format of tar has no signature, so we test the checksum of the header. */
function isTarHeader(bytes: Uint8Array): boolean {
  try {
    return bytes.length >= SIGNATURE_BYTES && new Header(Buffer.from(bytes.subarray(0, SIGNATURE_BYTES))).cksumValid;
  } catch {
    // A field is not a number.
    return false;
  }
}

export function hasArchiveEnding(name: string): boolean {
  return /\.(?:zipx?|tar|tgz|gz|rar|7z|xz|bz2|zst|t[xb]z2?|bundle)$/i.test(name);
}

/** Why a file that is neither a zip file nor a tar file cannot be unpacked. */
export function whyNotUnpacked(start: Uint8Array): string {
  const format = formatOf(start);
  if (start.length === 0) return 'It is empty.';
  if (format === undefined) return 'It is damaged: it does not begin as an archive.';
  return `It has the format ${format}. Only .zip, .tar and .tar.gz files are read.`;
}
