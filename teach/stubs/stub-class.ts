import {
  type ClassDeclaration,
  type ClassMemberTypes,
  type ConstructorDeclaration,
  type IndexSignatureDeclaration,
  Node,
  type PropertyDeclaration,
  Scope,
  SyntaxKind,
} from 'ts-morph';
import { docComment, isGiven } from './doc-comment';
import { editedText } from './edited-text';
import { unstubbable } from './errors';
import { literalType } from './literal-type';
import { stubCallable, throwingBody } from './stub-callable';

type Member = ClassMemberTypes | IndexSignatureDeclaration;

/** The class with its public members only. Fields have no initial value, and bodies only throw. */
export function stubClass(declaration: ClassDeclaration, part: string): string {
  const what = `${part}: ${declaration.getName()}`;
  const brace = declaration.getFirstChildByKindOrThrow(SyntaxKind.OpenBraceToken);
  const heading = editedText(declaration, declaration.getStart(), brace.getStart());
  const members = membersOf(declaration).filter((member) => isGiven(member) || !isDropped(member));
  const text = members
    .map((member, index) => separator(members[index - 1], member) + stubMember(member, what))
    .join('');
  return text === '' ? `${heading} {}` : `${heading} {\n${text}\n}`;
}

/** The members of a class in source order, including overloads. */
function membersOf(declaration: ClassDeclaration): Member[] {
  return declaration.forEachChildAsArray().filter(isMember);
}

function isMember(node: Node): node is Member {
  if (Node.isMethodDeclaration(node) || Node.isConstructorDeclaration(node) || Node.isIndexSignatureDeclaration(node))
    return true;
  if (Node.isGetAccessorDeclaration(node) || Node.isSetAccessorDeclaration(node)) return true;
  return Node.isPropertyDeclaration(node) || Node.isClassStaticBlockDeclaration(node);
}

/**
 * Whether a member is left out of the stub. A private constructor stays, because the contract says that no other code
 * may construct the class.
 */
function isDropped(member: Member): boolean {
  if (Node.isClassStaticBlockDeclaration(member)) return true;
  return isHidden(member) && !(Node.isConstructorDeclaration(member) && member.getBody());
}

function isHidden(member: Member): boolean {
  if (Node.isPropertyNamed(member) && Node.isPrivateIdentifier(member.getNameNode())) return true;
  if (!Node.isScoped(member) && !Node.isScopeable(member)) return false;
  return member.getScope() === Scope.Private || member.getScope() === Scope.Protected;
}

function stubMember(member: Member, what: string): string {
  const doc = docComment(member);
  const text = isGiven(member) ? givenText(member, what) : stubText(member, what);
  return doc === undefined ? `  ${text}` : `  ${doc}\n  ${text}`;
}

/**
 * The text of a `@given` member. A given field needs an initializer, because the stub's constructor only throws and
 * cannot set the field.
 */
function givenText(member: Member, what: string): string {
  return Node.isPropertyDeclaration(member) && !member.hasInitializer() ? stubField(member, what) : member.getText();
}

function stubText(member: Member, what: string): string {
  if (Node.isPropertyDeclaration(member)) return stubField(member, what);
  if (Node.isConstructorDeclaration(member)) return stubConstructor(member, what);
  if (Node.isIndexSignatureDeclaration(member) || Node.isClassStaticBlockDeclaration(member)) return member.getText();
  return stubCallable(member, `${what}.${member.getName()}`);
}

function stubConstructor(member: ConstructorDeclaration, what: string): string {
  if ((member.getParent() as ClassDeclaration).getExtends()) {
    throw unstubbable(
      member,
      `${what}: a stub cannot throw before it calls super; give the constructor to students, with @given`,
    );
  }
  if (!isHidden(member)) return stubCallable(member, `${what}.constructor`);
  return `${member.getScope()} constructor() ${throwingBody(`${what}.constructor`, member)}`;
}

/** A blank line separates two members, except fields without doc comments, and overloads. */
function separator(before: Member | undefined, member: Member): string {
  if (before === undefined) return '';
  const isClose = isOverload(before) || (isBareField(before) && isBareField(member));
  return isClose ? '\n' : '\n\n';
}

function isOverload(member: Member): boolean {
  if (Node.isMethodDeclaration(member)) return member.isOverload() && !member.isAbstract();
  return Node.isConstructorDeclaration(member) && member.isOverload();
}

function isBareField(member: Member): boolean {
  return (
    (Node.isPropertyDeclaration(member) || Node.isIndexSignatureDeclaration(member)) && docComment(member) === undefined
  );
}

/** The declaration of a field without its initial value: `readonly rows!: Row[];`. */
function stubField(field: PropertyDeclaration, what: string): string {
  if (field.getDecorators().length > 0)
    throw unstubbable(field, `${what}.${field.getName()}: decorators are not supported`);
  const name = field.getNameNode();
  const modifiers = editedText(field, field.getStart(), name.getStart());
  return `${modifiers}${modifiers && ' '}${name.getText()}${markOf(field)}: ${typeOf(field, what)};`;
}

function typeOf(field: PropertyDeclaration, what: string): string {
  const node = field.getTypeNode();
  const type = node ? editedText(node, node.getStart(), node.getEnd()) : literalType(field.getInitializer());
  if (type === undefined) throw unstubbable(field, `${what}: state the type of the field ${field.getName()}`);
  return type;
}

/**
 * The mark after a field's name in the stub: `?` if the field is optional, otherwise `!`, which tells TypeScript that
 * it is initialized elsewhere. Static, abstract and `declare` fields get no `!`, because TypeScript does not allow it
 * there.
 */
function markOf(field: PropertyDeclaration): string {
  if (field.hasQuestionToken()) return '?';
  return field.isStatic() || field.isAbstract() || field.hasDeclareKeyword() ? '' : '!';
}
