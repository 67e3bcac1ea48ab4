/**
 * Decodes the names in a zip file. The format knows CP437 and UTF-8 (APPNOTE.TXT, appendix D). But macOS and Linux
 * write UTF-8 without the flag for it, and Windows writes the code page of its language.
 */
import { isUtf8 } from 'node:buffer';

import { type Entry, getFileNameLowLevel } from 'yauzl';

const UTF8_FLAG = 0x800;
const UNICODE_PATH_FIELD = 0x7075;

export function zipNames(entries: readonly Entry[]): readonly string[] {
  const legacy = entries.filter((entry) => !isDeclared(entry) && !isUtf8(entry.fileNameRaw));
  const decoder = eastAsianDecoder(legacy.map(({ fileNameRaw }) => fileNameRaw));
  return entries.map((entry) => {
    const { generalPurposeBitFlag, fileNameRaw, extraFields } = entry;
    if (!isDeclared(entry) && isUtf8(fileNameRaw)) return fileNameRaw.toString();
    if (!isDeclared(entry) && decoder !== undefined) return decoder(fileNameRaw);
    return getFileNameLowLevel(generalPurposeBitFlag, fileNameRaw, extraFields, true);
  });
}

function isDeclared({ generalPurposeBitFlag, extraFields }: Entry): boolean {
  return (generalPurposeBitFlag & UTF8_FLAG) !== 0 || extraFields.some(({ id }) => id === UNICODE_PATH_FIELD);
}

/**
 * Recognizes Shift-JIS and GBK. An accent of CP437 and the letter after it are often valid in both, so we require two
 * characters in a row. Chinese text that is read as Shift-JIS has half-width katakana, which real names rarely have.
 */
function eastAsianDecoder(names: readonly Uint8Array[]): ((name: Uint8Array) => string) | undefined {
  if (names.length === 0) return undefined;
  for (const encoding of ['shift_jis', 'gbk']) {
    const decoder = new TextDecoder(encoding);
    const text = names.map((name) => decoder.decode(name)).join('/');
    if (/[\u3040-\u30ff\u4e00-\u9fff]{2}/.test(text) && !/[\ufffd\uff61-\uff9f\ue000-\uf8ff]/.test(text))
      return (name) => decoder.decode(name);
  }
  return undefined;
}
