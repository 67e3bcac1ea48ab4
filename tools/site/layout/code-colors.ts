/** The scopes of the grammars, by the kind of code. Each kind has a colour in `harness/theme/tokens.ts`. */
const SCOPES = {
  comment: ['comment', 'punctuation.definition.comment'],
  keyword: ['keyword', 'storage', 'constant.language', 'variable.language', 'keyword.operator.new', 'entity.name.tag'],
  value: ['string', 'constant.numeric'],
  function: ['entity.name.function', 'support.function'],
  type: ['entity.name.type', 'support.type', 'support.class', 'entity.other.inherited-class'],
  inserted: ['markup.inserted'],
  deleted: ['markup.deleted'],
  plain: ['keyword.operator', 'storage.type.function.arrow', 'meta.template.expression'],
};

/** A theme for shiki whose "colours" only name the kind of code. `withClasses` turns them into classes. */
export const CODE_THEME = {
  name: 'typekv',
  fg: 'var(--code-plain)',
  bg: 'var(--card)',
  settings: Object.entries(SCOPES).map(([kind, scope]) => ({ scope, settings: { foreground: `var(--code-${kind})` } })),
};

/** Replaces shiki's `style` attributes with classes, because the playground's content security policy forbids them. */
export function withClasses(html: string): string {
  return html
    .replace(/<span style="color:var\(--code-plain\)">([^<]*)<\/span>/g, '$1')
    .replace(/<span style="color:var\(--(code-\w+)\)">/g, '<span class="$1">')
    .replace(/^<pre [^>]*>/, '<pre tabindex="0">');
}
