/** `sort` and `in`, which work on text and on property names, not on the elements. */
import ts from 'typescript';

import type { Code, Rule } from './code';
import type { Advice } from './slip';
import { descendants, methodCall, operator, sameText } from './syntax';

export const COLLECTION_RULES: readonly Rule[] = [sortWithoutComparator, inOperator, forIn];

/** `indexes.sort()` */
function sortWithoutComparator(node: ts.Node, code: Code): Advice | undefined {
  const call = code.collectionCall(node, ['sort', 'toSorted']);
  if (call === undefined || call.args.length > 0) return undefined;
  // `ids.sort().join()` makes a canonical text, for which any fixed order is right.
  if (methodCall(node.parent.parent)?.name === 'join' && ts.isPropertyAccessExpression(node.parent)) return undefined;
  const effect = sortEffect(call.name, code.elementType(code.type(call.receiver)), code);
  if (effect === undefined) return undefined;
  return {
    anchor: 'sort-without-a-comparator',
    message: `\`${call.name}()\` compares the elements as text, so ${effect}`,
  };
}

function sortEffect(method: string, element: ts.Type | undefined, code: Code): string | undefined {
  switch (code.typeKind(element)) {
    case 'number':
      return `10 comes before 9. Write \`${method}((a, b) => a - b)\`.`;
    case 'bigint':
      return `10n comes before 9n. Write \`${method}((a, b) => Number(a - b))\`.`;
    case 'bytes':
      return `[100] comes before [99]. Write \`${method}(compareBytes)\`, from #kit/bytes.`;
    case 'array': {
      // The text of a pair, such as an entry of a map, begins with its first element.
      const first = element!.getProperty('0');
      const kind = code.typeKind(first === undefined ? code.elementType(element) : code.checker.getTypeOfSymbol(first));
      return ['number', 'bigint', 'bytes'].includes(kind) ? '10 comes before 9. Pass a comparator.' : undefined;
    }
    case 'object': {
      const hasOwnText = element!.getProperties().some(({ name }) => name === 'toString');
      return hasOwnText ? undefined : 'all objects are equal. Pass a comparator.';
    }
    default:
      return undefined;
  }
}

const anchor = 'in-on-an-array';

/** `id in members` */
function inOperator(node: ts.Node, code: Code): Advice | undefined {
  if (!ts.isBinaryExpression(node) || operator(node) !== 'in' || !code.isCollection(node.right)) return undefined;
  // If the left side cannot be an element, the author does ask for an index or a property.
  const kind = code.kind(node.left);
  if (kind === 'other' || kind !== code.typeKind(code.elementType(code.type(node.right)))) return undefined;
  const message =
    code.kind(node.right) === 'array'
      ? '`in` looks for an index of the array, not for an element. Write `array.includes(value)`.'
      : '`in` does not look at the content of a `Map` or a `Set`. Write `collection.has(value)`.';
  return { anchor, message };
}

/** `for (const id in members)` */
function forIn(node: ts.Node, code: Code): Advice | undefined {
  if (!ts.isForInStatement(node) || !code.isCollection(node.expression)) return undefined;
  if (code.kind(node.expression) !== 'array')
    return { anchor, message: '`for … in` visits nothing in a `Map` or a `Set`. Write `for … of`.' };
  const readsElements = descendants(node.statement).some(
    (inner) => ts.isElementAccessExpression(inner) && sameText(inner.expression, node.expression),
  );
  if (readsElements) return undefined;
  return { anchor, message: '`for … in` visits the indexes "0", "1", …, not the elements. Write `for … of`.' };
}
