import { visibleText } from '#kit/visible-text';

const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

/** The characters that XML 1.0 forbids (section 2.2) besides control characters: lone surrogates, U+FFFE and U+FFFF. */
const FORBIDDEN = /\p{Surrogate}|[\ufffe\uffff]/gu;

/**
 * Escapes `text` for the content of an element or a quoted attribute, in HTML and in XML. Forbidden characters become
 * U+FFFD.
 */
export function escapeMarkup(text: string): string {
  return visibleText(text)
    .replace(FORBIDDEN, '\ufffd')
    .replace(/[&<>"']/g, (character) => ENTITIES[character]!);
}

/**
 * Serializes JSON for a script element. An HTML parser looks for `</script` and `<!--` even in strings, so every `<` is
 * escaped. U+2028 and U+2029 are escaped because they end a line in JavaScript before ES2019.
 */
export function jsonForScript(value: unknown): string {
  return JSON.stringify(value).replace(
    /[<>&\u2028\u2029]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/**
 * Escapes `</script` and `<!--` in JavaScript for a script element. They occur only in strings and regular expressions,
 * where escaping does not change the meaning.
 */
export function codeForScript(code: string): string {
  return code.replace(/<\/(?=script)/gi, '<\\/').replace(/<!--/g, '<\\!--');
}
