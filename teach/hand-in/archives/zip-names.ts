/**
 * Decodes the names in a zip file. The format knows CP437 and UTF-8 (APPNOTE.TXT, appendix D). But macOS and Linux
 * write UTF-8 without the flag for it, and Windows writes the code page of its language without naming it. Such a name
 * is read as CP437: its letters may be wrong, but different names stay different.
 */
import { isUtf8 } from 'node:buffer';

import { type Entry, getFileNameLowLevel } from 'yauzl';

const UTF8_FLAG = 0x800;
const UNICODE_PATH_FIELD = 0x7075;

export function zipName(entry: Entry): string {
  const { generalPurposeBitFlag, fileNameRaw, extraFields } = entry;
  const name = getFileNameLowLevel(generalPurposeBitFlag, fileNameRaw, extraFields, true);
  if (isDeclared(entry)) return name;
  if (isUtf8(fileNameRaw)) return fileNameRaw.toString();
  // In Shift-JIS, GBK and Big5, the second byte of a character can be a backslash, which must not divide the name.
  return name.includes('/') ? name.replace(/(?<=\P{ASCII})\\/gu, '＼') : name;
}

function isDeclared({ generalPurposeBitFlag, extraFields }: Entry): boolean {
  return (generalPurposeBitFlag & UTF8_FLAG) !== 0 || extraFields.some(({ id }) => id === UNICODE_PATH_FIELD);
}
