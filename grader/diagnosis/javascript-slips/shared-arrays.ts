/**
 * One array, map or set that several records share. Sharing is harmless while nobody changes the array, so the rules
 * also look for evidence of a change.
 */
import ts from 'typescript';

import type { Code, Rule } from './code';
import { changedInPlace, fieldDeclarations, isFieldChanged, isElementChanged } from './changes';
import type { Advice } from './slip';
import {
  contains,
  descendants,
  enclosingFunction,
  isAssignment,
  isConstant,
  isWrapper,
  methodCall,
  sameText,
  unwrap,
} from './syntax';

export const SHARING_RULES: readonly Rule[] = [filledWithOneObject, sharedArray, sharedBySpread];

const anchor = 'one-array-in-several-records';

/** `new Array(count).fill([])` */
function filledWithOneObject(node: ts.Node, code: Code): Advice | undefined {
  const call = code.collectionCall(node, ['fill']);
  if (call?.args[0] === undefined) return undefined;
  const value = code.definition(call.args[0]);
  const isNew = ts.isArrayLiteralExpression(value) || ts.isObjectLiteralExpression(value) || ts.isNewExpression(value);
  if (!(isNew || code.isCollection(value)) || code.kind(value) === 'bytes') return undefined;
  // Without a variable or a field, the array goes to code that this rule cannot follow.
  const holder = holderDeclaration(node, code) ?? code.declaration(call.receiver);
  if (holder !== undefined && !isElementChanged(holder, code) && !escapes(holder, code)) return undefined;
  return {
    anchor,
    message:
      '`fill` puts the same object into every element, so a change of one changes all. ' +
      'Write `Array.from({ length }, () => …)`.',
  };
}

/** The variable or field that receives the value of an expression. */
function holderDeclaration(node: ts.Node, code: Code): ts.Node | undefined {
  const { parent } = node;
  if (isWrapper(parent)) return holderDeclaration(parent, code);
  // `fill([]).map(() => [])` replaces the elements, so nothing ever holds them.
  if (ts.isPropertyAccessExpression(parent) && parent.name.text === 'map') return parent;
  return ts.isVariableDeclaration(parent) ? parent : undefined;
}

/** Whether a variable is used for more than the access to single elements. */
function escapes(holder: ts.Node, code: Code): boolean {
  return uses(holder, code).some(
    ({ parent }) => !ts.isElementAccessExpression(parent) && !/\.(length|fill)$/.test(parent.getText()),
  );
}

function uses(variable: ts.Node, code: Code): ts.Identifier[] {
  if (!ts.isVariableDeclaration(variable)) return [];
  const name = variable.name.getText();
  return descendants(enclosingFunction(variable))
    .filter(ts.isIdentifier)
    .filter((use) => use !== variable.name && use.text === name && code.declaration(use) === variable);
}

/** A place at which the code puts an existing value into a record or a collection. */
interface Store {
  readonly value: ts.Expression;
  /** The expressions that select the record. Empty if the record is new. */
  readonly target: readonly ts.Node[];
  /** Whether some code changes the value in place through the record. */
  isChanged(): boolean;
}

function asStore(node: ts.Node, code: Code): Store | undefined {
  if (ts.isPropertyAssignment(node) || ts.isShorthandPropertyAssignment(node)) {
    const value = ts.isPropertyAssignment(node) ? node.initializer : node.name;
    const fields = (): ts.Node[] => [node, ...fieldDeclarations(node.parent, node.name.getText(), code)];
    return { value, target: [], isChanged: () => fields().some((field) => isFieldChanged(field, code)) };
  }
  if (isAssignment(node)) {
    const { left, right: value } = node;
    if (ts.isPropertyAccessExpression(left))
      return { value, target: [left], isChanged: () => isFieldChanged(code.declaration(left), code) };
    if (!ts.isElementAccessExpression(left)) return undefined;
    return { value, target: [left], isChanged: () => isElementChanged(code.declaration(left.expression), code) };
  }
  const call = code.collectionCall(node, ['set', 'push']);
  if (call?.args[0] === undefined) return undefined;
  const target = call.name === 'set' ? [call.receiver, call.args[0]] : [];
  return { value: call.args.at(-1)!, target, isChanged: () => isElementChanged(code.declaration(call.receiver), code) };
}

/** `const pending = []; for (const id of ids) progress.set(id, { pending });` */
function sharedArray(node: ts.Node, code: Code): Advice | undefined {
  const store = asStore(node, code);
  const variable = store && rootVariable(store.value, code);
  if (store === undefined || variable === undefined) return undefined;
  const loop = enclosingLoop(node);
  const isRepeated = loop !== undefined && !contains(loop, variable);
  if (!(isRepeated || isConstant(variable)) || !code.isCollection(store.value) || !isKept(node, code)) return undefined;
  const isShared =
    (isRepeated && isSharedByLoop(node, store, loop, code)) ||
    ((isGlobal(variable, node) || isStoredBefore(node, store, code)) && store.isChanged());
  if (!isShared) return undefined;
  const name = unwrap(store.value).getText();
  const copy = { map: `new Map(${name})`, set: `new Set(${name})` }[code.kind(store.value) as string] ?? `[...${name}]`;
  return {
    anchor,
    message: `Several records share \`${name}\`, so a change of one changes all. Give each a copy: \`${copy}\`.`,
  };
}

/** The declaration of `a` in `a` or `a.b.c`. */
function rootVariable(node: ts.Expression, code: Code): ts.Node | undefined {
  const inner = unwrap(node);
  if (ts.isPropertyAccessExpression(inner)) return rootVariable(inner.expression, code);
  return ts.isIdentifier(inner) ? code.declaration(inner) : undefined;
}

function isSharedByLoop(node: ts.Node, store: Store, loop: ts.Node, code: Code): boolean {
  const variable = rootVariable(store.value, code);
  const inLoop = descendants(loop);
  const isReplaced = (inner: ts.Node): boolean =>
    isAssignment(inner) && (sameText(inner.left, store.value) || code.declaration(inner.left) === variable);
  if (inLoop.some(isReplaced) || !differsPerRound(store, loop, code) || endsLoop(node, loop)) return false;
  const changed = inLoop.flatMap((inner) => changedInPlace(inner) ?? []);
  return changed.some((array) => sameText(array, store.value)) || store.isChanged() || isEmptyStart(node, store, code);
}

/**
 * Whether a local variable is an empty collection that is only put into records. Then it is meant to be filled through
 * them, perhaps by given code. Messages are the exception, because nobody fills them later.
 */
function isEmptyStart(node: ts.Node, { value }: Store, code: Code): boolean {
  const initial = code.definition(value);
  if (!/^(\[\]|new (Array|Map|Set)(<.*>)?\(\))$/.test(initial.getText()) || isGlobal(initial.parent, node))
    return false;
  const isField = ts.isPropertyAssignment(node) || ts.isShorthandPropertyAssignment(node);
  const fields = isField ? fieldDeclarations(node.parent, node.name.getText(), code) : [];
  if (fields.some((field) => field.getSourceFile().fileName.includes('/kit/wire/'))) return false;
  const isReadonly = (type?: ts.Type): boolean => type?.getSymbol()?.name.startsWith('Readonly') === true;
  if (isReadonly(code.type(value)) || isReadonly(code.checker.getContextualType(value))) return false;
  return uses(initial.parent, code).every((use) => asStore(use.parent, code)?.value === use);
}

/** The innermost loop around a node in its function. The callback of `map` and its like counts as a loop. */
function enclosingLoop(node: ts.Node): ts.Node | undefined {
  const found = ts.findAncestor(node, (outer) => ts.isIterationStatement(outer, false) || ts.isFunctionLike(outer));
  if (found === undefined || !ts.isFunctionLike(found)) return found;
  return ['map', 'flatMap', 'forEach', 'from'].includes(methodCall(found.parent)?.name ?? '') ? found : undefined;
}

function differsPerRound({ target }: Store, loop: ts.Node, code: Code): boolean {
  const names = target.flatMap(descendants).filter(ts.isIdentifier);
  return target.length === 0 || names.some((name) => contains(loop, code.declaration(name) ?? loop.parent));
}

/** Whether the loop ends after the statement of `node`, so that the statement runs only once. */
function endsLoop(node: ts.Node, loop: ts.Node): boolean {
  if (ts.isFunctionLike(loop)) return false;
  const statement = ts.findAncestor(node, ts.isStatement)!;
  const last = ts.isBlock(statement.parent) ? statement.parent.statements.at(-1)! : statement;
  return ts.isReturnStatement(last) || ts.isBreakStatement(last) || ts.isThrowStatement(last);
}

const STORING_METHODS = ['push', 'unshift', 'set', 'add'];

/** Whether a record outlives its statement. A record that is only the argument of a call may be used up by it. */
function isKept(node: ts.Node, code: Code): boolean {
  if (isAssignment(node) || ts.isCallExpression(node)) return true;
  const { parent } = node;
  if (ts.isCallExpression(parent)) {
    if (code.collectionCall(parent, STORING_METHODS) !== undefined) return true;
    // `Region.create({ peers })` and `makeMessage(…)` return the record that they are given.
    return /(^|\.)(create|make)/.test(parent.expression.getText()) && isKeptResult(parent, code);
  }
  return isKeptResult(node, code);
}

function isKeptResult(node: ts.Node, code: Code): boolean {
  const { parent } = node;
  if (ts.isCallExpression(parent)) return code.collectionCall(parent, STORING_METHODS) !== undefined;
  if (ts.isVariableDeclaration(parent)) return uses(parent, code).some((use) => isKept(use, code));
  if (ts.isReturnStatement(parent) || ts.isArrowFunction(parent) || isAssignment(parent)) return true;
  const isPart = ts.isObjectLiteralExpression(parent) || ts.isArrayLiteralExpression(parent);
  return (isPart || ts.isObjectLiteralElement(parent) || isWrapper(parent)) && isKept(parent, code);
}

/** Whether every call of the function around `node` uses the same variable. */
function isGlobal(variable: ts.Node, node: ts.Node): boolean {
  return (
    isConstant(variable) && ts.isSourceFile(enclosingFunction(variable)) && !ts.isSourceFile(enclosingFunction(node))
  );
}

/** Whether a constant was put into another record just before, and is changed through that record, too. */
function isStoredBefore(node: ts.Node, { value }: Store, code: Code): boolean {
  const branch = (inner: ts.Node): ts.Node | undefined =>
    ts.findAncestor(
      inner,
      ({ parent }) => parent === undefined || ts.isIfStatement(parent) || ts.isConditionalExpression(parent),
    );
  const block = (inner: ts.Node): ts.Node => ts.findAncestor(inner, ts.isStatement)!.parent;
  if (code.definition(value) === unwrap(value)) return false;
  return descendants(block(node)).some((other) => {
    const earlier = other.end <= node.pos ? asStore(other, code) : undefined;
    if (earlier === undefined || !sameText(earlier.value, value)) return false;
    return block(other) === block(node) && branch(other) === branch(node) && isKept(other, code) && earlier.isChanged();
  });
}

/** `const initial = { pending: [] }; for (const id of ids) progress.set(id, { ...initial });` */
function sharedBySpread(node: ts.Node, code: Code): Advice | undefined {
  if (!ts.isSpreadAssignment(node)) return undefined;
  const template = code.definition(node.expression);
  if (!ts.isObjectLiteralExpression(template) || !ts.isVariableDeclaration(template.parent)) return undefined;
  const loop = enclosingLoop(node);
  const isRepeated = isGlobal(template.parent, node) || (loop !== undefined && !contains(loop, template));
  if (!isRepeated || !isKept(node, code)) return undefined;
  const later = node.parent.properties.filter(({ pos }) => pos > node.pos);
  if (later.some(ts.isSpreadAssignment)) return undefined;
  const shared = template.properties.filter(ts.isPropertyAssignment).find((field) => {
    const name = field.name.getText();
    if (!code.isCollection(field.initializer) || later.some((own) => own.name!.getText() === name)) return false;
    return [field, ...fieldDeclarations(node.parent, name, code)].some((one) => isFieldChanged(one, code));
  });
  if (shared === undefined) return undefined;
  const name = shared.name.getText();
  return {
    anchor,
    message: `\`...\` does not copy \`${name}\`, so all these records share it. Create a new one for each record.`,
  };
}
