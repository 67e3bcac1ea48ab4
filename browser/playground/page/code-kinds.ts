import { type Tag, tags } from '@lezer/highlight';

/** The kinds of code that the editor and the pages colour. `--code-KIND` of `harness/theme/tokens.ts` is the colour. */
export const CODE_KINDS: readonly { readonly kind: string; readonly tags: readonly Tag[] }[] = [
  { kind: 'comment', tags: [tags.comment] },
  { kind: 'keyword', tags: [tags.keyword, tags.operatorKeyword, tags.modifier, tags.bool, tags.null] },
  { kind: 'value', tags: [tags.string, tags.special(tags.string), tags.regexp, tags.number] },
  { kind: 'function', tags: [tags.function(tags.variableName), tags.function(tags.propertyName)] },
  { kind: 'type', tags: [tags.typeName, tags.className] },
];
