'use strict';

const { ENTRY_POINTS } = require('./layout-map');

/** @import { TSESLint, TSESTree } from '@typescript-eslint/utils' */

/** @typedef {(node: TSESTree.Node, messageId: string, name?: string) => void} Report */
/** @typedef {(node: TSESTree.Node) => string | undefined} DocOf */
/** @typedef {TSESTree.MethodDefinition | TSESTree.TSAbstractMethodDefinition} Method */
/** @typedef {TSESTree.PropertyDefinition | TSESTree.AccessorProperty} Field */

/**
 * The stub generator keeps signatures and drops bodies. This rule rejects constructs in the reference that would copy a
 * piece of the solution into a stub, or leave the stub without a type.
 */
const WHY = 'so that the generated stub leaks nothing of the solution';

/** @type {TSESLint.RuleModule<string>} */
module.exports = {
  meta: {
    type: 'problem',
    docs: { description: `the reference has a shape that stubs can be made from, ${WHY}` },
    schema: [],
    messages: {
      arrow:
        `Write "{{name}}" as \`export function {{name}}(…) {…}\`, ${WHY}: ` +
        'the generator replaces the bodies of declarations.',
      constant:
        'Tag the exported constant "{{name}}" with @given if students should have it, otherwise do not ' +
        `export it, ${WHY}.`,
      mutable: `Export no variable ("{{name}}"): keep state in an object that the caller makes, ${WHY}.`,
      field: `Initialize the field "{{name}}" in the constructor, ${WHY}: the generator keeps fields and drops bodies.`,
      staticField: `Give the static member "{{name}}" no initializer, ${WHY}. Use a constant of the file instead.`,
      staticBlock: `No static block in an exported class, ${WHY}. Use a function of the file instead.`,
      doc: 'Give the exported "{{name}}" a doc comment: it becomes the assignment.',
      result: 'State the type that "{{name}}" returns: in the stub there is no body to infer it from.',
      type: 'State the type of "{{name}}": in the stub there is nothing to infer it from.',
      superCall:
        'Give the derived class "{{name}}" no constructor, or tag it @given: ' +
        'a stub cannot throw before it calls super.',
      form:
        'Export at the declaration (`export function …`, `export class …`): ' +
        'the stub generator knows no other form.',
    },
  },

  create(context) {
    if (!hasStub(context.filename)) return {};
    /** @type {DocOf} */
    const docOf = (node) => docComment(context.sourceCode, node);
    /** @type {Report} */
    const report = (node, messageId, name) => context.report({ node, messageId, data: { name: name ?? '' } });
    return {
      ExportDefaultDeclaration: (node) => report(node, 'form'),
      TSExportAssignment: (node) => report(node, 'form'),
      ExportNamedDeclaration: (node) => {
        if (node.source) return;
        if (node.declaration) checkExport(node, node.declaration, docOf, report);
        else if (node.specifiers.length > 0) report(node, 'form');
      },
    };
  },
};

/**
 * If a part lists entry points, its other files have no stub.
 * @param {string} filename
 */
function hasStub(filename) {
  const [, folder = '', file = ''] = /(?:^|\/)reference\/(lab[^/]+)\/(.+)$/.exec(filename.replaceAll('\\', '/')) ?? [];
  return ENTRY_POINTS.get(folder)?.includes(file) ?? true;
}

/**
 * @param {TSESTree.ExportNamedDeclaration} node
 * @param {TSESTree.NamedExportDeclarations} declaration
 * @param {DocOf} docOf
 * @param {Report} report
 */
function checkExport(node, declaration, docOf, report) {
  const doc = docOf(node);
  const name = declaredName(declaration);
  if (!doc && !followsOverload(node, name)) report(declaration, 'doc', name);
  const isGiven = isGivenDoc(doc);
  if (declaration.type === 'TSModuleDeclaration') report(declaration, 'form');
  if (declaration.type === 'VariableDeclaration') checkVariables(declaration, isGiven, report);
  if (isGiven) return;
  if (isFunction(declaration)) checkFunction(declaration, name, report);
  if (declaration.type === 'ClassDeclaration') checkClass(declaration, docOf, report);
}

/**
 * @param {TSESTree.VariableDeclaration} declaration
 * @param {boolean} isGiven
 * @param {Report} report
 */
function checkVariables(declaration, isGiven, report) {
  for (const variable of declaration.declarations) {
    const name = nameOf(variable.id);
    if (declaration.kind !== 'const') report(variable, 'mutable', name);
    else if (isFunction(variable.init)) report(variable, 'arrow', name);
    else if (!isGiven) report(variable, 'constant', name);
  }
}

/**
 * @param {TSESTree.ClassDeclaration} declaration
 * @param {DocOf} docOf
 * @param {Report} report
 */
function checkClass(declaration, docOf, report) {
  for (const member of declaration.body.body) {
    if (isGivenDoc(docOf(member))) continue;
    if (member.type === 'StaticBlock') report(member, 'staticBlock');
    else if (isField(member)) checkField(member, report);
    else if (isMethod(member)) checkMethod(declaration, member, report);
  }
}

/**
 * @param {Field} member
 * @param {Report} report
 */
function checkField(member, report) {
  const name = memberName(member);
  if (member.value) report(member, member.static ? 'staticField' : 'field', name);
  else if (isPublic(member) && !member.typeAnnotation) report(member, 'type', name);
}

/**
 * @param {TSESTree.ClassDeclaration} declaration
 * @param {Method} member
 * @param {Report} report
 */
function checkMethod(declaration, member, report) {
  const name = `${declaration.id?.name}.${memberName(member)}`;
  if (!isPublic(member)) return;
  if (member.kind !== 'constructor') return checkFunction(member.value, name, report, member.kind === 'set');
  if (declaration.superClass) report(member, 'superCall', declaration.id?.name);
  checkParameters(member.value, report);
  for (const parameter of member.value.params) checkParameterProperty(parameter, report);
}

/**
 * A public parameter property with a default would have another type in the stub, because the default is dropped.
 * @param {TSESTree.Parameter} parameter
 * @param {Report} report
 */
function checkParameterProperty(parameter, report) {
  if (
    parameter.type === 'TSParameterProperty' &&
    isPublic(parameter) &&
    parameter.parameter.type === 'AssignmentPattern'
  )
    report(parameter, 'field', nameOf(parameter.parameter.left));
}

/**
 * @param {TSESTree.FunctionLike} node
 * @param {string | undefined} name
 * @param {Report} report
 */
function checkFunction(node, name, report, isSetter = false) {
  if (!node.returnType && !isSetter) report(node, 'result', name);
  checkParameters(node, report);
}

/**
 * @param {TSESTree.FunctionLike} node
 * @param {Report} report
 */
function checkParameters(node, report) {
  for (const parameter of node.params) {
    const inner = parameter.type === 'TSParameterProperty' ? parameter.parameter : parameter;
    const target = inner.type === 'AssignmentPattern' ? inner.left : inner;
    const isLiteral = inner.type === 'AssignmentPattern' && inner.right.type === 'Literal';
    if (!target.typeAnnotation && !isLiteral) report(target, 'type', nameOf(target) ?? 'the parameter');
  }
}

/**
 * The doc comment directly before `node`, if any.
 * @param {TSESLint.SourceCode} sourceCode
 * @param {TSESTree.Node} node
 */
function docComment(sourceCode, node) {
  const last = sourceCode.getCommentsBefore(node).at(-1);
  return last?.type === 'Block' && last.value.startsWith('*') ? last.value : undefined;
}

/** @param {string | undefined} doc */
function isGivenDoc(doc) {
  return doc !== undefined && /(^|[\s*])@given\b/.test(doc);
}

/**
 * Only the first of a function's overloads needs the doc comment.
 * @param {TSESTree.ExportNamedDeclaration} node
 * @param {string | undefined} name
 */
function followsOverload(node, name) {
  /** @type {TSESTree.Node[]} */
  const siblings = node.parent.body;
  const previous = siblings[siblings.indexOf(node) - 1];
  const before = previous?.type === 'ExportNamedDeclaration' ? previous.declaration : undefined;
  return before?.type === 'TSDeclareFunction' && before.id?.name === name;
}

/** @param {TSESTree.Node | null} node */
function isFunction(node) {
  return (
    node?.type === 'ArrowFunctionExpression' ||
    node?.type === 'FunctionExpression' ||
    node?.type === 'FunctionDeclaration' ||
    node?.type === 'TSDeclareFunction'
  );
}

/** @param {TSESTree.ClassElement} member */
function isField(member) {
  return member.type === 'PropertyDefinition' || member.type === 'AccessorProperty';
}

/** @param {TSESTree.ClassElement} member */
function isMethod(member) {
  return member.type === 'MethodDefinition' || member.type === 'TSAbstractMethodDefinition';
}

/** @param {Field | Method | TSESTree.TSParameterProperty} member */
function isPublic(member) {
  const isHidden = member.accessibility === 'private' || member.accessibility === 'protected';
  return !isHidden && !('key' in member && member.key.type === 'PrivateIdentifier');
}

/** @param {Field | Method} member */
function memberName({ key }) {
  return key.type === 'Literal' ? String(key.value) : (nameOf(key) ?? '');
}

/** @param {TSESTree.NamedExportDeclarations} declaration */
function declaredName(declaration) {
  return nameOf(declaration.type === 'VariableDeclaration' ? declaration.declarations[0]?.id : declaration.id);
}

/** @param {TSESTree.Node | null | undefined} node */
function nameOf(node) {
  return node?.type === 'Identifier' || node?.type === 'PrivateIdentifier' ? node.name : undefined;
}
