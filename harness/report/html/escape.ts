import { visibleText } from '#kit/visible-text';

const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

/** Besides control characters, what XML 1.0 forbids (section 2.2): single surrogates, U+FFFE and U+FFFF. */
const FORBIDDEN = /\p{Surrogate}|[\ufffe\uffff]/gu;

/**
 * `text` for the content of an element or a quoted attribute, in HTML and in XML. Forbidden characters become U+FFFD.
 */
export function escapeMarkup(text: string): string {
  return visibleText(text)
    .replace(FORBIDDEN, '\ufffd')
    .replace(/[&<>"']/g, (character) => ENTITIES[character]!);
}

/**
 * JSON for the content of a script element. An HTML parser searches for `</script` and `<!--` there, also in strings,
 * so every `<` is escaped. The two separators are line ends in JavaScript before ES2019.
 */
export function jsonForScript(value: unknown): string {
  return JSON.stringify(value).replace(
    /[<>&\u2028\u2029]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/**
 * JavaScript for the content of a script element. The two sequences occur only in strings and expressions, where the
 * change has no effect.
 */
export function codeForScript(code: string): string {
  return code.replace(/<\/(?=script)/gi, '<\\/').replace(/<!--/g, '<\\!--');
}
