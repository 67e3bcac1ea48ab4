import type { ExpressionNode } from '#sql/parser/ast';

type Kind<Name extends ExpressionNode['kind'], Field extends string = never> = Pick<
  Extract<ExpressionNode, { readonly kind: Name }>,
  'kind' | (Field & keyof Extract<ExpressionNode, { readonly kind: Name }>)
>;

/** What an expression does with its operands, as plain data. */
export type Operation =
  | Kind<'binary', 'operator'>
  | Kind<'logical', 'operator'>
  | Kind<'unary', 'operator'>
  | Kind<'is', 'what'>
  | Kind<'between'>
  /** `width`: the number of values in a row, if rows are compared. */
  | { readonly kind: 'in'; readonly width?: number }
  | Kind<'like', 'escape'>
  | Kind<'regexp'>
  | { readonly kind: 'case'; readonly hasOperand?: boolean }
  | Kind<'collate', 'collation'>
  | Kind<'cast', 'type' | 'length'>
  | Kind<'call', 'name' | 'collation'>
  /** Rounds a decimal to its displayed digits: see `roundToDisplayScale`. */
  | { readonly kind: 'shown' }
  /** Makes JSON a text: see `withoutJson`. */
  | { readonly kind: 'jsonText' };
