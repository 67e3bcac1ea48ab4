/** Converts between text and the bytes on a connection. */
import { bytesAsSent, decodeStatement, showRawBytes, validText } from '#sql/parser/raw-bytes';
import { characterSetNamed } from '#sql/values/character-sets';
import { collationOf, findCollationById } from '#sql/values/collations';
import type { SqlType } from '#sql/values/sql-type';

/** At its login, a client names a character set by the id of one of its collations. */
const COLLATION_IDS = `
  armscii8:32,64 ascii:11,65 big5:1,84 binary:63 cp1250:26,34,44,66,99 cp1251:14,23,50-52 cp1256:57,67 cp1257:29,58,59
  cp850:4,80 cp852:40,81 cp866:36,68 cp932:95,96 dec8:3,69 eucjpms:97,98 euckr:19,85 gb18030:248-250 gb2312:24,86
  gbk:28,87 geostd8:92,93 greek:25,70 hebrew:16,71 hp8:6,72 keybcs2:37,73 koi8r:7,74 koi8u:22,75
  latin1:5,8,15,31,47-49,94 latin2:2,9,21,27,77 latin5:30,78 latin7:20,41,42,79 macce:38,43 macroman:39,53 sjis:13,88
  swe7:10,82 tis620:18,89 ucs2:35,90,128-159 ujis:12,91 utf16:54,55,101-124 utf16le:56,62 utf32:60,61,160-183
  utf8mb3:33,76,83,192-223
`;

/** The character set and the collation of a connection, as `SET NAMES` has them. */
export interface LoginNames {
  readonly characterSet: string;
  readonly collation?: string;
}

/** Drivers send `utf8mb4_general_ci` or `utf8mb4_unicode_ci` if the program has asked for no collation. */
const DRIVER_DEFAULT_IDS = [45, 224];

/**
 * Reads the id of a collation in a login. If TypeKV lacks the collation, the id only names its character set.
 * @throws SqlError ER_NOT_SUPPORTED_YET for a character set that is not supported
 */
export function namesOfId(id: number): LoginNames {
  const found = DRIVER_DEFAULT_IDS.includes(id) ? undefined : findCollationById(id);
  if (found === undefined) return { characterSet: characterSetOfId(id) };
  return { characterSet: found.characterSet.name, collation: found.name };
}

/** As in MySQL, an unknown id stands for the server's default. */
function characterSetOfId(id: number): string {
  for (const [, name, ranges] of COLLATION_IDS.matchAll(/(\w+):(\S+)/g))
    for (const [, first, last = first] of ranges!.matchAll(/(\d+)(?:-(\d+))?/g))
      if (id >= Number(first) && id <= Number(last)) return characterSetNamed(name!).name;
  return 'utf8mb4';
}

interface WireCharacterSet {
  /** The id of a collation of the set that every client knows. Clients use it only to decode values. */
  readonly id: number;
  readonly bytesMax: number;
}

/** Many clients say `utf8mb3` and mean UTF-8. They get all characters, instead of `?` for those of four bytes. */
const WIRE_CHARACTER_SETS: Readonly<Record<string, WireCharacterSet>> = {
  utf8mb4: { id: 45, bytesMax: 4 },
  utf8mb3: { id: 45, bytesMax: 4 },
  latin1: { id: 8, bytesMax: 1 },
  ascii: { id: 11, bytesMax: 1 },
  binary: { id: 63, bytesMax: 1 },
};

export function wireCharacterSet(name: string): WireCharacterSet {
  return WIRE_CHARACTER_SETS[name]!;
}

/** @param results the character set of the connection's results. `binary` and `undefined` convert nothing */
export function characterSetOfResult(type: SqlType, results: string | undefined): string {
  return results === undefined || results === 'binary' ? collationOf(type).characterSet.name : results;
}

export function isSentAsUtf8(characterSet: string | undefined): boolean {
  return characterSet !== 'latin1' && characterSet !== 'ascii';
}

export function encodeText(text: string, characterSet: string | undefined): Uint8Array {
  return isSentAsUtf8(characterSet) ? Buffer.from(text) : characterSetNamed(characterSet!).encode(text);
}

/** Encodes a name or a message, which can quote the raw bytes of a statement. */
export function encodeLabel(text: string, characterSet: string | undefined): Uint8Array {
  return encodeText(showRawBytes(text), characterSet);
}

/** @throws SqlError ER_INVALID_CHARACTER_STRING if the bytes are no text */
export function decodeName(bytes: Uint8Array, characterSet: string): string {
  return validText(decodeStatement(bytes, characterSet), characterSet);
}

/** Decodes the rest of a query again, after one of its statements has changed the client's character set. */
export function recode(text: string, from: string, to: string): string {
  return from === to ? text : decodeStatement(bytesAsSent(text, from), to);
}
